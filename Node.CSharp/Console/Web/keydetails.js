// Shows one key: its value, its properties and its history.

import { call, settings, stream } from './api.js';
import { label, utf8 } from './bytes.js';
import { explain } from './change.js';
import { hex } from './commands.js';
import { copyKeys } from './copykeys.js';
import { showChanges } from './diff.js';
import { copyButton, fill, make, menu, setText, showBytes, showSeconds } from './dom.js';
import { deleteKey, editKey, readKey, restoreKey, rowOf } from './keychange.js';
import { follow } from './live.js';
import { timesOf } from './moment.js';
import { addShortcuts } from './shortcuts.js';
import { save, showValue } from './value.js';

/** Maximum number of versions to keep and show. */
const versionsMax = 500;

/**
 * Shows a key at a revision, or keeps it up to date if the revision is 0. Offers changes if the user has permission.
 * title is the element that names the key. onmove(key) is called after the key has been copied or renamed.
 */
export async function showKey(element, key, title, { revision, oldest, mayChange, onmove }, signal) {
  const content = make('div');
  const actions = make('span', { class: 'actions' });
  const versions = history(key, oldest, mayChange, signal);
  /** The shown version of the key; null if it does not exist. */
  let row = null;
  const copy = options => copyKeys(key, options, signal).then(name => name !== null && onmove(name));
  fill(element,
    make('div', { class: 'title' }, title, copyButton('Copy the key', () => utf8(key) ?? label(key)), actions),
    content,
    versions);
  addShortcuts({
    h: ['Show the history of the key', () => {
      versions.open = true;
      versions.querySelector('summary').focus();
    }],
  }, signal);
  if (revision > 0) {
    show(await readKey(key, revision, signal));
    return;
  }

  await follow([{ key: btoa(key) }], async () => {
    const answer = await call('/v3/kv/range', { key: btoa(key), serializable: true }, signal);
    const now = answer.kvs ? rowOf(answer.kvs[0]) : null;
    if (now?.modRevision !== row?.modRevision || now?.value !== row?.value || now === null) {
      show(now);
    }

    return Number(answer.header.revision);
  }, signal);

  function show(now) {
    // Keep the buttons while the value changes, so that their menu stays open.
    if (!row !== !now) {
      fill(actions, now && offer());
    }

    row = now;
    fill(content, row === null
      ? make('p', { class: 'muted' }, revision > 0 ? 'This key did not exist then.' : 'This key does not exist now.')
      : showValue(row.value, signal, facts(row, signal)));
  }

  function offer() {
    const edit = () => editKey(key, row, signal);
    const restore = () => restoreKey(key, row, signal);
    const mayCopy = settings.hasUsers || mayChange;
    addShortcuts({
      ...mayChange && (revision > 0 ? { r: ['Restore the value', restore] } : { e: ['Edit the key', edit] }),
      ...mayCopy && { c: ['Copy the key', () => copy({ revision })] },
    }, signal);
    return [
      mayChange && (revision > 0
        ? make('button', { class: 'primary', onclick: restore, title: 'Restore this value (r)' }, 'Restore this value')
        : make('button', { onclick: edit, title: 'Edit (e)' }, 'Edit')),
      menu('More', [
        mayCopy && ['Copy to …', () => copy({ revision })],
        mayChange && revision === 0 && ['Rename …', () => copy({ isMove: true })],
        ['Download the value', () => save(row.value)],
        mayChange && revision === 0 && ['Delete …', () => deleteKey(key, row, signal)],
      ]),
    ];
  }
}

function facts(row, signal) {
  const written = make('span');
  timesOf([row.modRevision], signal).then(([time]) => time && setText(written, time), () => {});
  return make('dl', { class: 'facts' },
    plainFact('Size', showBytes(row.value.length)),
    fact('Revision', row.modRevision),
    plainFact('Changed', written),
    fact('Version', row.version),
    row.lease !== '0' && fact('Lease', make('a', { href: `#/leases?id=${hex(row.lease)}` }, hex(row.lease)), ' ', timeLeft(row.lease, signal)));
}

