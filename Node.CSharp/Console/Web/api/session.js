// Signs in and out, and replaces a token that a change to users or roles has outdated.

import { ApiError, codes, endsLogin, isUnavailable, outdatedToken, reasonOf } from './errors.js';
import { exchange } from './exchange.js';
import { principal, removeLogin, storeLogin, token, user } from './login.js';
import { Store } from './store.js';

/** @typedef {{ name: string, password: string, renewal: Promise<void> | null }} Credentials */
/** @typedef {{ name: string | null, hadDomainLogin: boolean, reason: string }} RefusedLogin */

/** Maximum repetitions of one request, because further changes can outdate each new token. */
const renewalsMax = 3;

/** Never store the password: it must end with the page. @type {Credentials | null} */
let credentials = null;

/** Changes whenever the cluster refuses the login of this tab. */
export const refusedLogin = new Store(/** @type {RefusedLogin} */ ({ name: null, hadDomainLogin: false, reason: '' }));

/** Changes at each sign-out, so that pages can drop what they have kept. */
export const signOuts = new Store({});

/** @type {(name: string, password: string) => Promise<string>} */
async function authenticate(name, password) {
  return (await exchange('/v3/auth/authenticate', { body: JSON.stringify({ name, password }) }, null)).token;
}

/** @type {(name: string, password: string) => Promise<void>} */
export async function signIn(name, password) {
  storeLogin({ token: await authenticate(name, password), user: name });
  credentials = { name, password, renewal: null };
}

/** The browser sends a Kerberos ticket when the node asks for one, if its policy allows that. @param {string} name */
export async function signInWithDomain(name) {
  forgetLogin();
  storeLogin(await exchange('/kv/kerberos', { body: '', search: name ? { user: name } : {} }, null));
}

/** Ends the login on all members. This tab forgets the token at once, even if the request then fails. */
export function signOut() {
  const ended = token();
  forgetLogin();
  signOuts.set({});
  return endToken(ended);
}

export function forgetLogin() {
  credentials = null;
  removeLogin();
}

/** @param {string | null} ended */
async function endToken(ended) {
  try {
    // With keepalive, the request also completes if the user closes the tab.
    await exchange('/console/api/signout', { body: '', keepalive: true }, ended);
  } catch (error) {
    if (!endsLogin(error)) {
      throw error;
    }
  }
}

/** Replaces an outdated token, once for all requests. Throws during an outage. @param {Credentials} held */
async function renew(held) {
  try {
    const renewed = await authenticate(held.name, held.password);
    if (held === credentials) {
      storeLogin({ token: renewed, user: held.name });
    } else {
      // The user has signed out since.
      await endToken(renewed);
    }
  } catch (error) {
    if (isUnavailable(error)) {
      throw new ApiError(codes.unavailable, 'the login could not be renewed');
    }

    // The password has changed. Further attempts would count as failed logins.
    credentials = held === credentials ? null : credentials;
  } finally {
    held.renewal = null;
  }
}

/**
 * Sends a request with the login. A request with an outdated token has no effect, so it can be repeated.
 * @type {<T>(send: (token: string | null) => Promise<T>) => Promise<T>}
 */
export async function withLogin(send) {
  const held = credentials;
  for (let renewals = 0; ; renewals++) {
    const used = token();
    try {
      return await send(used);
    } catch (error) {
      const mayRepeat = () => held === credentials && reasonOf(error) === outdatedToken && renewals < renewalsMax;
      if (held && mayRepeat() && used === token()) {
        held.renewal ??= renew(held);
        await held.renewal;
      }

      if (!(held && mayRepeat())) {
        noteRefusal(error, used);
        throw error;
      }
    }
  }
}

/** @type {(error: unknown, used: string | null) => void} */
function noteRefusal(error, used) {
  // Ignore late responses to requests from before the user signed out or signed in again.
  if (endsLogin(error) && used === token()) {
    const refused = { name: user(), hadDomainLogin: principal() !== null, reason: reasonOf(error) };
    forgetLogin();
    refusedLogin.set(refused);
  }
}
