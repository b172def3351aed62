// Saves the keys in a folder as a file, and writes the keys of a file.

import { call, settings } from './api.js';
import { fromText, label, utf8 } from './bytes.js';
import { Pending, proposeChange } from './change.js';
import { exportLines, powershellText } from './commands.js';
import { findKeys } from './copykeys.js';
import { make } from './dom.js';
import { isClaim, rowOf, showSkipped } from './keychange.js';
import { footerLine, headerLine, keyLine, readKeyFile } from './keyfile.js';
import { save } from './value.js';

/** Number of keys to read at a time. */
const pageSize = 1_000;

/** Size of the keys and values after which a transaction ends. */
const bytesMax = 250_000;

/**
 * Saves the keys that the user may read in a folder, at one revision (0 means the latest). A file has no leases, so an import
 * would make an expiring key permanent.
 */
export async function exportKeys(folder, { ranges, revision }, signal) {
  const answers = await Promise.all(ranges.map(range => call('/v3/kv/range', { ...range, revision: String(revision), count_only: true }, signal)));
  const total = answers.reduce((sum, { count = '0' }) => sum + Number(count), 0);
  const at = revision || Number(answers[0].header.revision);
  const name = `${(utf8(folder) ?? '').replace(/[^\w.-]+/g, '-').replace(/^-+|-+$/g, '') || 'keys'}.jsonl`;
  const progress = make('progress', { 'aria-label': 'Progress', hidden: true, max: total, value: 0 });
  return proposeChange('Export', {
    fields: progress,
    what: () => `This saves ${showCount(total)} ${folder === '' ? '' : `in “${label(folder)}” `}at revision ${at} as ${name}, a text file that Import and Import-KvKey can read. `
      + 'Expiring keys and the keys of locks are left out.',
    lines: () => revision > 0 ? null : exportLines(folder, name),
    async act(closed) {
      const parts = [headerLine(at, folder)];
      let count = 0;
      let skipped = 0;
      progress.value = 0;
      progress.hidden = false;
      for (const range of ranges) {
        let start = range.key;
        while (start !== null) {
          const { kvs = [], more } = await call('/v3/kv/range', { ...range, key: start, revision: String(at), limit: String(pageSize), serializable: true }, closed);
          const rows = kvs.map(rowOf);
          const permanent = rows.filter(({ lease }) => lease === '0');
          // Browsers can store blobs on disk.
          parts.push(new Blob(permanent.map(({ key, value }) => keyLine(key, value))));
          count += permanent.length;
          skipped += rows.filter(row => row.lease !== '0' && !isClaim(row)).length;
          progress.value += rows.length;
          start = more ? btoa(`${rows.at(-1).key}\0`) : null;
        }
      }

      if (count === 0) {
        throw new Error(`There are no keys to export.${showSkipped(skipped)}`);
      }

      save(new Blob([...parts, footerLine(count)]), name);
      return { count, skipped };
    },
    done: ({ count, skipped }) => `${showCount(count)} exported.${showSkipped(skipped)}`,
    button: 'Export',
  }, signal);
}

