// Copies and renames a key or a folder.

import { fromText, label, utf8 } from './bytes.js';
import { Pending } from './change.js';
import { copyLines } from './commands.js';
import { make, showCount } from './dom.js';
import { asFolder, proposePlan } from './plan.js';

/**
 * Copies or renames the key "from", or all keys in the folder "from". A past revision can only be copied.
 * Resolves to the new name; null if the user cancels.
 */
export async function copyKeys(from, options, signal) {
  const { isFolder = false, isMove = false, revision = 0, separator = '' } = options;
  const action = isMove ? 'Rename' : 'Copy';
  const name = make('input', {
    id: 'new-name', required: true, autocapitalize: 'none', spellcheck: 'false', value: utf8(from) ?? '',
  });
  const hasSeparator = isFolder && from.endsWith(separator);
  const target = () => hasSeparator ? asFolder(fromText(name.value), separator) : fromText(name.value);
  const isDone = await proposePlan(`${action} ${label(from)}`, {
    fields: [make('label', { for: 'new-name' }, isMove ? 'New name' : 'Copy to'), name],
    inputs() {
      if (target() === '' || (target() === from && revision === 0)) {
        throw new Pending('Enter another name.');
      }

      return [target()];
    },
    order: () => ({ action, key: btoa(from), target: btoa(target()), isFolder, revision }),
    what({ added, changed }) {
      const keys = isFolder ? `${showCount(added + changed, 'key')} in ` : '';
      const time = revision > 0 ? ` at revision ${revision}` : '';
      return `This ${isMove ? 'renames' : 'copies'} ${keys}“${label(from)}”${time} to “${label(target())}”, `
        + 'in one revision.';
    },
    lines: (previewed, comment) => revision > 0 ? null : copyLines(from, target(), previewed, { isFolder, isMove, comment }),
    done: isMove ? 'Renamed.' : 'Copied.',
    button: action,
  }, signal);
  return isDone ? target() : null;
}
