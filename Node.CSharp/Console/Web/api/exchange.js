// Sends one HTTP request to the node, and turns each kind of failure into an ApiError.

import { ApiError, codes } from './errors.js';

/** @import { ResponseOf } from './types.js' */

/**
 * @typedef {object} Sending
 * @property {BodyInit} [body] makes the request a POST
 * @property {Record<string, string>} [headers]
 * @property {Record<string, string | number>} [search]
 * @property {AbortSignal} [signal]
 * @property {number} [patience] the milliseconds to wait; the node itself gives up after about seven seconds
 * @property {boolean} [keepalive]
 */

/** @typedef {{ code?: number, grpc_code?: number, message?: string, error?: string | Refusal }} Refusal */

// A proxy may serve the console under a path.
const root = new URL('../..', import.meta.url);

/** @param {string} path */
export function urlOf(path) {
  return new URL(path.slice(1), root);
}

/** @type {<Path extends string>(path: Path, sending: Sending, token: string | null) => Promise<ResponseOf<Path>>} */
export async function exchange(path, { body, headers, search = {}, signal, patience = 12_000, keepalive }, token) {
  const url = urlOf(path);
  for (const [name, value] of Object.entries(search)) {
    url.searchParams.set(name, String(value));
  }

  const limit = AbortSignal.timeout(patience);
  let response;
  let text;
  try {
    response = await fetch(url, {
      method: body === undefined ? 'GET' : 'POST',
      body,
      headers: {
        ...headers,
        ...(body && { 'Content-Type': 'application/json' }),
        ...(token && { Authorization: token }),
      },
      signal: signal ? AbortSignal.any([signal, limit]) : limit,
      keepalive,
    });
    text = await response.text();
  } catch (error) {
    throw signal?.aborted ? error : new ApiError(codes.unavailable, 'the node is not responding', true);
  }

  let answer;
  try {
    answer = JSON.parse(text);
  } catch {
    const reason = `the node or a proxy has sent an unexpected response with the status ${response.status}`;
    throw new ApiError(response.ok ? codes.unknown : codes.unavailable, reason);
  }

  // A stream, such as the renewal of a lease, can also fail with the status 200.
  if (!response.ok || answer.error) {
    throw errorOf(answer);
  }

  return answer;
}

/** @type {(refusal: Refusal) => ApiError} */
export function errorOf({ code, grpc_code: grpcCode, message, error }) {
  // A stream wraps its error in another object.
  return typeof error === 'object'
    ? errorOf(error)
    : new ApiError(code ?? grpcCode ?? codes.unknown, message ?? error ?? 'the node has refused the request');
}
