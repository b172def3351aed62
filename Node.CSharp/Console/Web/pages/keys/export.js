// Saves the keys in a folder as a file. The node writes its lines.

import { query } from '../../api/calls.js';
import { Pending } from '../../api/errors.js';
import { useData } from '../../api/use-data.js';
import { changeDialog } from '../../components/change-dialog.js';
import { save } from '../../components/copy.js';
import { listedName } from '../../components/differences.js';
import { selectField } from '../../components/fields.js';
import { html } from '../../components/html.js';
import { badge } from '../../components/labels.js';
import { useState } from '../../lib/preact.hooks.js';
import { label, utf8 } from '../../text/bytes.js';
import { exportLines } from '../../text/commands.js';
import { showCount } from '../../text/format.js';
import { Picker } from './picker.js';
import { showLeftOut } from './plan.js';

/** @import { ExportPage, KeyRange } from '../../api/types.js' */

/**
 * The ranges are those of the folder that the user may read. Revision 0 means the latest.
 * @typedef {{ folder: string, ranges: KeyRange[], revision: number }} Source
 */

const listedMax = 100;

const choices = Object.entries({ '': 'Choose …', Exclude: 'Leave them out', Include: 'Include them, unencrypted' });

/** @param {Source} source */
export function ExportDialog(source) {
  const { folder } = source;
  const name = `${(utf8(folder) ?? '').replace(/[^\w.-]+/g, '-').replace(/^-+|-+$/g, '') || 'keys'}.jsonl`;
  const secrets = useState('');
  const [progress, setProgress] = useState(/** @type {number | null} */ (null));
  const { value: found, error } = useData(({ signal }) => survey(source, signal), []);
  const { count = 0, secretCount = 0, revision = 0 } = found ?? {};
  const includesSecrets = secrets[0] === 'Include';
  const saved = count - (includesSecrets ? 0 : secretCount);
  const showItem = (/** @type {ExportPage['keys'][0]} */ { key, isSecret }) => [
    listedName(key),
    isSecret && badge('secret'),
  ];
  return changeDialog({
    title: 'Export',
    fields: html`
      ${secretCount > 0 && selectField('export-secrets', 'Secrets', secrets, choices)}
      <progress aria-label="Progress" hidden=${progress === null} max=${saved} value=${progress} />`,
    results: count > 0 && html`<${Picker} items=${found?.listed} count=${count} showItem=${showItem} />`,
    what() {
      if (!found) {
        throw error ?? new Pending('Checking the keys …');
      }

      const counted = showCount(secretCount, 'secret');
      if (secretCount > 0 && secrets[0] === '') {
        throw new Error(`These keys include ${counted}. Choose whether to include secrets or to leave them out.`);
      }

      const note = includesSecrets
        ? ` Anyone who can open the file can read its ${counted}.`
        : ` It leaves out ${counted}.`;
      const leftOut = showLeftOut(found) + (secretCount > 0 ? note : '');
      if (saved === 0) {
        throw new Error(`There are no keys to export.${leftOut}`);
      }

      const keys = `${showCount(saved, 'key')}${folder && ` in “${label(folder)}”`} at revision ${revision}`;
      return `This saves ${keys} as ${name}, a text file that Import and Import-KvKey can read.${leftOut}`;
    },
    lines: () => (source.revision > 0 ? null : exportLines(folder, name, secrets[0])),
    async act(_, closed) {
      const parts = [];
      let last = null;
      setProgress(0);
      for await (const { text } of readPages({ ...source, revision }, { keysOnly: false, includesSecrets }, closed)) {
        // Browsers can store blobs on disk.
        parts.push(new Blob(text ? [last ? '' : text.header, text.lines] : []));
        last = text;
        setProgress(text?.saved ?? 0);
      }

      save([...parts, last?.footer ?? ''], name);
      return `${showCount(last?.saved ?? 0, 'key')} exported.`;
    },
    isDownload: true,
  });
}

/**
 * @param {Source} source
 * @param {AbortSignal} signal
 */
async function survey(source, signal) {
  const found = {
    listed: /** @type {ExportPage['keys']} */ ([]),
    count: 0,
    secretCount: 0,
    ownKeys: 0,
    revision: source.revision,
  };
  for await (const { keys, leftOut, revision } of readPages(
    source,
    { keysOnly: true, includesSecrets: false },
    signal,
  )) {
    found.listed.push(...keys.slice(0, listedMax - found.listed.length));
    found.count += keys.length;
    found.secretCount += keys.filter(({ isSecret }) => isSecret).length;
    found.ownKeys += leftOut;
    found.revision ||= revision;
  }

  return found;
}

/**
 * The first response fixes the revision for all later ones.
 * @param {Source} source
 * @param {{ keysOnly: boolean, includesSecrets: boolean }} options
 * @param {AbortSignal} signal
 */
async function* readPages({ folder, ranges, revision }, options, signal) {
  const position = { revision, saved: 0 };
  for (const range of ranges) {
    for (let /** @type {string | null} */ key = range.key; key;) {
      /** @type {ExportPage} */
      const page = await query(
        '/console/api/export',
        { key, rangeEnd: range.range_end, folder: btoa(folder), ...position, ...options },
        signal,
      );
      position.revision ||= page.revision;
      position.saved = page.text?.saved ?? 0;
      yield page;
      key = page.next;
    }
  }
}
