// The list of events. It outlives its page, so that it continues after another page or an expired login.

import { readVersions } from '../../api/keys.js';
import { user } from '../../api/login.js';
import { signOuts } from '../../api/session.js';

/** @import { Version } from '../../api/keys.js' */
/** @import { KeyRange } from '../../api/types.js' */

/** An event, or a note about missing ones. @typedef {{ id: number, version?: Version, note?: string }} Entry */

/**
 * The revision is the last one that was read; null before the first read.
 * @typedef {{ user: string | null, prefix: string, entries: Entry[], revision: number | null, ranges: string | null,
 *   isStopped: boolean }} Log
 */

/** Maximum number of events on the page. */
const shownMax = 500;

/** @type {Log | null} */
let kept = null;
let lastId = 0;

signOuts.subscribe(() => {
  kept = null;
});

export function keptLog() {
  return kept?.user === user() ? kept : null;
}

/** A stopped list resumes where it has stopped, also with another prefix. @type {(prefix: string) => Log} */
export function logFor(prefix) {
  const last = keptLog();
  const revision = last?.isStopped ? last.revision : null;
  kept =
    last?.prefix === prefix ? last : { user: user(), prefix, entries: [], revision, ranges: null, isStopped: false };
  return kept;
}

/**
 * Adds the changes since the last read. Reading the history keeps several ranges in one order.
 * @type {(log: Log, ranges: KeyRange[], reading: { signal: AbortSignal, changedAt: number })
 *   => Promise<{ revision: number }>}
 */
export async function readInto(log, ranges, { signal, changedAt }) {
  const from = log.revision === null ? Number.MAX_SAFE_INTEGER : log.revision + 1;
  const { versions, revision, compacted, cut } = await readVersions(ranges, from, shownMax, signal);
  signal.throwIfAborted();
  const notes = [
    log.revision !== null && describeGap(log.revision, revision, cut, compacted >= (changedAt || from) ? compacted : 0),
    log.ranges !== null &&
      log.ranges !== JSON.stringify(ranges) &&
      'Your permissions have changed. Earlier changes of keys that you could not read may be missing.',
  ];
  const events = versions.map(version => ({ id: ++lastId, version }));
  const gaps = notes.flatMap(note => (note ? { id: ++lastId, note } : []));
  log.entries = [...events, ...gaps, ...log.entries].slice(0, shownMax + gaps.length);
  Object.assign(log, { revision, ranges: JSON.stringify(ranges) });
  return { revision };
}

/**
 * Says which changes after the previous read are missing; null if there are none.
 * @type {(previous: number, revision: number, cut: number, compacted: number) => string | null}
 */
function describeGap(previous, revision, cut, compacted) {
  const upTo = (/** @type {number} */ last) =>
    last === previous + 1 ? `revision ${last}` : `revisions ${previous + 1} to ${last}`;
  if (cut > 0) {
    return `There were too many changes to show: some of ${upTo(cut)} are missing.`;
  }

  if (compacted > 0) {
    return `The history was compacted: changes of ${upTo(compacted)} may be missing.`;
  }

  return revision < previous ? `The cluster went back from revision ${previous} to ${revision}.` : null;
}
