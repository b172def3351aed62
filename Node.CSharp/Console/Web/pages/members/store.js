// The dialogs for the whole store: compaction and snapshot.

import { call, stream } from '../../api/calls.js';
import { changeDialog } from '../../components/change-dialog.js';
import { save } from '../../components/copy.js';
import { textField } from '../../components/fields.js';
import { html } from '../../components/html.js';
import { useState } from '../../lib/preact.hooks.js';
import { toArray } from '../../text/bytes.js';
import { kvctl } from '../../text/commands.js';
import { showBytes } from '../../text/format.js';

/** @typedef {{ status: import('../../api/types.js').ResponseOf<'/v3/maintenance/status'> }} StatusProps */

/**
 * Parts of 32 KiB in each blob of a snapshot. Browsers can store blobs on disk, but each costs a call to another
 * process.
 */
const partsPerBlob = 64;

/** @param {StatusProps} props */
export function CompactDialog({ status }) {
  const field = useState(status.header.revision);
  const revision = Number(field[0]);
  return changeDialog({
    title: 'Compact the history',
    fields: textField('revision', 'Up to revision', field, {
      type: 'number',
      min: 1,
      max: status.header.revision,
      required: true,
    }),
    what: () => `This permanently deletes history older than revision ${revision}. Current values are kept.`,
    lines: () => ({ kvctl: kvctl(`compaction ${revision}`), powershell: `Compress-KvHistory ${revision}` }),
    act: () => call('/v3/kv/compaction', { revision: field[0] }).then(() => 'History compacted.'),
    button: 'Compact',
    isDangerous: true,
  });
}

/** @param {StatusProps} props */
export function SnapshotDialog({ status }) {
  const [progress, setProgress] = useState(/** @type {number | null} */ (null));
  return changeDialog({
    title: 'Download a snapshot',
    fields: html`<progress aria-label="Download progress" hidden=${progress === null} value=${progress} />`,
    what: () =>
      'This saves all keys and their history as a file in etcd’s format. ' +
      `The database size is ${showBytes(Number(status.dbSize ?? 0))}. ` +
      'A restore of its secrets on other machines also needs the data key, which “kvctl data-key save” saves.',
    lines: () => ({ kvctl: kvctl('snapshot save snapshot.db'), powershell: 'Save-KvSnapshot snapshot.db' }),
    async act(_, closed) {
      setProgress(0);
      const snapshot = await download(setProgress, closed);
      save([snapshot], 'snapshot.db');
      return `Snapshot saved (${showBytes(snapshot.size)}).`;
    },
    button: 'Download',
    isDownload: true,
  });
}

/** @type {(report: (fraction: number) => void, signal: AbortSignal) => Promise<Blob>} */
async function download(report, signal) {
  /** @type {BlobPart[][]} */
  const [blobs, parts] = [[], []];
  const done = new AbortController();
  let [length, isChecksumNext] = [0, false];
  /** @param {{ blob?: string, remaining_bytes?: string }} message */
  const receive = ({ blob = '', remaining_bytes: left = '0' }) => {
    const part = toArray(atob(blob));
    length += part.length;
    if (parts.push(part) === partsPerBlob) {
      blobs.push(new Blob(parts.splice(0)));
      report(length / (length + Number(left)));
    }

    if (isChecksumNext) {
      done.abort();
    }

    // The checksum follows in a message of its own, and does not count as remaining.
    isChecksumNext = left === '0';
  };
  await stream('/v3/maintenance/snapshot', [{}], receive, AbortSignal.any([signal, done.signal]));
  // Closing the dialog also ends the stream, and the snapshot is then incomplete.
  signal.throwIfAborted();
  return new Blob([...blobs, ...parts]);
}
