// The login of this browser tab. No other tab or later visit gets its token.

const tokenKey = 'kv-token';
const userKey = 'kv-user';
const principalKey = 'kv-principal';

/** The name of the signed-in user, or null. */
export function user() {
  return sessionStorage.getItem(userKey);
}

/** The domain account of the signed-in user, or null. */
export function principal() {
  return sessionStorage.getItem(principalKey);
}

export function token() {
  return sessionStorage.getItem(tokenKey);
}

/** @param {{ token: string, user: string, principal?: string }} login */
export function storeLogin(login) {
  sessionStorage.setItem(tokenKey, login.token);
  sessionStorage.setItem(userKey, login.user);
  if (login.principal) {
    sessionStorage.setItem(principalKey, login.principal);
  }
}

export function removeLogin() {
  for (const key of [principalKey, tokenKey, userKey]) {
    sessionStorage.removeItem(key);
  }
}
