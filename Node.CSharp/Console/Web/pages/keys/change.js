// Shows one change: its author, its keys, and the differences of each. The keys are loaded a part at a time.

import { query } from '../../api/calls.js';
import { useData } from '../../api/use-data.js';
import { Dialog, openDialog, useDialog } from '../../components/dialog.js';
import { showBoth, showChangedKey } from '../../components/differences.js';
import { html } from '../../components/html.js';
import { showRecord } from '../../components/labels.js';
import { loaded } from '../../components/loaded.js';
import { useState } from '../../lib/preact.hooks.js';
import { after, label, scope } from '../../text/bytes.js';
import { Picker } from './picker.js';
import { RestoreDialog, UndoDialog } from './restore.js';

/** @import { Rights } from '../../api/rights.js' */
/** @import { ChangeKeys, WrittenKey } from '../../api/types.js' */

/**
 * Shows what the change with a revision did in a folder, and offers to undo it. From the list of a folder, it also
 * offers to restore that folder.
 * @type {(browser: import('./view.js').Browser, folder: string, revision: number, isListed?: boolean) => Promise<void>}
 */
export async function openChange({ rights, showResult }, folder, revision, isListed = false) {
  const mayRestore = isListed && rights.mayChange(folder, after(folder));
  const next = await openDialog(ChangeDetails, { folder, revision, rights, mayRestore });
  if (typeof next === 'function' && (await next())) {
    showResult();
  }
}

/**
 * Closes with a function that opens the next dialog.
 * @param {{ folder: string, revision: number, rights: Rights, mayRestore: boolean }} props
 */
function ChangeDetails({ folder, revision, rights, mayRestore }) {
  const { close } = useDialog();
  const [next, setNext] = useState(/** @type {object | undefined} */ (undefined));
  /** @type {import('../../api/use-data.js').Read<ChangeKeys>} */
  const read = async ({ signal }, previous) => {
    const page = await query('/console/api/change', { ...scope(folder), revision, next }, signal);
    return { ...page, change: previous?.change ?? page.change, keys: [...(previous?.keys ?? []), ...page.keys] };
  };
  const data = useData(read, [], { refreshOn: [next] });
  const change = data.value?.change;
  const keys = data.value?.keys ?? [];
  // The node refuses to undo a change of only expiring keys, such as a program's registration.
  const isLasting =
    change && (data.value?.next || keys.some(one => [one.before, one.after].some(row => row && !row.lease)));
  const restore = () => openDialog(RestoreDialog, { folder, revision: change?.revision ?? revision });
  const buttons = html`
    <button onClick=${() => close()}>Close</button>
    ${
      isLasting &&
      mayRestore &&
      html`
      <button onClick=${() => close(restore)}>Restore to here …</button>`
    }
    ${
      isLasting &&
      keys.every(({ key }) => rights.mayChange(atob(key))) &&
      html`
      <button class="primary" onClick=${() => close(() => openDialog(UndoDialog, { folder, change }))}>Undo …</button>`
    }`;
  const states = {
    isPart: true,
    isEmpty: () => !change,
    empty:
      `This revision has changed no keys${folder && ` in “${label(folder)}”`} that you may read, ` +
      'apart from those of locks, elections and tasks.',
  };
  const showKey = (/** @type {WrittenKey} */ { key, revision: written }) => showBoth(atob(key), written - 1, written);
  const content = loaded(
    data,
    states,
    page => html`
    <p class="record">${change && showRecord(change)}</p>
    <${Picker} label="Changed keys" items=${keys} showItem=${showChangedKey} showPicked=${showKey}>
      ${page.next && html`<button onClick=${() => setNext(page.next)}>Show more keys</button>`}
    <//>`,
  );
  return html`
    <${Dialog} title="Change of revision ${change?.revision ?? revision}" look="wide"
    buttons=${buttons}>${content}<//>`;
}
