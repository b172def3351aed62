// Lists the changes of a folder, newest first. The node counts their keys, so a large change costs no more than a small
// one.

import { query } from '../../api/calls.js';
import { useCounter } from '../../api/store.js';
import { useData } from '../../api/use-data.js';
import { html } from '../../components/html.js';
import { badge, labelledText, showAuthor, showChangeTime } from '../../components/labels.js';
import { loaded } from '../../components/loaded.js';
import { Table } from '../../components/table.js';
import { useRef } from '../../lib/preact.hooks.js';
import { scope } from '../../text/bytes.js';
import { showNumber } from '../../text/format.js';
import { openChange } from './change.js';

/** @import { ListedChange } from '../../api/types.js' */

/**
 * The changes after one revision, and up to another; 0 means the latest.
 * @typedef {{ after: number, upTo: number }} Span
 */

/**
 * @typedef {object} History
 * @property {Map<string, ListedChange>} changes by their commands
 * @property {number} revision the latest one that has been read
 * @property {number} next the revision with which older changes continue; 0 if there are none
 * @property {number} compactRevision
 * @property {number} pages
 * @property {boolean} hasNewer
 */

const headings = ['Change', 'When', 'Author', 'Comment', 'Keys'];

/** Number of changes to load at a time. */
const pageSize = 25;

/** "newest" is the revision of the tree. @param {{ browser: import('./view.js').Browser, newest?: number }} props */
export function ChangeList({ browser, newest }) {
  const { folder, revision, since } = browser.view;
  const [after, upTo] =
    since === null || revision === 0 ? [since ?? 0, revision] : [since, revision].sort((a, b) => a - b);
  const [renewals, renew] = useCounter();
  const [, redraw] = useCounter();
  const pages = useRef(1);
  const known = useRef(newest);
  known.current = newest ?? known.current;
  const wanted = { folder, after, upTo, pages: pages.current, newest: known.current ?? 0 };
  const data = useData(
    /** @type {import('../../api/use-data.js').Read<History>} */
    (({ signal }, previous) => readHistory(wanted, previous, signal)),
    [renewals],
    // The page already reports why the keys cannot be read.
    { refreshOn: [wanted.pages, wanted.newest], isPaused: known.current === undefined },
  );
  /** @type {(count: number, update: () => void) => void} */
  const showPages = (count, update) => {
    pages.current = count;
    update();
  };
  const isCompacted = (/** @type {History} */ { next, compactRevision }) =>
    next === 0 && compactRevision > Math.max(after, 1);
  const states = {
    isPart: true,
    isEmpty: (/** @type {History} */ history) => history.changes.size === 0 && !isCompacted(history),
    empty: 'There are no changes.',
    unreadable: !browser.rights.readsAll(folder) && 'There are no changes that you may read.',
  };
  /** @param {History} history */
  const show = history => {
    const { changes, next, compactRevision } = history;
    const open = (/** @type {number} */ changed) => openChange(browser, folder, changed, true);
    const rows = [...changes.values()].map(change => rowOf(change, Math.max(next, compactRevision), open));
    return html`
      ${rows.length > 0 && html`<${Table} caption="Change list" headings=${headings} rows=${rows} />`}
      ${
        isCompacted(history) &&
        html`
        <p class="muted" role="status">The history up to revision ${compactRevision} has been compacted.</p>`
      }
      ${next > 0 && html`<button onClick=${() => showPages(history.pages + 1, redraw)}>Show older changes</button>`}`;
  };
  return (
    known.current !== undefined &&
    html`
    <div class="changes">
      <div class="part">
        <h3>Changes</h3>
        ${data.value?.hasNewer && html`<button onClick=${() => showPages(1, renew)}>Show newer changes</button>`}
      </div>
      ${loaded(data, states, show)}
    </div>`
  );
}

/**
 * New rows would move the others under the pointer, so this only notes that there are some.
 * @type {(wanted: Span & { folder: string, pages: number, newest: number }, previous: History | undefined,
 *   signal: AbortSignal) => Promise<History>}
 */
async function readHistory({ folder, after, upTo, pages, newest }, previous, signal) {
  if (!previous?.changes.size) {
    const page = await find(folder, { after, upTo }, pageSize, signal);
    return { ...page, changes: merge(new Map(), page.changes), pages, hasNewer: false };
  }

  if (previous.pages < pages) {
    const { changes, next, compactRevision } = await find(folder, { after, upTo: previous.next }, pageSize, signal);
    return { ...previous, changes: merge(new Map(previous.changes), changes), next, compactRevision, pages };
  }

  if (upTo > 0 || previous.hasNewer || newest <= previous.revision) {
    return previous;
  }

  const { changes, revision } = await find(folder, { after: previous.revision, upTo: 0 }, 1, signal);
  return { ...previous, revision, hasNewer: changes.length > 0 };
}

/**
 * Continues until it has found a change, because the node also ends a response after many keys of locks and tasks.
 * @param {string} folder
 * @param {Span} span
 * @param {number} limit
 * @param {AbortSignal} signal
 */
async function find(folder, span, limit, signal) {
  const ask = (/** @type {number} */ upTo) =>
    query('/console/api/history', { ...scope(folder), ...span, upTo, limit }, signal);
  let page = await ask(span.upTo);
  const { revision } = page;
  while (page.changes.length === 0 && page.next > 0) {
    page = await ask(page.next);
  }

  return { ...page, revision };
}

/**
 * The revisions of one command can be in several responses.
 * @type {(known: History['changes'], changes: ListedChange[]) => History['changes']}
 */
function merge(known, changes) {
  for (const change of changes) {
    const id = JSON.stringify([change.first, change.user, change.principal]);
    const later = known.get(id);
    known.set(id, later ? { ...later, count: later.count + change.count } : change);
  }

  return known;
}

/**
 * The revisions up to "unread" are not loaded or compacted, and may belong to the change.
 * @type {(change: ListedChange, unread: number, open: (revision: number) => void)
 *   => import('../../components/table.js').TableRow}
 */
function rowOf(change, unread, open) {
  const { revision, first, user, principal, comment, undoes, count } = change;
  const cells = [
    html`<button onClick=${() => open(revision)}>Revision ${revision}</button>`,
    showChangeTime(change),
    showAuthor({ user, principal }),
    [undoes > 0 && [badge('undo'), ' '], labelledText(comment)],
    `${first <= unread ? 'at least ' : ''}${showNumber(count)}`,
  ];
  return { id: revision, cells };
}
