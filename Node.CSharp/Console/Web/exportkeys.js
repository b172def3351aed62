// Saves the keys in a folder as a file.

import { call } from './api.js';
import { label, utf8 } from './bytes.js';
import { proposeChange } from './change.js';
import { exportLines } from './commands.js';
import { make, showCount } from './dom.js';
import { isClaim, rowOf } from './keychange.js';
import { footerLine, headerLine, keyLine } from './keyfile.js';
import { showLeftOut } from './plan.js';
import { save } from './value.js';

/** Number of keys to read at a time. */
const pageSize = 1_000;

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
    what: () => `This saves ${showCount(total, 'key')} ${folder === '' ? '' : `in “${label(folder)}” `}`
      + `at revision ${at} as ${name}, a text file that Import and Import-KvKey can read. `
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
        throw new Error(`There are no keys to export.${showLeftOut({ skipped })}`);
      }

      save(new Blob([...parts, footerLine(count)]), name);
      return { count, skipped };
    },
    done: ({ count, skipped }) => `${showCount(count, 'key')} exported.${showLeftOut({ skipped })}`,
    button: 'Export',
    isDownload: true,
  }, signal);
}
