// Keeps a view up to date at a cost that does not depend on the number of changes: waits for one change, reloads the
// view, and only then waits for the next one.

import { ApiError, stream, unavailable } from './api.js';

/**
 * Minimum delay between two reads. The longer one applies to keys that change constantly, and while the node is
 * unreachable.
 */
const pauseMs = 500;
const longPauseMs = 2_000;

/**
 * Calls read() now, and again after each change in a list of ranges ({ key, range_end }). read() must return the revision it has
 * read. Returns when the signal fires or the node refuses the watch.
 */
export async function follow(intervals, read, signal) {
  let revision = await read();
  while (!signal.aborted) {
    try {
      revision ??= await read();
      const started = performance.now();
      if (!await changed(intervals, revision + 1, signal)) {
        return;
      }

      const pause = performance.now() - started < pauseMs ? longPauseMs : pauseMs;
      revision = await read();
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
      await rest(longPauseMs, signal);
    }
  }
}

/** Waits until a range has changed since a revision. Returns false if the node refuses the watch. */
async function changed(intervals, revision, signal) {
  const first = new AbortController();
  let isKnown = true;
  await stream('/v3/watch', intervals.map(interval => ({ create_request: { ...interval, start_revision: revision } })), message => {
    if (message.canceled) {
      // A compacted revision means that there were changes. Any other reason is a refusal.
      isKnown = message.compact_revision !== undefined;
    }

    if (message.canceled || message.events) {
      first.abort();
    }
  }, AbortSignal.any([signal, first.signal]));
  return isKnown;
}

/** Waits for a delay, and until the page is visible: pages in the background send no requests. */
export async function rest(milliseconds, signal) {
  await new Promise(resolve => {
    const timer = setTimeout(resolve, milliseconds);
    signal.addEventListener('abort', () => {
      clearTimeout(timer);
      resolve();
    }, { once: true });
  });
  while (document.hidden && !signal.aborted) {
    await new Promise(resolve => {
      document.addEventListener('visibilitychange', resolve, { once: true });
      signal.addEventListener('abort', resolve, { once: true });
    });
  }
}
