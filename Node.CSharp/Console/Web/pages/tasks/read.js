// Reads scheduled tasks. The node decides their states, by the same rules as all clients.

import { query } from '../../api/calls.js';
import { fromText, scope } from '../../text/bytes.js';

export const refreshMs = 5_000;

/** @type {(name: string) => string} */
export const keyOf = name => fromText(`kv-tasks/${name}`);

/**
 * The tasks that need attention come first.
 * @param {string} prefix
 * @param {{ limit?: number, hasRuns?: boolean }} options
 * @param {AbortSignal} signal
 */
export function findTasks(prefix, options, signal) {
  return query('/console/api/tasks', { ...scope(keyOf(prefix)), ...options }, signal);
}
