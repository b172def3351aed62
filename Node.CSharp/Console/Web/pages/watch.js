// Shows changes to keys as they happen.

import { user } from '../api.js';
import { fromParameter, fromText, labelled, toParameter, utf8 } from '../bytes.js';
import { explain } from '../change.js';
import { readChanges } from '../changelog.js';
import { fill, make, setText, showBytes, table, tableRow } from '../dom.js';
import { follow } from '../live.js';
import { loadRights } from '../rights.js';
import { isSecret } from '../value.js';

export const title = 'Watch';

const headings = ['Time', 'Revision', 'Event', 'Key', 'Value'];

/** Maximum number of events on the page. */
const shownMax = 500;

/** Maximum number of bytes shown of a value. */
const valueMax = 120;

/**
 * The last list outlives the page, so that it continues after Back or a new sign-in: { user, prefix, rows,
 * revision }. The revision is the last one that was read; null before the first read.
 */
let kept = null;

export async function show(element, parameters, signal) {
  const rights = await loadRights(signal);
  let prefix = fromParameter(parameters, 'prefix') ?? '';
  let watching = new AbortController();
  const search = make('input', {
    type: 'search', id: 'prefix', value: utf8(prefix) ?? '', autocapitalize: 'none', spellcheck: 'false', onchange: () => {
      prefix = fromText(search.value);
      history.replaceState(null, '', `#/watch?${new URLSearchParams(prefix === '' ? [] : [toParameter('prefix', prefix)])}`);
      start();
    },
  });
  const stop = make('button', { onclick: () => stop.textContent === 'Stop' ? end() : start() });
  const said = make('p', { class: 'muted', role: 'status' });
  const list = table('Events', headings, []);
  fill(element, make('div', { class: 'find' }, make('label', { for: 'prefix' }, 'Keys that begin with'), search, stop), said, list);
  start();

  function end() {
    watching.abort();
    fill(stop, 'Resume');
    fill(said, 'Stopped.');
  }

  async function start() {
    watching.abort();
    watching = new AbortController();
    const ended = AbortSignal.any([signal, watching.signal]);
    fill(stop, 'Stop');
    fill(said, 'Connecting …');
    if (kept?.user !== user() || kept.prefix !== prefix) {
      kept = { user: user(), prefix, rows: make('tbody'), revision: null };
    }

    const [log, ranges] = [kept, rights.readable(prefix)];
    list.querySelector('tbody').replaceWith(log.rows);
    list.hidden = log.rows.childElementCount === 0;
    try {
      await follow(ranges, first => read(log, ranges, first, ended), ended,
        () => fill(said, 'The connection was lost. The list continues once the node responds.'));
    } catch (error) {
      if (!ended.aborted) {
        end();
        fill(said, explain(error));
      }
    }
  }

  /** Adds the changes since the last read. Reading the history keeps several ranges in one order. */
  async function read(log, ranges, first, ended) {
    const from = log.revision === null ? Number.MAX_SAFE_INTEGER : log.revision + 1;
    const { changes, revision, compacted, cut } = await readChanges(ranges, from, shownMax, ended);
    ended.throwIfAborted();
    log.rows.prepend(...changes.map(drawEvent));
    while (log.rows.childElementCount > shownMax) {
      log.rows.lastChild.remove();
    }

    const gap = describeGap(log.revision, revision, cut, compacted >= (first || from) ? compacted : 0);
    if (gap !== null) {
      const mark = make('tr', null, make('td', { colspan: headings.length, class: 'muted' }, gap));
      log.rows.insertBefore(mark, log.rows.children[changes.length] ?? null);
    }

    list.hidden = log.rows.childElementCount === 0;
    setText(said, 'Waiting for changes. The newest appear first.');
    log.revision = revision;
    return revision;
  }
}

/** Says which changes after the previous read are missing; null if there are none. */
function describeGap(previous, revision, cut, compacted) {
  const upTo = last => last === previous + 1 ? `revision ${last}` : `revisions ${previous + 1} to ${last}`;
  if (cut > 0) {
    return `There were too many changes to show: some of ${upTo(cut)} are missing.`;
  }

  if (compacted > 0) {
    return `The history was compacted: changes of ${upTo(compacted)} may be missing.`;
  }

  return revision < previous ? `The cluster went back from revision ${previous} to ${revision}.` : null;
}

function drawEvent(row) {
  const link = `#/keys?${new URLSearchParams([toParameter('key', row.key)])}`;
  const size = row.value.length > valueMax && ` … ${showBytes(row.value.length)}`;
  return tableRow(headings, [
    row.time?.toLocaleTimeString(),
    row.modRevision,
    drawKind(row),
    make('a', { href: link }, labelled(row.key)),
    isSecret(row.value)
      ? make('span', { class: 'badge' }, 'secret')
      : make('span', { class: 'muted' }, labelled(row.value.slice(0, valueMax)), size),
  ]);
}

function drawKind({ isDeleted, version }) {
  if (isDeleted) {
    return make('span', { class: 'badge bad' }, 'deleted');
  }

  return version === 1
    ? make('span', { class: 'badge good' }, 'created')
    : make('span', { class: 'badge' }, 'changed');
}
