// Saves the keys in a folder as a file. The node writes its lines.

import { call } from './api.js';
import { label, labelled, utf8 } from './bytes.js';
import { Pending, proposeChange } from './change.js';
import { exportLines } from './commands.js';
import { fill, make, showCount } from './dom.js';
import { drawList, showLeftOut } from './plan.js';
import { save } from './value.js';

const listedMax = 100;

/** Saves the keys that the user may read in a folder, at one revision (0 means the latest). */
export async function exportKeys(folder, { ranges, revision }, signal) {
  const name = `${(utf8(folder) ?? '').replace(/[^\w.-]+/g, '-').replace(/^-+|-+$/g, '') || 'keys'}.jsonl`;
  const progress = make('progress', { 'aria-label': 'Progress', hidden: true, value: 0 });
  const list = make('div');
  const secrets = make('select', { id: 'export-secrets' },
    make('option', { value: '' }, 'Choose …'),
    make('option', { value: 'Exclude' }, 'Leave them out'),
    make('option', { value: 'Include' }, 'Include them, unencrypted'));
  const question = make('div', { hidden: true }, make('label', { for: 'export-secrets' }, 'Secrets'), secrets);
  const ended = new AbortController();
  let at = revision;
  /** { count, secretCount, ownKeys }, or the error that prevented counting. */
  let found = null;
  survey().catch(error => error).then(result => {
    found = result;
    list.dispatchEvent(new Event('checked', { bubbles: true }));
  });
  return proposeChange('Export', {
    fields: [question, progress],
    results: list,
    what() {
      if (found === null || found instanceof Error) {
        throw found ?? new Pending('Checking the keys …');
      }

      if (found.secretCount > 0 && secrets.value === '') {
        throw new Error(`These keys include ${showCount(found.secretCount, 'secret')}. `
          + 'Choose whether to include secrets or to leave them out.');
      }

      const leftOut = showLeftOut(found) + showSecrets();
      if (countSaved() === 0) {
        throw new Error(`There are no keys to export.${leftOut}`);
      }

      return `This saves ${showCount(countSaved(), 'key')} ${folder === '' ? '' : `in “${label(folder)}” `}`
        + `at revision ${at} as ${name}, a text file that Import and Import-KvKey can read.${leftOut}`;
    },
    lines: () => revision > 0 ? null : exportLines(folder, name, secrets.value),
    async act(closed) {
      const parts = [];
      let last = null;
      Object.assign(progress, { max: countSaved(), value: 0, hidden: false });
      for await (const { text } of read(false, closed)) {
        // Browsers can store blobs on disk.
        parts.push(new Blob([last ? '' : text.header, text.lines]));
        last = text;
        progress.value = text.saved;
      }

      save(new Blob([...parts, last.footer]), name);
      return last.saved;
    },
    done: count => `${showCount(count, 'key')} exported.`,
    button: 'Export',
    isDownload: true,
  }, signal).finally(() => ended.abort());

  function countSaved() {
    return found.count - (secrets.value === 'Include' ? 0 : found.secretCount);
  }

  function showSecrets() {
    if (found.secretCount === 0) {
      return '';
    }

    const counted = showCount(found.secretCount, 'secret');
    return secrets.value === 'Include'
      ? ` Anyone who can open the file can read its ${counted}.`
      : ` It leaves out ${counted}.`;
  }

  async function survey() {
    const listed = [];
    let [count, secretCount, ownKeys] = [0, 0, 0];
    for await (const { keys, leftOut } of read(true, ended.signal)) {
      listed.push(...keys.slice(0, listedMax - listed.length));
      count += keys.length;
      secretCount += keys.filter(({ isSecret }) => isSecret).length;
      ownKeys += leftOut;
    }

    const items = listed.map(({ key, isSecret }) => make('div', null,
      make('span', { class: 'name' }, labelled(atob(key))), isSecret && make('span', { class: 'badge' }, 'secret')));
    fill(list, count > 0 && drawList(items, count));
    question.hidden = secretCount === 0;
    return { count, secretCount, ownKeys };
  }

  /** Yields the pages of the export. The first response fixes the revision for all later ones. */
  async function* read(keysOnly, stopped) {
    const options = { keysOnly, folder: btoa(folder), includesSecrets: !keysOnly && secrets.value === 'Include' };
    let saved = 0;
    for (const range of ranges) {
      let key = range.key;
      while (key) {
        const order = { key, rangeEnd: range.range_end, revision: at, saved, ...options };
        const page = await call('/console/api/export', order, stopped);
        at ||= page.revision;
        saved = page.text?.saved ?? 0;
        yield page;
        key = page.next;
      }
    }
  }
}
