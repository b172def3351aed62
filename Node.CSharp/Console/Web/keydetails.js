// Shows one key: its value, its properties and its history.

import { accessItem } from './access.js';
import { call, settings } from './api.js';
import { label, utf8 } from './bytes.js';
import { explain, notifyFailure } from './change.js';
import { hex } from './commands.js';
import { copyKeys } from './copykeys.js';
import { copyButton, fact, fill, isEndless, make, menu, setText, showSeconds } from './dom.js';
import { deleteKey, editKey, readKey, restoreKey, rowOf } from './keychange.js';
import { makeHistory } from './keyhistory.js';
import { follow } from './live.js';
import { timesOf } from './moment.js';
import { clearSecret, readSecret, showSecret } from './secrets.js';
import { addShortcuts } from './shortcuts.js';
import { isSecret, save, showSize, showValue } from './value.js';

/**
 * Shows a key at a revision, or keeps it up to date if the revision is 0. Offers changes if the user has permission.
 * title is the element that names the key. onmove(key) is called after the key has been copied or renamed, and
 * onchange(revision) opens the change that a version belongs to.
 */
export async function showKey(element, key, title, { revision, mayChange, isRoot, onmove, onchange }, signal) {
  const content = make('div');
  const actions = make('span', { class: 'actions' });
  const versions = makeHistory(key, mayChange, onchange, signal);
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
    if (!row !== !now || (now && isSecret(now.value) !== isSecret(row.value))) {
      fill(actions, now && offer(isSecret(now.value)));
    }

    row = now;
    const draw = row && revision === 0 && isSecret(row.value)
      ? () => showSecret(row, signal, facts(row, signal))
      : () => showValue(row.value, signal, facts(row, signal));
    fill(content, row === null
      ? make('p', { class: 'muted' }, revision > 0 ? 'This key did not exist then.' : 'This key does not exist now.')
      : draw());
  }

  function offer(hasSecret) {
    const download = async () => save(hasSecret ? await readSecret(row, signal) : row.value);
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
        : make('button', { onclick: edit, title: 'Edit (e)' }, hasSecret ? 'Rotate' : 'Edit')),
      menu('More', [
        mayCopy && ['Copy to …', () => copy({ revision })],
        mayChange && revision === 0 && ['Rename …', () => copy({ isMove: true })],
        (!hasSecret || revision === 0)
          && ['Download the value', () => download().catch(error => notifyFailure(error, signal))],
        settings.hasUsers && isRoot && accessItem({ key: btoa(key) }, signal),
        mayChange && hasSecret && revision === 0 && ['Clear earlier versions …', () => clearSecret(key, signal)],
        mayChange && revision === 0 && ['Delete …', () => deleteKey(key, row, signal)],
      ]),
    ];
  }
}

function facts(row, signal) {
  const written = make('span');
  timesOf([row.modRevision], signal).then(([time]) => time && setText(written, time), () => {});
  return make('dl', { class: 'facts' },
    plainFact('Size', showSize(row.value)),
    fact('Revision', row.modRevision),
    plainFact('Changed', written),
    fact('Version', row.version),
    row.lease !== '0' && fact('Lease', make('a', { href: `#/leases?id=${hex(row.lease)}` }, hex(row.lease)), ' ', timeLeft(row.lease, signal)));
}

/** Shows a fact that needs no name, except for screen readers. */
function plainFact(name, ...content) {
  return make('div', null, make('dt', { class: 'unseen' }, name), make('dd', null, content));
}

/** Shows the remaining time of a lease as a countdown. */
function timeLeft(lease, signal) {
  const element = make('span', { class: 'muted' });
  const count = async () => {
    const { TTL = '0', grantedTTL } = await call('/v3/lease/timetolive', { ID: lease }, signal);
    if (isEndless({ grantedTTL })) {
      setText(element, 'never expires');
      return;
    }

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