/** Writes the keys of a file, below a folder. Resolves to the folder; null if the user cancels. */
export async function importKeys(folder, signal) {
  const picker = make('input', { type: 'file', id: 'key-file', accept: '.jsonl,.json,.txt', required: true, onchange: load });
  const target = make('input', { id: 'key-folder', autocapitalize: 'none', spellcheck: 'false', value: utf8(folder) ?? '' });
  const keepsOld = make('input', { type: 'checkbox' });
  const progress = make('progress', { 'aria-label': 'Progress', hidden: true });
  /** { folder, rows } of the file, or the error that it has. */
  let file = null;
  /** The rows below the selected folder, and which of their keys exist: { folder, rows, keys }. */
  let known = { folder: null };
  const isDone = await proposeChange('Import', {
    fields: [
      make('label', { for: 'key-file' }, 'File from Export or Export-KvKey'), picker,
      make('label', { for: 'key-folder' }, 'Folder'), target,
      make('label', { class: 'check' }, keepsOld, 'Keep keys that already exist'), progress,
    ],
    what() {
      if (file instanceof Error) {
        throw file;
      }

      if (file === null || file.rows.length === 0) {
        throw new Pending(file ? 'There are no keys in this file.' : 'Choose a file.');
      }

      const into = fromText(target.value);
      if (known.folder !== into) {
        look(into);
        throw new Pending('Checking for existing keys …');
      }

      if (known.error) {
        throw known.error;
      }

      const rows = selected();
      return `This writes ${showCount(rows.length)}${rows.length > 0 ? `, starting with “${label(rows[0].key)}”` : ''}.`;
    },
    warning: () => keepsOld.checked || known.keys.size === 0 ? null
      : `${known.keys.size === 1 ? '1 of these keys already exists and will' : `${known.keys.size.toLocaleString('en')} of these keys already exist and will`} be overwritten.`,
    lines: () => target.value === (utf8(file.folder ?? '') ?? '')
      ? { powershell: `Import-KvKey ${powershellText(fromText(picker.files[0].name))}${keepsOld.checked ? ' -IfAbsent' : ''}` } : null,
    act: write,
    done: count => `${showCount(count)} imported.`,
    button: 'Import',
  }, signal);
  return isDone ? fromText(target.value) : null;

  async function load() {
    try {
      file = readKeyFile(new Uint8Array(await picker.files[0].arrayBuffer()));
      if (target.value === '') {
        target.value = utf8(file.folder ?? '') ?? '';
      }
    } catch (error) {
      file = error;
    }

    known = { folder: null };
    target.dispatchEvent(new Event('checked', { bubbles: true }));
  }

  function selected() {
    return known.rows.filter(({ key }) => !keepsOld.checked || !known.keys.has(key));
  }

  /** Moves the keys of the file to a folder, and finds out which of them exist there. */
  async function look(folder) {
    const looking = known = { folder: null };
    // A file of Export-KvKey does not name its folder.
    const from = file.folder ?? (file.rows.every(({ key }) => key.startsWith(folder)) ? folder : '');
    const rows = file.rows.map(({ key, value }) => ({ key: folder + key.slice(from.length), value }));
    const next = await findKeys(rows.map(({ key }) => key), signal).then(keys => ({ folder, rows, keys }), error => ({ folder, error }));
    if (known === looking) {
      known = next;
      target.dispatchEvent(new Event('checked', { bubbles: true }));
    }
  }

  /** Writes the keys in transactions, each only if none of its keys has changed since the preview. */
  async function write(closed) {
    const rows = selected();
    [progress.hidden, progress.max] = [false, rows.length];
    for (let done = 0; done < rows.length;) {
      const written = `${done.toLocaleString('en')} of ${showCount(rows.length)} were written.`;
      if (closed.aborted) {
        throw new Error(`Cancelled. ${written}`);
      }

      let end = done;
      for (let bytes = 0; end < rows.length && end - done < settings.maxTxnOps && (end === done || bytes < bytesMax); end++) {
        bytes += rows[end].key.length + rows[end].value.length;
      }

      const part = rows.slice(done, end);
      const { succeeded, header } = await call('/v3/kv/txn', {
        compare: part.map(({ key }) => ({ key: btoa(key), target: 'MOD', mod_revision: String(known.keys.get(key) ?? 0) })),
        success: part.map(({ key, value }) => ({ request_put: { key: btoa(key), value: btoa(value) } })),
      });
      if (!succeeded) {
        known = { folder: null };
        throw new Error(`Someone else has changed one of these keys. ${written} Check the rest and try again.`);
      }

      // Another attempt also accepts the keys that this one has written.
      part.forEach(({ key }) => known.keys.set(key, Number(header.revision)));
      done = end;
      progress.value = done;
    }

    return rows.length;
  }
}

function showCount(count) {
  return count === 1 ? '1 key' : `${count.toLocaleString('en')} keys`;
}
