// Writes the keys of a file below a folder.

import { query } from '../../api/calls.js';
import { folderPatienceMs } from '../../api/changes.js';
import { Pending } from '../../api/errors.js';
import { useData } from '../../api/use-data.js';
import { checkBox, textField } from '../../components/fields.js';
import { html } from '../../components/html.js';
import { useState } from '../../lib/preact.hooks.js';
import { fromText, label, utf8 } from '../../text/bytes.js';
import { powershellText } from '../../text/commands.js';
import { showCount } from '../../text/format.js';
import { asFolder, planDialog, usePlan } from './plan.js';

/** @import { FieldEvent } from '../../components/fields.js' */

/** Resolves to the folder. @param {{ folder: string, separator: string }} props */
export function ImportDialog({ folder, separator }) {
  const [file, setFile] = useState(/** @type {File | undefined} */ (undefined));
  /** Null until the user chooses a folder. Each file then suggests its own. */
  const [chosen, setChosen] = useState(folder === '' ? null : (utf8(folder) ?? ''));
  const keepsExisting = useState(false);
  const { value, error } = useData(({ signal }) => readFile(file, signal), [file], { isPaused: !file });
  const { rows = [], origin = null } = value ?? {};
  const typed = chosen ?? utf8(origin ?? '') ?? '';
  const to = fromText(typed) === origin ? origin : asFolder(fromText(typed), separator);
  // The folder replaces this prefix. A file of Export-KvKey does not name its folder.
  const from = rows.every(({ key }) => key.startsWith(origin ?? to)) ? (origin ?? to) : '';
  const moved = (/** @type {string} */ key) => to + key.slice(from.length);
  const order = () => {
    if (rows.length === 0) {
      const state = value ? 'There are no keys in this file.' : 'Reading the file …';
      throw error ?? new Pending(file ? state : 'Choose a file.');
    }

    return {
      action: 'Import',
      rows: rows.map(row => ({ ...row, key: btoa(moved(row.key)) })),
      keepsExisting: keepsExisting[0],
    };
  };
  /** @param {FieldEvent} event */
  const choose = event => {
    setFile(event.currentTarget.files?.[0]);
    setChosen(chosen || null);
  };
  const showMove = () =>
    ` The keys land ${to === '' ? 'outside any folder' : `in “${label(to)}”`}, which is not where they came from: ` +
    `“${label(rows[0].key)}” becomes “${label(moved(rows[0].key))}”.`;
  return planDialog(usePlan(order, [file, value, error, to, keepsExisting[0]]), {
    title: 'Import',
    fields: html`
      <label for="key-file">File from Export or Export-KvKey</label>
      <input type="file" id="key-file" accept=".jsonl,.json,.txt" required onChange=${choose} />
      ${textField('key-folder', 'Folder', [typed, setChosen])}
      ${checkBox('Keep keys that already exist', keepsExisting)}`,
    what: ({ added, changed }) =>
      `This writes ${showCount(added + changed, 'key')}, in one revision.${from === to ? '' : showMove()}`,
    lines({ surprise }) {
      const flags = (keepsExisting[0] ? ' -IfAbsent' : '') + (surprise ? ' -IncludeLeased' : '');
      return to === (origin ?? '')
        ? { powershell: `Import-KvKey ${powershellText(fromText(file?.name ?? ''))}${flags}` }
        : null;
    },
    done: ({ added, changed }) => `${showCount(added + changed, 'key')} imported.`,
    result: to,
  });
}

/**
 * The node reads the file. The values stay in Base64, because they only return there.
 * @param {File | undefined} file
 * @param {AbortSignal} signal
 */
async function readFile(file, signal) {
  const { folder, rows } = await query('/console/api/keyfile', null, signal, {
    body: file,
    patience: folderPatienceMs,
  });
  return { origin: folder === null ? null : atob(folder), rows: rows.map(row => ({ ...row, key: atob(row.key) })) };
}
