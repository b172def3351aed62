// Copies and renames a key or a folder.

import { Pending } from '../../api/errors.js';
import { openDialog } from '../../components/dialog.js';
import { textField } from '../../components/fields.js';
import { useState } from '../../lib/preact.hooks.js';
import { fromText, label, utf8 } from '../../text/bytes.js';
import { copyLines } from '../../text/commands.js';
import { showCount } from '../../text/format.js';
import { asFolder, planDialog, usePlan } from './plan.js';

/** @typedef {{ isFolder: boolean, isMove: boolean }} Transfer */

/**
 * Shows the new name afterwards.
 * @type {(browser: import('./view.js').Browser, from: string, transfer: Transfer) => Promise<void>}
 */
export async function copyKeys({ view, open }, from, transfer) {
  const name = await openDialog(CopyDialog, {
    ...transfer,
    from,
    revision: view.revision,
    separator: fromText(view.separator),
  });
  if (typeof name === 'string') {
    open(name, transfer.isFolder);
  }
}

/** @param {Transfer & { from: string, revision: number, separator: string }} props */
function CopyDialog({ from, isFolder, isMove, revision, separator }) {
  const action = isMove ? 'Rename' : 'Copy';
  const name = useState(utf8(from) ?? '');
  const to = isFolder && from.endsWith(separator) ? asFolder(fromText(name[0]), separator) : fromText(name[0]);
  const order = () => {
    if (to === '' || (to === from && revision === 0)) {
      throw new Pending('Enter another name.');
    }

    return { action, key: btoa(from), target: btoa(to), isFolder, revision };
  };
  return planDialog(usePlan(order, [to]), {
    title: `${action} ${label(from)}`,
    fields: textField('new-name', isMove ? 'New name' : 'Copy to', name, { required: true }),
    what({ added, changed }) {
      const keys = isFolder ? `${showCount(added + changed, 'key')} in ` : '';
      const time = revision > 0 ? ` at revision ${revision}` : '';
      return `This ${isMove ? 'renames' : 'copies'} ${keys}“${label(from)}”${time} to “${label(to)}”, in one revision.`;
    },
    lines: (previewed, comment) =>
      revision > 0 ? null : copyLines(from, to, previewed, { isFolder, isMove, comment }),
    done: () => (isMove ? 'Renamed.' : 'Copied.'),
    result: to,
    button: action,
  });
}
