// Waits for time to pass, or for keys to change.

import { stream } from './calls.js';
import { ApiError, codes } from './errors.js';

/** @import { KeyRange, StreamMessages } from './types.js' */

/**
 * Waits until a range has changed since a revision. Returns the revision of that change; 0 if it is unknown.
 * @type {(ranges: KeyRange[], revision: number, signal: AbortSignal) => Promise<number>}
 */
export async function waitForChange(ranges, revision, signal) {
  const found = new AbortController();
  const requests = ranges.map(range => ({ create_request: { ...range, start_revision: revision } }));
  /** @type {StreamMessages['/v3/watch']} */
  let last = {};
  /** @param {typeof last} message */
  const receive = message => {
    last = message;
    if (message.canceled || message.events) {
      found.abort();
    }
  };
  await stream('/v3/watch', requests, receive, AbortSignal.any([signal, found.signal]));
  // A compacted revision means that there may have been changes. Any other reason is a refusal.
  if (last.canceled && last.compact_revision === undefined) {
    const reason = last.cancel_reason ?? 'the node has ended the watch';
    throw new ApiError(reason.includes('permission denied') ? codes.permissionDenied : codes.unavailable, reason);
  }

  return Number(last.events?.[0].kv.mod_revision ?? 0);
}

/**
 * Waits for a delay, and until the page is visible: pages in the background send no requests.
 * @type {(milliseconds: number, signal: AbortSignal) => Promise<void>}
 */
export async function rest(milliseconds, signal) {
  await until(resolve => setTimeout(resolve, milliseconds), signal);
  while (document.hidden && !signal.aborted) {
    await until(resolve => document.addEventListener('visibilitychange', resolve, { once: true }), signal);
  }
}

/**
 * Removes its listener from the signal, on which a page that stays open would otherwise collect them.
 * @type {(start: (resolve: (value: unknown) => void) => void, signal: AbortSignal) => Promise<void>}
 */
async function until(start, signal) {
  if (!signal.aborted) {
    const { promise, resolve } = Promise.withResolvers();
    signal.addEventListener('abort', resolve);
    start(resolve);
    await promise;
    signal.removeEventListener('abort', resolve);
  }
}
