// Writes the keys of a file.

import { readKeyFile } from './apply.js';
import { fromText, label, utf8 } from './bytes.js';
import { Pending } from './change.js';
import { powershellText } from './commands.js';
import { make, showCount } from './dom.js';
import { asFolder, proposePlan } from './plan.js';

/** Writes the keys of a file below a folder. Resolves to the folder; null if the user cancels. */
export async function importKeys(folder, separator, signal) {
  const picker = make('input', {
    type: 'file', id: 'key-file', accept: '.jsonl,.json,.txt', required: true, onchange: load,
  });
  /** Whether the folder is the user's choice. Otherwise each file suggests its own. */
  let isChosen = folder !== '';
  const target = make('input', {
    id: 'key-folder', autocapitalize: 'none', spellcheck: 'false', value: utf8(folder) ?? '', oninput: () => {
      isChosen = target.value !== '';
    },
  });
  const keepsOld = make('input', { type: 'checkbox' });
  /** { folder, rows } of the file, or the error that it has. */
  let file = null;
  const isDone = await proposePlan('Import', {
    fields: [
      make('label', { for: 'key-file' }, 'File from Export or Export-KvKey'), picker,
      make('label', { for: 'key-folder' }, 'Folder'), target,
      make('label', { class: 'check' }, keepsOld, 'Keep keys that already exist'),
    ],
    inputs() {
      if (file instanceof Error) {
        throw file;
      }

      if (file === null || file.rows.length === 0) {
        throw new Pending(file ? 'There are no keys in this file.' : picker.files[0] ? 'Reading the file …' : 'Choose a file.');
      }

      return [file, into(), keepsOld.checked];
    },
    order: () => ({ action: 'Import', rows: movedRows(into()), keepsExisting: keepsOld.checked }),
    what: ({ added, changed }) => `This writes ${showCount(added + changed, 'key')}, in one revision.${showMove(into())}`,
    lines({ surprise }) {
      const command = `Import-KvKey ${powershellText(fromText(picker.files[0].name))}`;
      const flag = (keepsOld.checked ? ' -IfAbsent' : '') + (surprise ? ' -IncludeLeased' : '');
      return into() === (file.folder ?? '') ? { powershell: command + flag } : null;
    },
    done: ({ added, changed }) => `${showCount(added + changed, 'key')} imported.`,
    button: 'Import',
  }, signal);
  return isDone ? into() : null;

  function into() {
    const typed = fromText(target.value);
    return typed === file.folder ? typed : asFolder(typed, separator);
  }

  async function load() {
    const [chosen] = picker.files;
    file = null;
    target.dispatchEvent(new Event('checked', { bubbles: true }));
    const loaded = chosen && await readKeyFile(chosen).then(decode, error => error);
    if (chosen && chosen === picker.files[0]) {
      file = loaded;
      if (!isChosen) {
        target.value = utf8(file.folder ?? '') ?? '';
      }

      target.dispatchEvent(new Event('checked', { bubbles: true }));
    }
  }

  /** Returns the prefix that the folder replaces. A file of Export-KvKey does not name its folder. */
  function originFor(to) {
    const from = file.folder ?? to;
    return file.rows.every(({ key }) => key.startsWith(from)) ? from : '';
  }

  function movedRows(to) {
    const from = originFor(to);
    return file.rows.map(row => ({ ...row, key: btoa(to + row.key.slice(from.length)) }));
  }

  function showMove(to) {
    const [from, [{ key }]] = [originFor(to), file.rows];
    return from === to ? '' : ` The keys land ${to === '' ? 'outside any folder' : `in “${label(to)}”`}, which is not where `
      + `they came from: “${label(key)}” becomes “${label(to + key.slice(from.length))}”.`;
  }
}

/** The values stay in Base64, because they only return to the node. */
function decode({ folder, rows }) {
  return { folder: folder === null ? null : atob(folder), rows: rows.map(row => ({ ...row, key: atob(row.key) })) };
}
