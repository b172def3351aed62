// Keeps a view up to date at a cost that does not depend on the number of changes: waits for one change, reloads the
// view, and only then waits for the next one.

import { ApiError, permissionDenied, stream, unavailable } from './api.js';

/**
 * Minimum delay between two reads. The longer one applies to keys that change constantly, and while the node is
 * unreachable.
 */
const pauseMs = 500;
const longPauseMs = 2_000;

/**
 * Calls read(first) now, and again after each change in a list of ranges ({ key, range_end }). read() must
 * return the revision that it has read. "first" is the revision of the change that caused the call; 0 if
 * unknown. Calls onlost() during an outage, and reads again afterwards. Without onlost, an outage during the
 * first read is an error. Returns when the signal fires.
 */
export async function follow(intervals, read, signal, onlost = null) {
  let revision = onlost ? null : await read(0);
  while (!signal.aborted) {
    try {
      revision ??= await read(0);
      const started = performance.now();
      const first = await changed(intervals, revision + 1, signal);
      if (signal.aborted) {
        return;
      }

      const pause = performance.now() - started < pauseMs ? longPauseMs : pauseMs;
      revision = await read(first);
      await rest(pause, signal);
    } catch (error) {
      if (signal.aborted) {
        return;
      }

      if (!(error instanceof ApiError) || error.code !== unavailable) {
        throw error;
      }

      // The cluster may be restored during the outage, and then has other keys at the same revision.
      revision = null;
      onlost?.();
      await rest(longPauseMs, signal);
    }
  }
}

/**
 * Calls read() after each delay, for a view of something that cannot be watched, such as a lease's time left.
 * Passes errors to onfail() and continues. Returns when the signal fires, and throws if the user has lost the permission.
 */
export async function poll(read, milliseconds, signal, onfail) {
  await rest(milliseconds, signal);
  while (!signal.aborted) {
    try {
      await read();
    } catch (error) {
      if (error.code === permissionDenied) {
        throw error;
      }

      if (!signal.aborted) {
        onfail(error);
      }
    }

    await rest(milliseconds, signal);
  }
}

/** Waits until a range has changed since a revision. Returns the revision of that change; 0 if unknown. */
async function changed(intervals, revision, signal) {
  const found = new AbortController();
  const requests = intervals.map(interval => ({ create_request: { ...interval, start_revision: revision } }));
  let last = {};
  await stream('/v3/watch', requests, message => {
    last = message;
    if (message.canceled || message.events) {
      found.abort();
    }
  }, AbortSignal.any([signal, found.signal]));
  // A compacted revision means that there may have been changes. Any other reason is a refusal.
  if (last.canceled && last.compact_revision === undefined) {
    const reason = last.cancel_reason ?? 'the node has ended the watch';
    throw new ApiError(reason.includes('permission denied') ? permissionDenied : unavailable, reason);
  }

  return Number(last.events?.[0].kv.mod_revision ?? 0);
}

/** Waits for a delay, and until the page is visible: pages in the background send no requests. */
export async function rest(milliseconds, signal) {
  await until(resolve => setTimeout(resolve, milliseconds), signal);
  while (document.hidden && !signal.aborted) {
    await until(resolve => document.addEventListener('visibilitychange', resolve, { once: true }), signal);
  }
}

/** Removes its listener from the signal, on which a page that stays open would otherwise collect them. */
async function until(start, signal) {
  if (!signal.aborted) {
    const { promise, resolve } = Promise.withResolvers();
    signal.addEventListener('abort', resolve);
    start(resolve);
    await promise;
    signal.removeEventListener('abort', resolve);
  }
}
