// Saves the keys in a folder as a file.

import { call } from './api.js';
import { label, labelled, utf8 } from './bytes.js';
import { Pending, proposeChange } from './change.js';
import { exportLines } from './commands.js';
import { fill, make, showCount } from './dom.js';
import { isClaim, rowOf } from './keychange.js';
import { footerLine, headerLine, keyLine } from './keyfile.js';
import { drawList, showLeftOut } from './plan.js';
import { save } from './value.js';

/** Number of keys to read at a time, with and without their values. */
const pageSize = 1_000;
const namesPageSize = 10_000;

const listedMax = 100;

/**
 * Saves the keys that the user may read in a folder, at one revision (0 means the latest). A file has no leases, so an import
 * would make an expiring key permanent.
 */
export async function exportKeys(folder, { ranges, revision }, signal) {
  const name = `${(utf8(folder) ?? '').replace(/[^\w.-]+/g, '-').replace(/^-+|-+$/g, '') || 'keys'}.jsonl`;
  const progress = make('progress', { 'aria-label': 'Progress', hidden: true, value: 0 });
  const list = make('div', { class: 'planned' });
  const ended = new AbortController();
  let at = revision;
  /** { count, leased }, or the error that prevented counting. */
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

      const leftOut = found.leased === 0 ? ''
        : ` An export leaves out ${showCount(found.leased, 'key')} with a lease: expiring keys, and those of locks and elections.`;
      if (found.count === 0) {
        throw new Error(`There are no keys to export.${leftOut}`);
      }

      return `This saves ${showCount(found.count, 'key')} ${folder === '' ? '' : `in “${label(folder)}” `}`
        + `at revision ${at} as ${name}, a text file that Import and Import-KvKey can read.${leftOut}`;
    },
    lines: () => revision > 0 ? null : exportLines(folder, name),
    async act(closed) {
      const parts = [headerLine(at, folder)];
      let [count, skipped] = [0, 0];
      Object.assign(progress, { max: found.count, value: 0, hidden: false });
      for await (const rows of read({ limit: String(pageSize), serializable: true }, closed)) {
        const permanent = rows.filter(({ lease }) => lease === '0');
        // Browsers can store blobs on disk.
        parts.push(new Blob(permanent.map(({ key, value }) => keyLine(key, value))));
        count += permanent.length;
        skipped += rows.filter(row => row.lease !== '0' && !isClaim(row)).length;
        progress.value = count;
      }

      save(new Blob([...parts, footerLine(count)]), name);
      return { count, skipped };
    },
    done: ({ count, skipped }) => `${showCount(count, 'key')} exported.${showLeftOut({ skipped })}`,
    button: 'Export',
    isDownload: true,
  }, signal).finally(() => ended.abort());

  async function survey() {
    const listed = [];
    let [count, leased] = [0, 0];
    for await (const rows of read({ limit: String(namesPageSize), keys_only: true }, ended.signal)) {
      const permanent = rows.filter(({ lease }) => lease === '0');
      listed.push(...permanent.slice(0, listedMax - listed.length));
      count += permanent.length;
      leased += rows.length - permanent.length;
    }

    const items = listed.map(({ key }) => make('div', null, make('span', { class: 'name' }, labelled(key))));
    fill(list, count > 0 && drawList(items, count));
    return { count, leased };
  }

  /** Yields the rows page by page. The first response fixes the revision for all later ones. */
  async function* read(options, stopped) {
    for (const range of ranges) {
      let start = range.key;
      while (start !== null) {
        const request = { ...range, ...options, key: start, revision: String(at) };
        const { header, kvs = [], more } = await call('/v3/kv/range', request, stopped);
        const rows = kvs.map(rowOf);
        at ||= Number(header.revision);
        yield rows;
        start = more ? btoa(`${rows.at(-1).key}\0`) : null;
      }
    }
  }
}
