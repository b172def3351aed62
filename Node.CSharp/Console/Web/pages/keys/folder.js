// Shows the changes of a folder, and offers what can be done with all its keys.

import { openDialog } from '../../components/dialog.js';
import { html } from '../../components/html.js';
import { addressOf } from '../../components/labels.js';
import { Menu } from '../../components/menu.js';
import { after, fromText, interval } from '../../text/bytes.js';
import { accessItem } from './access.js';
import { ChangeList } from './change-list.js';
import { copyKeys } from './copy.js';
import { DeleteFolderDialog } from './delete.js';
import { addKey } from './edit.js';
import { ExportDialog } from './export.js';
import { ImportDialog } from './import.js';
import { RestoreDialog } from './restore.js';
import { showTitle } from './title.js';

/**
 * The listing is missing until the tree has been read.
 * @param {{ browser: import('./view.js').Browser, listing?: import('./tree-model.js').Listing }} props
 */
export function FolderDetails({ browser, listing }) {
  const { view, rights, open, showResult } = browser;
  const { folder, revision } = view;
  const isEmpty = listing?.hasKeys === false && folder === view.prefix;
  const mayWriteAll = rights.mayChange(folder, after(folder));
  const mayChange = revision === 0 && mayWriteAll;
  const isFilledFolder = !isEmpty && folder !== '';
  const load = async () => {
    const into = await openDialog(ImportDialog, { folder, separator: fromText(view.separator) });
    return typeof into === 'string' && open(into, true);
  };
  const save = () => openDialog(ExportDialog, { folder, revision, ranges: rights.readable(folder) });
  /** @param {unknown} isDone */
  const showIfDone = isDone => isDone && showResult();
  const items = [
    folder !== '' && ['Watch changes', () => location.assign(addressOf('watch', 'prefix', folder))],
    revision > 0 &&
      mayWriteAll && ['Restore …', () => openDialog(RestoreDialog, { folder, revision }).then(showIfDone)],
    isFilledFolder &&
      rights.changesAny && ['Copy to …', () => copyKeys(browser, folder, { isFolder: true, isMove: false })],
    isFilledFolder && mayChange && ['Rename …', () => copyKeys(browser, folder, { isFolder: true, isMove: true })],
    accessItem(rights, interval(folder)),
    isFilledFolder && mayChange && ['Delete …', () => openDialog(DeleteFolderDialog, { folder }).then(showIfDone)],
  ];
  const none = revision > 0 ? 'There were no keys then' : 'There are no keys yet';
  const start = html`
    <div class="empty">
      <p>${none}${!rights.readsAll(folder) && ' that you may read'}.</p>
      ${
        mayChange &&
        html`
        <div class="choices">
          <button class="primary" onClick=${() => addKey(browser)}>Add the first key</button>
          <button onClick=${load}>Import a file</button>
        </div>`
      }
    </div>`;
  return html`
    <div class="title">
      ${folder === '' ? html`<h2>All keys</h2>` : showTitle(browser, folder, 'Copy the name of the folder')}
      <span class="actions">
        ${mayChange && html`<button onClick=${load}>Import</button>`}
        <button disabled=${isEmpty} onClick=${save}>Export</button>
        ${items.some(Boolean) && html`<${Menu} label="More" items=${items} />`}
      </span>
    </div>
    ${isEmpty ? start : html`<p class="muted">Select a key to see its value.</p>`}
    <${ChangeList} key="${revision} ${view.since} ${browser.results}" browser=${browser}
      newest=${listing?.revision} />`;
}
