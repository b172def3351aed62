// Calls the node, through the same JSON API as other clients. There, 64-bit numbers are strings, and keys and values
// are in Base64. The user's token is kept only for this browser tab.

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

/** An error returned by the node, with its gRPC code. */
export class ApiError extends Error {
  constructor(code, message) {
    super(message);
    this.name = 'ApiError';
    this.code = code;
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
}

/** Signs in with Kerberos. The browser sends a ticket when the node asks for one, if its policy allows that. */
export async function signInWithDomain(name) {
  forgetLogin();
  const login = await send(name ? `kv/kerberos?user=${encodeURIComponent(name)}` : 'kv/kerberos', { method: 'POST' }, patienceMs, false);
  sessionStorage.setItem(tokenKey, login.token);
  sessionStorage.setItem(userKey, login.user);
  sessionStorage.setItem(principalKey, login.principal);
}

/** The domain account of the signed-in user, or null. */
export function principal() {
  return sessionStorage.getItem(principalKey);
}

/** Ends the login on all members. This tab forgets the token at once, even if the request then fails. */
export async function signOut() {
  const headers = { Authorization: sessionStorage.getItem(tokenKey) };
  forgetLogin();
  try {
    // With keepalive, the request also completes if the user closes the tab.
    await send('console/api/signout', { method: 'POST', headers, keepalive: true }, patienceMs, false);
  } catch (error) {
    if (!endsLogin(error)) {
      throw error;
    }
  }
}

export function forgetLogin() {
  sessionStorage.removeItem(principalKey);
  sessionStorage.removeItem(tokenKey);
  sessionStorage.removeItem(userKey);
}

/** Calls an RPC: call('/v3/kv/range', { key: btoa('a') }). */
export function call(path, body = {}, signal = undefined, { headers, patience } = {}) {
  const request = { method: 'POST', body: JSON.stringify(body), signal };
  return send(path, { ...request, headers: { ...headers, 'Content-Type': 'application/json' } }, patience);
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
        reject(refusal(message.error, token));
      } else if (!signal.aborted) {
        onMessage(message.result);
      }
    };
  });
}

async function send(path, request, patience = patienceMs, mayEndSession = true) {
  const token = sessionStorage.getItem(tokenKey);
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
    throw new ApiError(response.ok ? 2 : unavailable, text.trim() || `HTTP ${response.status}`);
  }

  if (!response.ok) {
    throw mayEndSession ? refusal(answer, token) : new ApiError(answer.code, answer.message);
  }

  return answer;
}

function refusal({ code, grpc_code: grpcCode, message, error }, token) {
  const refused = new ApiError(code ?? grpcCode ?? 2, message ?? error);
  // Ignore late responses to requests from before the user signed out or signed in again.
  if (endsLogin(refused) && token === sessionStorage.getItem(tokenKey)) {
    const detail = { name: user(), hadDomainLogin: principal() !== null, reason: refused.message };
    forgetLogin();
    dispatchEvent(new CustomEvent('signedout', { detail }));
  }

  return refused;
}

function endsLogin({ code, message }) {
  // The node returns the first error to anonymous callers if authentication has just been enabled.
  const messages = ['etcdserver: user name is empty', 'etcdserver: revision of auth store is old'];
  return code === unauthenticated || messages.includes(message);
}

function relative(path) {
  return path.replace(/^\//, '');
}
