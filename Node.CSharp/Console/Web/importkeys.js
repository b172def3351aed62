// Writes the keys of a file.

import { fromText, utf8 } from './bytes.js';
import { Pending } from './change.js';
import { powershellText } from './commands.js';
import { make, showCount } from './dom.js';
import { readKeyFile } from './keyfile.js';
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
        throw new Pending(file ? 'There are no keys in this file.' : 'Choose a file.');
      }

      return [file, into(), keepsOld.checked];
    },
    order: () => ({ action: 'Import', rows: movedRows(into()), keepsExisting: keepsOld.checked }),
    what: ({ added, changed }) => `This writes ${showCount(added + changed, 'key')}, in one revision.`,
    lines() {
      const command = `Import-KvKey ${powershellText(fromText(picker.files[0].name))}`;
      const flag = keepsOld.checked ? ' -IfAbsent' : '';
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
    const loaded = await chosen?.arrayBuffer()
      .then(bytes => readKeyFile(new Uint8Array(bytes)))
      .catch(error => error);
    if (chosen && chosen === picker.files[0]) {
      file = loaded;
      if (!isChosen) {
        target.value = utf8(file.folder ?? '') ?? '';
      }

      target.dispatchEvent(new Event('checked', { bubbles: true }));
    }
  }

  function movedRows(to) {
    // A file of Export-KvKey does not name its folder.
    const from = file.folder ?? (file.rows.every(({ key }) => key.startsWith(to)) ? to : '');
    return file.rows
      .map(({ key, value, secretType }) => ({ key: btoa(to + key.slice(from.length)), value: btoa(value), secretType }));
  }
}
