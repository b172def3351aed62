// Calls the node, through the same JSON API as other clients. There, 64-bit numbers are strings, and keys and values
// are in Base64. The user's token is kept only for this browser tab.

import { translate } from './refusals.js';

// A proxy may serve the console under a path.
const root = new URL('..', import.meta.url);

const tokenKey = 'kv-token';
const userKey = 'kv-user';
const principalKey = 'kv-principal';

/** gRPC codes: the user must sign in (again), or lacks permission. */
export const unauthenticated = 16;
export const permissionDenied = 7;

/** The code for a missing response. */
export const unavailable = 14;

/** How long to wait for a response, which the node itself gives up after about seven seconds. */
const patienceMs = 12_000;

/** The refusal of a signed token after any change to users or roles. */
export const outdatedToken = 'etcdserver: revision of auth store is old';

/** Maximum repetitions of one request, because further changes can outdate each new token. */
const renewalsMax = 3;

/** { name, password, renewal }, to replace an outdated token. Never store it: it must end with the page. */
let credentials = null;

/** An error returned by the node, with its gRPC code. The reason is the node's text, and the message is for users. */
export class ApiError extends Error {
  constructor(code, reason) {
    super(translate(reason));
    Object.assign(this, { name: 'ApiError', code, reason });
  }
}

/** The settings available before sign-in: mayWrite, hasUsers, version, outage. */
export const settings = {};

export async function loadSettings(signal, patience) {
  Object.assign(settings, await get('console/api/settings', signal, patience));
}

/** The name of the signed-in user, or null. */
export function user() {
  return sessionStorage.getItem(userKey);
}

/** Whether to offer any changes. The node still checks each user's permissions. */
export function mayWrite() {
  return settings.hasUsers ? user() !== null : settings.mayWrite;
}

export async function signIn(name, password) {
  const { token } = await call('/v3/auth/authenticate', { name, password });
  sessionStorage.setItem(tokenKey, token);
  sessionStorage.setItem(userKey, name);
  credentials = { name, password, renewal: null };
}

/** Replaces an outdated token, once for all requests. Throws during an outage. */
async function renew(held) {
  const { name, password } = held;
  try {
    const body = JSON.stringify({ name, password });
    const request = { method: 'POST', body, headers: { 'Content-Type': 'application/json' } };
    const { token } = await exchange('/v3/auth/authenticate', request, null);
    // The user may have signed out since.
    held === credentials ? sessionStorage.setItem(tokenKey, token) : await endToken(token);
  } catch (error) {
    if (error.code === unavailable) {
      throw new ApiError(unavailable, 'the login could not be renewed');
    }

    // The password has changed. Further attempts would count as failed logins.
    credentials = held === credentials ? null : credentials;
  } finally {
    held.renewal = null;
  }
}

/** Signs in with Kerberos. The browser sends a ticket when the node asks for one, if its policy allows that. */
export async function signInWithDomain(name) {
  forgetLogin();
  const login = await exchange(name ? `kv/kerberos?user=${encodeURIComponent(name)}` : 'kv/kerberos', { method: 'POST' }, null);
  sessionStorage.setItem(tokenKey, login.token);
  sessionStorage.setItem(userKey, login.user);
  sessionStorage.setItem(principalKey, login.principal);
}

/** The domain account of the signed-in user, or null. */
export function principal() {
  return sessionStorage.getItem(principalKey);
}

/** Ends the login on all members. This tab forgets the token at once, even if the request then fails. */
export function signOut() {
  const token = sessionStorage.getItem(tokenKey);
  forgetLogin();
  return endToken(token);
}

async function endToken(token) {
  try {
    // With keepalive, the request also completes if the user closes the tab.
    await exchange('console/api/signout', { method: 'POST', keepalive: true }, token);
  } catch (error) {
    if (!endsLogin(error)) {
      throw error;
    }
  }
}

export function forgetLogin() {
  credentials = null;
  sessionStorage.removeItem(principalKey);
  sessionStorage.removeItem(tokenKey);
  sessionStorage.removeItem(userKey);
}

/** Calls an RPC: call('/v3/kv/range', { key: btoa('a') }). */
export function call(path, body = {}, signal = undefined, { headers, patience } = {}) {
  const request = { method: 'POST', body: JSON.stringify(body), signal };
  return send(path, { ...request, headers: { ...headers, 'Content-Type': 'application/json' } }, patience);
}

