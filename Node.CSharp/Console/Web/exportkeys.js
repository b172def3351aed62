// Saves the keys in a folder as a file.

import { call } from './api.js';
import { label, labelled, utf8 } from './bytes.js';
import { Pending, proposeChange } from './change.js';
import { exportLines } from './commands.js';
import { fill, make, showCount } from './dom.js';
import { footerLine, headerLine, keyLine } from './keyfile.js';
import { drawList, showLeftOut } from './plan.js';
import { save } from './value.js';

const listedMax = 100;

/** Saves the keys that the user may read in a folder, at one revision (0 means the latest). */
export async function exportKeys(folder, { ranges, revision }, signal) {
  const name = `${(utf8(folder) ?? '').replace(/[^\w.-]+/g, '-').replace(/^-+|-+$/g, '') || 'keys'}.jsonl`;
  const progress = make('progress', { 'aria-label': 'Progress', hidden: true, value: 0 });
  const list = make('div', { class: 'planned' });
  const ended = new AbortController();
  let at = revision;
  /** { count, ownKeys }, or the error that prevented counting. */
  let found = null;
  survey().catch(error => error).then(result => {
    found = result;
    list.dispatchEvent(new Event('checked', { bubbles: true }));
  });
  return proposeChange('Export', {
    fields: progress,
    results: list,
    what() {
      if (found === null || found instanceof Error) {
        throw found ?? new Pending('Checking the keys …');
      }

      const leftOut = showLeftOut(found);
      if (found.count === 0) {
        throw new Error(`There are no keys to export.${leftOut}`);
      }

      return `This saves ${showCount(found.count, 'key')} ${folder === '' ? '' : `in “${label(folder)}” `}`
        + `at revision ${at} as ${name}, a text file that Import and Import-KvKey can read.${leftOut}`;
    },
    lines: () => revision > 0 ? null : exportLines(folder, name),
    async act(closed) {
      const parts = [headerLine(at, folder)];
      let count = 0;
      Object.assign(progress, { max: found.count, value: 0, hidden: false });
      for await (const { keys } of read(false, closed)) {
        // Browsers can store blobs on disk.
        parts.push(new Blob(keys.map(({ key, value }) => keyLine(atob(key), atob(value)))));
        count += keys.length;
        progress.value = count;
      }

      save(new Blob([...parts, footerLine(count)]), name);
      return count;
    },
    done: count => `${showCount(count, 'key')} exported.`,
    button: 'Export',
    isDownload: true,
  }, signal).finally(() => ended.abort());

  async function survey() {
    const listed = [];
    let [count, ownKeys] = [0, 0];
    for await (const { keys, leftOut } of read(true, ended.signal)) {
      listed.push(...keys.slice(0, listedMax - listed.length).map(({ key }) => atob(key)));
      count += keys.length;
      ownKeys += leftOut;
    }

    const items = listed.map(key => make('div', null, make('span', { class: 'name' }, labelled(key))));
    fill(list, count > 0 && drawList(items, count));
    return { count, ownKeys };
  }

  /** Yields the pages of the export. The first response fixes the revision for all later ones. */
  async function* read(keysOnly, stopped) {
    for (const range of ranges) {
      let key = range.key;
      while (key) {
        const order = { key, rangeEnd: range.range_end, revision: at, keysOnly };
        const page = await call('/console/api/export', order, stopped);
        at ||= page.revision;
        yield page;
        key = page.next;
      }
    }
  }
}
