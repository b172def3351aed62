// Shows changes to keys as they happen.

import { user } from '../api.js';
import { fromParameter, fromText, labelled, toParameter, utf8 } from '../bytes.js';
import { explain } from '../change.js';
import { readChanges } from '../changelog.js';
import { fill, make, setText, showBytes, table, tableRow } from '../dom.js';
import { follow } from '../live.js';
import { followRights, loadRights } from '../rights.js';
import { isSecret } from '../value.js';

export const title = 'Watch';

const headings = ['Time', 'Revision', 'Event', 'Key', 'Value'];

/** Maximum number of events on the page. */
const shownMax = 500;

/** Maximum number of bytes shown of a value. */
const valueMax = 120;

/**
 * The last list outlives the page, so that it continues after another page or a new sign-in: { user, prefix, rows,
 * revision, ranges, isStopped }. The revision is the last one that was read; null before the first read.
 */
let kept = null;

export async function show(element, parameters, signal) {
  let rights = await loadRights(signal);
  if (kept?.user !== user()) {
    kept = null;
  }

  let prefix = fromParameter(parameters, 'prefix') ?? kept?.prefix ?? '';
  let watching = new AbortController();
  const search = make('input', {
    type: 'search', id: 'prefix', value: utf8(prefix) ?? '', autocapitalize: 'none', spellcheck: 'false',
    // A click on Resume also ends the typing, and must still find the list stopped.
    onchange: () => choose(!watching.signal.aborted),
    onkeydown: event => event.key === 'Enter' && watching.signal.aborted && choose(true),
  });
  const stop = make('button', { onclick: () => watching.signal.aborted ? start() : pause() });
  const said = make('p', { class: 'muted', role: 'status' });
  const list = table('Events', headings, []);
  fill(element, make('div', { class: 'find' }, make('label', { for: 'prefix' }, 'Keys that begin with'), search, stop), said, list);
  showAddress();
  if (kept?.isStopped && kept.prefix === prefix) {
    showList();
    pause();
  } else {
    start();
  }

  followRights(rights, loaded => {
    rights = loaded;
    if (!kept.isStopped) {
      start();
    }
  }, signal);

  function choose(starts) {
    prefix = fromText(search.value);
    showAddress();
    if (starts) {
      start();
    }
  }

  function showAddress() {
    history.replaceState(null, '', prefix === '' ? '#/watch' : `#/watch?${new URLSearchParams([toParameter('prefix', prefix)])}`);
  }

  function showList() {
    if (!list.contains(kept.rows)) {
      list.querySelector('tbody').replaceWith(kept.rows);
    }

    list.hidden = kept.rows.childElementCount === 0;
  }

  function pause() {
    kept.isStopped = true;
    end('Stopped.');
  }

  function end(reason) {
    watching.abort();
    setText(stop, 'Resume');
    fill(said, reason);
  }

  async function start() {
    watching.abort();
    watching = new AbortController();
    const ended = AbortSignal.any([signal, watching.signal]);
    setText(stop, 'Stop');
    fill(said, 'Connecting …');
    const ranges = rights.readable(prefix);
    if (kept?.prefix !== prefix) {
      // A stopped list resumes where it has stopped, also with another prefix.
      kept = { user: user(), prefix, rows: make('tbody'), revision: kept?.isStopped ? kept.revision : null };
    } else if (kept.revision !== null && kept.ranges !== JSON.stringify(ranges)) {
      kept.rows.prepend(drawMark('Your permissions have changed. Earlier changes of keys that you could not read may be missing.'));
    }

    const log = Object.assign(kept, { ranges: JSON.stringify(ranges), isStopped: false });
    showList();
    try {
      await follow(ranges, first => read(log, ranges, first, ended), ended,
        () => fill(said, 'The connection was lost. The list continues once the node responds.'));
    } catch (error) {
      if (!ended.aborted) {
        end(explain(error));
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
      log.rows.insertBefore(drawMark(gap), log.rows.children[changes.length] ?? null);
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

function drawMark(text) {
  return make('tr', null, make('td', { colspan: headings.length, class: 'muted' }, text));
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