/** Sends a file, and returns the node's JSON response. */
export function upload(path, file, patience) {
  return send(path, { method: 'POST', body: file, headers: { 'Content-Type': 'application/json' } }, patience);
}

/** Reads a JSON document from the node, such as one below /console/api/. */
export function get(path, signal, patience) {
  return send(path, { signal }, patience);
}

/**
 * Opens a stream, sends the requests and passes each message to onMessage:
 * stream('/v3/watch', [{ create_request: { … } }], show, signal). Returns when the signal fires. Throws an ApiError if
 * the node ends the stream or the connection breaks.
 */
export function stream(path, requests, onMessage, signal) {
  return new Promise((resolve, reject) => {
    if (signal.aborted) {
      resolve();
      return;
    }

    // Use a WebSocket, because browsers open only six HTTP connections to a host for all tabs together. WebSockets
    // cannot have headers, so pass the token as a subprotocol.
    const url = new URL(relative(path), root);
    url.protocol = url.protocol.replace('http', 'ws');
    const token = sessionStorage.getItem(tokenKey);
    const socket = new WebSocket(url, token === null ? [] : ['bearer', token]);
    signal.addEventListener('abort', () => {
      // Browsers log an error if a socket is closed before it is open.
      socket.onopen = () => socket.close();
      if (socket.readyState === WebSocket.OPEN) socket.close();
      resolve();
    }, { once: true });
    socket.onopen = () => requests.forEach(request => socket.send(JSON.stringify(request)));
    socket.onclose = () => reject(new ApiError(unavailable, 'lost the connection to the node'));
    socket.onmessage = ({ data }) => {
      const message = JSON.parse(data);
      if (message.error) {
        socket.onclose = null;
        socket.close();
        const refused = errorOf(message.error);
        // A live view reads again after an outage, and that request renews the token.
        reject(credentials && refused.reason === outdatedToken
          ? new ApiError(unavailable, 'users or roles have changed')
          : refusal(refused, token));
      } else if (!signal.aborted) {
        onMessage(message.result);
      }
    };
  });
}

/** Sends a request with the login. A request with an outdated token has no effect, so it can be repeated. */
async function send(path, request, patience) {
  const held = credentials;
  for (let renewals = 0; ; renewals++) {
    const token = sessionStorage.getItem(tokenKey);
    try {
      return await exchange(path, request, token, patience);
    } catch (error) {
      const mayRepeat = () => held && held === credentials && error.reason === outdatedToken && renewals < renewalsMax;
      if (mayRepeat() && token === sessionStorage.getItem(tokenKey)) {
        await (held.renewal ??= renew(held));
      }

      if (!mayRepeat()) {
        throw refusal(error, token);
      }
    }
  }
}

async function exchange(path, request, token, patience = patienceMs) {
  const headers = { ...request.headers, ...(token === null ? {} : { Authorization: token }) };
  const limit = AbortSignal.timeout(patience);
  const signal = request.signal ? AbortSignal.any([request.signal, limit]) : limit;
  let response;
  let text;
  try {
    response = await fetch(new URL(relative(path), root), { ...request, signal, headers, credentials: 'same-origin' });
    text = await response.text();
  } catch (error) {
    if (request.signal?.aborted) {
      throw error;
    }

    throw Object.assign(new ApiError(unavailable, 'the node is not responding'), { isLost: true });
  }

  let answer;
  try {
    answer = JSON.parse(text);
  } catch {
    throw new ApiError(response.ok ? 2 : unavailable, `the node or a proxy has sent an unexpected response with the status ${response.status}`);
  }

  if (!response.ok) {
    throw errorOf(answer);
  }

  return answer;
}

function errorOf({ code, grpc_code: grpcCode, message, error }) {
  return new ApiError(code ?? grpcCode ?? 2, message ?? error ?? 'the node has refused the request');
}

function refusal(refused, token) {
  // Ignore late responses to requests from before the user signed out or signed in again.
  if (endsLogin(refused) && token === sessionStorage.getItem(tokenKey)) {
    const detail = { name: user(), hadDomainLogin: principal() !== null, reason: refused.reason };
    forgetLogin();
    dispatchEvent(new CustomEvent('signedout', { detail }));
  }

  return refused;
}

export function endsLogin({ code, reason }) {
  // The node returns the first error to anonymous callers if authentication has just been enabled.
  const messages = ['etcdserver: user name is empty', outdatedToken];
  return code === unauthenticated || messages.includes(reason);
}

function relative(path) {
  return path.replace(/^\//, '');
}