/** Shows a fact that needs no name, except for screen readers. */
function plainFact(name, ...content) {
  return make('div', null, make('dt', { class: 'unseen' }, name), make('dd', null, content));
}

function fact(name, ...content) {
  return make('div', null, make('dt', null, name), make('dd', null, content));
}

/** Shows the remaining time of a lease as a countdown. */
function timeLeft(lease, signal) {
  const element = make('span', { class: 'muted' });
  const count = async () => {
    const { TTL = '0' } = await call('/v3/lease/timetolive', { ID: lease }, signal);
    const end = performance.now() + 1_000 * Number(TTL);
    let again = 10;
    const timer = setInterval(() => {
      const left = Math.max(0, (end - performance.now()) / 1_000);
      setText(element, left > 0 ? `${showSeconds(left)} left` : 'ended');
      // Other clients may renew the lease.
      if (signal.aborted || !element.isConnected || --again === 0) {
        clearInterval(timer);
        if (!signal.aborted && element.isConnected) {
          count().catch(() => {});
        }
      }
    }, 1_000);
    setText(element, `${showSeconds(TTL)} left`);
  };
  count().catch(error => signal.aborted || setText(element, explain(error)));
  return element;
}

/** Lists every change to the key in the available history, newest first, and adds new ones. */
function history(key, oldest, mayChange, signal) {
  const list = make('ol', { class: 'versions' });
  const value = make('div');
  const element = make('details', { class: 'history', ontoggle: start }, make('summary', null, 'History'), list, value);
  let isStarted = false;
  let shown = new AbortController();
  /** The value before the next version; null if the key did not exist. */
  let last = null;
  return element;

  async function start() {
    if (isStarted || !element.open) {
      return;
    }

    isStarted = true;
    try {
      const first = await readKey(key, oldest, signal);
      add(first ? [{ ...first, isFirst: true }] : []);
      await stream('/v3/watch', [{ create_request: { key: btoa(key), start_revision: String(oldest + 1) } }], ({ events, canceled, cancel_reason: reason }) => {
        if (canceled) {
          fill(value, make('p', { class: 'fault' }, `The history cannot be read: ${reason}.`));
        }

        add((events ?? []).map(({ type, kv }) => ({ ...rowOf(kv), isDeleted: type === 'DELETE' })));
      }, signal);
    } catch (error) {
      if (!signal.aborted) {
        fill(value, make('p', { class: 'fault' }, explain(error)));
      }
    }
  }

  function add(versions) {
    const times = new Map();
    for (const version of versions) {
      [version.before, last] = [last, version.isDeleted ? null : version.value];
    }

    for (const version of versions.slice(-versionsMax)) {
      const time = make('span', { class: 'muted' });
      times.set(version.modRevision, time);
      list.prepend(make('li', null,
        make('button', { disabled: version.isDeleted, onclick: event => showVersion(version, event.target) }, `Revision ${version.modRevision}`),
        make('span', null, version.isDeleted ? 'deleted' : showBytes(version.value.length)),
        time));
    }

    while (list.childElementCount > versionsMax) {
      list.lastChild.remove();
    }

    const revisions = [...times.keys()];
    timesOf(revisions, signal).then(texts => texts.forEach((text, at) => setText(times.get(revisions[at]), text)), () => {});
  }

  function showVersion(version, button) {
    shown.abort();
    shown = new AbortController();
    list.querySelector('[aria-pressed=true]')?.removeAttribute('aria-pressed');
    button.setAttribute('aria-pressed', 'true');
    fill(value,
      make('h3', null, `Value of revision ${version.modRevision}`),
      mayChange && make('button', { onclick: () => restoreKey(key, version, signal) }, 'Restore this value'),
      version.before !== null && [make('h3', null, 'Changes'), showChanges(version.before, version.value)],
      showValue(version.value, AbortSignal.any([signal, shown.signal])));
  }
}
