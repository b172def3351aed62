// The hook that loads and refreshes the data of all pages. components/loaded.js shows its states.

import { useLayoutEffect, useMemo } from '../lib/preact.hooks.js';
import { asError, isDenied, isUnavailable } from './errors.js';
import { useCounter } from './store.js';
import { rest, waitForChange } from './waits.js';

/** @import { KeyRange } from './types.js' */

/**
 * Without a value and an error, the data is loading. With both, the value is outdated.
 * @template T
 * @typedef {{ value: T | undefined, error: Error | null, reload: () => void }} Data
 */

/**
 * Reads with query(), which limits the concurrent requests. The signal also fires when the read has ended, so that
 * its other requests stop after the first failure. changedAt is the revision that has caused the read, or 0.
 * @template T
 * @typedef {(reading: { signal: AbortSignal, changedAt: number }, previous: T | undefined) => Promise<T>} Read
 */

/**
 * @typedef {object} Refreshing
 * @property {unknown[]} [refreshOn] a change of these values causes a read, during which the old value stays
 * @property {number} [every] the milliseconds between two reads, for data that cannot be watched
 * @property {KeyRange[] | null} [watch] a change of these keys causes a read; the value must have a "revision"
 * @property {boolean} [isPaused]
 */

/** The minimum pause between two reads of watched keys. */
const pauseMs = 500;

/** The pause for keys that change constantly, and during an outage. */
const longPauseMs = 2_000;

/**
 * Loads data, keeps it current, and continues after an outage. When the subject changes, the old value is gone at
 * once, so no page shows one thing under the name of another.
 * @template T
 * @param {Read<T>} read
 * @param {unknown[]} subject
 * @param {Refreshing} [refreshing]
 * @returns {Data<T>}
 */
export function useData(read, subject, refreshing = {}) {
  const { refreshOn = [], watch, isPaused = false } = refreshing;
  const [reloads, reload] = useCounter();
  const [, redraw] = useCounter();
  const state = useMemo(() => /** @type {Omit<Data<T>, 'reload'>} */ ({ value: undefined, error: null }), subject);
  useLayoutEffect(() => {
    const end = new AbortController();
    if (!isPaused) {
      void keepLoading(read, refreshing, state, redraw, end.signal);
    }

    return () => end.abort();
  }, [state, reloads, isPaused, JSON.stringify(watch), ...refreshOn]);
  return { ...state, reload };
}

/**
 * The cost does not depend on the number of changes: the loop waits for one, reads, and only then waits again.
 * @type {<T>(read: Read<T>, refreshing: Refreshing, state: Omit<Data<T>, 'reload'>, report: () => void,
 *   signal: AbortSignal) => Promise<void>}
 */
async function keepLoading(read, { every, watch }, state, report, signal) {
  let change = { changedAt: 0, pause: 0 };
  while (!signal.aborted) {
    const attempt = new AbortController();
    try {
      const reading = { signal: AbortSignal.any([signal, attempt.signal]), ...change };
      const value = await read(reading, state.value).finally(() => attempt.abort());
      signal.throwIfAborted();
      Object.assign(state, { value, error: null });
      report();
      if (watch) {
        change = await nextChange(watch, /** @type {{ revision: number }} */ (value).revision, change.pause, signal);
      } else if (every) {
        await rest(every, signal);
      } else {
        return;
      }
    } catch (error) {
      if (signal.aborted) {
        return;
      }

      // A user who has lost a permission must no longer see the data.
      Object.assign(state, { value: isDenied(error) ? undefined : state.value, error: asError(error) });
      report();
      if (!(isUnavailable(error) || every)) {
        return;
      }

      change = { changedAt: 0, pause: 0 };
      await rest(every ?? longPauseMs, signal);
    }
  }
}

/**
 * @type {(ranges: KeyRange[], revision: number, pause: number, signal: AbortSignal)
 *   => Promise<{ changedAt: number, pause: number }>}
 */
async function nextChange(ranges, revision, pause, signal) {
  if (pause > 0) {
    await rest(pause, signal);
  }

  const started = performance.now();
  const changedAt = await waitForChange(ranges, revision + 1, signal).catch(error => {
    // The next read shows whether the node is down, or has only closed the stream.
    if (isUnavailable(error)) {
      return 0;
    }

    throw error;
  });
  return { changedAt, pause: performance.now() - started < pauseMs ? longPauseMs : pauseMs };
}
