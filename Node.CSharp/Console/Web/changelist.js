// Lists the changes of a folder, newest first. The node counts their keys, so a large change costs no more than a small one.

import { call } from './api.js';
import { fromText, interval, labelled } from './bytes.js';
import { explain } from './change.js';
import { showAuthor, showTime } from './changelog.js';
import { make, setText, table, updateTable } from './dom.js';

/** Number of changes to load at a time. */
const pageSize = 25;

/**
 * Lists the changes after the revision "after", up to the revision "upTo" (0 means the latest). Returns { element, check() }.
 * Call check() when keys have changed. onpick(revision) is called for the selected change.
 */
export function makeChangeList(folder, { after, upTo }, onpick, signal) {
  const list = table('Change list', ['Change', 'When', 'Author', 'Comment', 'Keys'], []);
  const said = make('p', { class: 'muted', role: 'status' }, 'Reading …');
  const newer = make('button', { hidden: true, onclick: () => read(true) }, 'Show newer changes');
  const older = make('button', { hidden: true, onclick: () => read(false) }, 'Show older changes');
  /** The changes by their command. */
  let changes = new Map();
  /** The latest revision that has been read, and the one to continue from. */
  let [newest, next] = [0, 0];
  let reading = null;
  list.hidden = true;
  read(true);
  return {
    element: make('div', { class: 'changes' }, make('div', { class: 'part' }, make('h3', null, 'Changes'), newer), list, said, older),
    check,
  };

  /** Continues until it has found a change, because the node also ends a response after many keys of locks and tasks. */
  async function find(range) {
    const { key, range_end: rangeEnd } = interval(folder);
    const ask = end => call('/console/api/history', { key, rangeEnd, ...range, upTo: end }, signal);
    let answer = await ask(range.upTo);
    const { revision } = answer;
    while (answer.changes.length === 0 && answer.next > 0) {
      answer = await ask(answer.next);
    }

    return { ...answer, revision };
  }

  function read(isNewest) {
    reading ??= find({ after, upTo: isNewest ? upTo : next, limit: pageSize })
      .then(answer => draw(answer, isNewest), error => signal.aborted || setText(said, explain(error)))
      .finally(() => {
        reading = null;
      });
    return reading;
  }

  /** New rows would move the others under the pointer, so they wait for a click. */
  async function check() {
    await reading;
    if (upTo > 0 || !newer.hidden) {
      return;
    }

    if (changes.size === 0) {
      await read(true);
      return;
    }

    const answer = await find({ after: newest, upTo: 0, limit: 1 });
    newer.hidden = answer.changes.length === 0;
    newest = answer.revision;
  }

  function draw(answer, isNewest) {
    if (isNewest) {
      [changes, newest, newer.hidden] = [new Map(), answer.revision, true];
    }

    for (const change of answer.changes) {
      // The revisions of one command can be in several responses.
      const id = JSON.stringify([change.first, change.user, change.principal]);
      const known = changes.get(id);
      changes.set(id, known ? { ...known, count: known.count + change.count } : change);
    }

    ({ next } = answer);
    [list.hidden, older.hidden] = [changes.size === 0, next === 0];
    const isCompacted = next === 0 && answer.compactRevision > Math.max(after, 1);
    setText(said, isCompacted ? `The history up to revision ${answer.compactRevision} has been compacted.`
      : changes.size === 0 ? 'There are no changes.' : '');
    const unread = Math.max(next, answer.compactRevision);
    updateTable(list, [...changes.values()].map(change => drawRow(change, unread)));
  }

  /** The revisions up to "unread" are not loaded or compacted, and may belong to the change. */
  function drawRow(change, unread) {
    const { revision, first, user, principal, comment, undoes, count } = change;
    return {
      id: revision,
      cells: [
        make('button', { onclick: () => onpick(revision) }, `Revision ${revision}`),
        showTime(change),
        showAuthor({ user, principal }),
        [undoes > 0 && [make('span', { class: 'badge' }, 'undo'), ' '], labelled(fromText(comment))],
        `${first <= unread ? 'at least ' : ''}${count.toLocaleString('en')}`,
      ],
    };
  }
}
