// Calls the node with the user's login, through the same JSON API as other clients.

import { ApiError, codes } from './errors.js';
import { errorOf, exchange, urlOf } from './exchange.js';
import { withLogin } from './session.js';

/** @import { Sending } from './exchange.js' */
/** @import { ResponseOf, StreamMessages } from './types.js' */

/** Browsers open six connections to a host. Two stay free for the check of the node and for a change. */
const readsMax = 4;

let reads = 0;

/** The reads that wait for their turn. @type {(() => void)[]} */
const waiting = [];

/** @type {<Path extends string>(path: Path, sending?: Sending) => Promise<ResponseOf<Path>>} */
export function send(path, sending = {}) {
  return withLogin(token => exchange(path, sending, token));
}

/**
 * Makes a change. It has no signal, because the outcome of an aborted write would be unknown.
 * @type {<Path extends string>(path: Path, body?: object, sending?: Sending) => Promise<ResponseOf<Path>>}
 */
export function call(path, body = {}, sending = {}) {
  return send(path, { ...sending, body: JSON.stringify(body) });
}

/**
 * Reads data when it is its turn. With the body null, the request is a GET.
 * @type {<Path extends string>(path: Path, body: object | null, signal: AbortSignal, sending?: Sending)
 *   => Promise<ResponseOf<Path>>}
 */
export async function query(path, body, signal, sending = {}) {
  if (reads < readsMax) {
    reads++;
  } else {
    await new Promise(resolve => waiting.push(() => resolve(null)));
  }

  try {
    signal.throwIfAborted();
    return await send(path, { ...sending, ...(body && { body: JSON.stringify(body) }), signal });
  } finally {
    const next = waiting.shift();
    reads -= next ? 0 : 1;
    next?.();
  }
}

/**
 * Opens a stream, sends the requests, and passes each message on until the signal fires. Throws an ApiError if the
 * node ends the stream or the connection breaks.
 * @type {<Path extends keyof StreamMessages>(path: Path, requests: object[],
 *   receive: (message: StreamMessages[Path]) => void, signal: AbortSignal) => Promise<void>}
 */
export function stream(path, requests, receive, signal) {
  return withLogin(async token => {
    if (signal.aborted) {
      return;
    }

    // A WebSocket is not one of the six connections. It cannot have headers, so the token is a subprotocol.
    const url = urlOf(path);
    url.protocol = url.protocol.replace('http', 'ws');
    const socket = new WebSocket(url, token === null ? [] : ['bearer', token]);
    const { promise, resolve, reject } = Promise.withResolvers();
    signal.addEventListener('abort', resolve);
    socket.onopen = () => {
      for (const request of requests) {
        socket.send(JSON.stringify(request));
      }
    };
    socket.onclose = () => reject(new ApiError(codes.unavailable, 'lost the connection to the node'));
    socket.onmessage = ({ data }) => {
      const message = JSON.parse(data);
      if (message.error) {
        reject(errorOf(message));
      } else if (!signal.aborted) {
        receive(message.result);
      }
    };
    try {
      await promise;
    } finally {
      signal.removeEventListener('abort', resolve);
      close(socket);
    }
  });
}

/** Browsers log an error if a socket is closed before it is open. @param {WebSocket} socket */
function close(socket) {
  socket.onopen = () => socket.close();
  if (socket.readyState === WebSocket.OPEN) {
    socket.close();
  }
}
