// Shows one key: its value, its properties and its history.

import { query } from '../../api/calls.js';
import { settings } from '../../api/cluster.js';
import { isSecret, readKey, readSecret, useTimeOf } from '../../api/keys.js';
import { useCounter } from '../../api/store.js';
import { useData } from '../../api/use-data.js';
import { save } from '../../components/copy.js';
import { html } from '../../components/html.js';
import { fact, muted } from '../../components/labels.js';
import { loaded } from '../../components/loaded.js';
import { Menu } from '../../components/menu.js';
import { attempt } from '../../components/notices.js';
import { useShortcuts } from '../../components/shortcuts.js';
import { showSize, Value } from '../../components/value.js';
import { useLayoutEffect } from '../../lib/preact.hooks.js';
import { toArray } from '../../text/bytes.js';
import { hex, isEndless, showSeconds } from '../../text/format.js';
import { accessItem } from './access.js';
import { copyKeys } from './copy.js';
import { deleteKey } from './delete.js';
import { editKey } from './edit.js';
import { KeyHistory } from './history.js';
import { restoreKey } from './restore.js';
import { clearSecret, Secret } from './secret.js';
import { showTitle } from './title.js';

/** @import { Row } from '../../api/keys.js' */
/** @import { Browser } from './view.js' */

/** How often to ask for the time of a lease, which other clients may renew. */
const leaseMs = 10_000;

/** @param {{ browser: Browser, name: string }} props */
export function KeyDetails({ browser, name }) {
  const { revision } = browser.view;
  const data = useData(({ signal }) => readKey(name, revision, signal), [JSON.stringify(browser.rights.read)], {
    watch: revision === 0 ? [{ key: btoa(name) }] : null,
  });
  const row = data.value?.row;
  const states = {
    isPart: true,
    isEmpty: () => !row,
    empty: revision > 0 ? 'This key did not exist then.' : 'This key does not exist now.',
  };
  const show = () => {
    const facts = html`<${Facts} row=${row} />`;
    return row && revision === 0 && isSecret(row.value)
      ? html`<${Secret} key=${row.value} row=${row} facts=${facts} />`
      : html`<${Value} bytes=${row?.value} facts=${facts} />`;
  };
  return html`
    <div class="title">${showTitle(browser, name, 'Copy the key')}${
      row &&
      html`
      <${Actions} browser=${browser} row=${row} />`
    }</div>
    <div>${loaded(data, states, show)}</div>
    <${KeyHistory} browser=${browser} name=${name} />`;
}

/** @param {{ browser: Browser, row: Row }} props */
function Actions({ browser, row }) {
  const { key, value } = row;
  const isNow = browser.view.revision === 0;
  const hasSecret = isSecret(value);
  const mayChange = browser.rights.mayChange(key);
  const [mayEdit, mayRestore, mayCopy] = [
    mayChange && isNow,
    mayChange && !isNow,
    mayChange || settings.hasUsers === true,
  ];
  const [edit, restore] = [() => editKey(row), () => restoreKey(row)];
  const copy = (isMove = false) => copyKeys(browser, key, { isFolder: false, isMove });
  /** @param {AbortSignal} signal */
  const download = async signal =>
    save([toArray(hasSecret ? ((await readSecret(key, signal, value)) ?? '') : value)], 'value.bin');
  useShortcuts({
    e: mayEdit && ['Edit the key', edit],
    r: mayRestore && ['Restore the value', restore],
    c: mayCopy && ['Copy the key', copy],
  });
  const items = [
    mayCopy && ['Copy to …', copy],
    mayEdit && ['Rename …', () => copy(true)],
    (!hasSecret || isNow) && ['Download the value', () => attempt(download)],
    accessItem(browser.rights, { key: btoa(key) }),
    mayEdit && hasSecret && ['Clear earlier versions …', () => clearSecret(key)],
    mayEdit && ['Delete …', () => deleteKey(row)],
  ];
  return html`
    <span class="actions">
      ${
        mayRestore &&
        html`
        <button class="primary" title="Restore this value (r)" onClick=${restore}>Restore this value</button>`
      }
      ${mayEdit && html`<button title="Edit (e)" onClick=${edit}>${hasSecret ? 'Rotate' : 'Edit'}</button>`}
      <${Menu} label="More" items=${items} />
    </span>`;
}

/** @param {{ row: Row }} props */
function Facts({ row: { value, modRevision, version, lease } }) {
  return html`
    <dl class="facts">
      ${fact('Size', showSize(value), false)}
      ${fact('Revision', modRevision)}
      ${fact('Changed', useTimeOf(modRevision), false)}
      ${fact('Version', version)}
      ${
        lease !== '0' &&
        fact(
          'Lease',
          html`
        <a href="#/leases?id=${hex(lease)}">${hex(lease)}</a> <${TimeLeft} id=${lease} />`,
        )
      }
    </dl>`;
}

/** Counts the remaining time of a lease down. @param {{ id: string }} props */
function TimeLeft({ id }) {
  const [, tick] = useCounter();
  /** @param {{ signal: AbortSignal }} reading */
  const read = async ({ signal }) => {
    const lease = await query('/v3/lease/timetolive', { ID: id }, signal);
    return { isEndless: isEndless(lease), end: performance.now() + 1_000 * Number(lease.TTL ?? 0) };
  };
  const { value, error } = useData(read, [id], { every: leaseMs });
  useLayoutEffect(() => {
    const timer = setInterval(tick, 1_000);
    return () => clearInterval(timer);
  }, []);
  if (error || !value) {
    return error && muted('time left unknown');
  }

  const left = (value.end - performance.now()) / 1_000;
  const text = left > 0 ? `${showSeconds(left)} left` : 'ended';
  return muted(value.isEndless ? 'never expires' : text);
}
