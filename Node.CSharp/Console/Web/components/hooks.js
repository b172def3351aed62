// Hooks for timing. All effects of the console are layout effects, because the others wait for the next frame, which a
// tab in the background does not get.

import { useLayoutEffect, useMemo, useState } from '../lib/preact.hooks.js';

/** The delay after the last typed character. */
export const typingMs = 200;

/**
 * Returns a value once it has stopped changing, and until then the previous one.
 * @type {<T>(value: T, delayMs?: number) => T}
 */
export function useSettled(value, delayMs = typingMs) {
  const [settled, setSettled] = useState(value);
  useLayoutEffect(() => {
    const timer = setTimeout(() => setSettled(value), delayMs);
    return () => clearTimeout(timer);
  }, [value]);
  return delayMs === 0 ? value : settled;
}

/** Returns a signal that fires when the subject changes or the component ends. @param {unknown[]} subject */
export function useSignal(subject) {
  const end = useMemo(() => new AbortController(), subject);
  useLayoutEffect(() => () => end.abort(), [end]);
  return end.signal;
}
