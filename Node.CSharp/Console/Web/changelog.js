// Reads the changes of keys from the node's history, with the time, the author and the comment of each.

import { call } from './api.js';
import { fromText, labelled } from './bytes.js';
import { make } from './dom.js';
import { rowOf } from './keychange.js';

/** Maximum number of responses for one range. Each has up to 3 MiB. */
const pagesMax = 8;

/**
 * Reads the newest changes in ranges that do not overlap, from a revision on. Returns { changes, revision,
 * compacted, cut }: at most "max" changes, newest first, the revision that was read, and the revision of the
 * last compaction. If there are more changes, "cut" is the newest revision of those left out; otherwise 0.
 */
export async function readChanges(ranges, from, max, signal) {
  const all = [];
  let [revision, compacted, cut] = [0, 0, 0];
  for (const range of ranges) {
    const request = { ...range, min_revision: from, max_revision: revision, limit: max + 1 };
    let [count, pages, token] = [0, 0, undefined];
    do {
      const page = await call('/v3/changes/list', { ...request, page_token: token }, signal);
      const changes = (page.changes ?? []).flatMap(changesOf).slice(0, max + 1);
      revision ||= Number(page.header.revision);
      compacted = Math.max(compacted, Number(page.compact_revision ?? 0));
      all.push(...changes);
      count += changes.length;
      token = page.page_token;
    } while (token && count <= max && ++pages < pagesMax);
    if (token) {
      cut = Math.max(cut, all.at(-1).modRevision);
    }
  }

  all.sort((a, b) => b.modRevision - a.modRevision);
  cut = Math.max(cut, all[max]?.modRevision ?? 0);
  return { changes: all.slice(0, max).filter(change => change.modRevision >= cut), revision, compacted, cut };
}

/** Creates the text that says who made a change, and why. */
export function showAuthor({ user, principal, comment }) {
  const author = principal ? `${user} (${principal})` : user;
  return [
    user && labelled(fromText(author)),
    user && comment && ': ',
    comment && labelled(fromText(comment)),
  ];
}

/** Creates the text that says when a change of the console's own lists was made, by whom, and why. */
export function showRecord(change) {
  return [make('span', { class: 'muted' }, showTime(change)), ' ', showAuthor(change)];
}

export function showTime({ time }) {
  return time === 0 ? 'unknown time' : new Date(time).toLocaleString();
}

function changesOf({ time = '0', user, principal, comment, events = [] }) {
  return events.map(({ type, kv, prev_kv: before }) => ({
    ...rowOf(kv),
    isDeleted: type === 'DELETE',
    before: before ? atob(before.value ?? '') : null,
    time: time === '0' ? null : new Date(Number(time)),
    user,
    principal,
    comment,
  }));
}
