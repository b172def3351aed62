// Undoes the changes in a folder since a past revision, in one transaction.

import { call, settings } from './api.js';
import { after, interval, label } from './bytes.js';
import { proposeChange } from './change.js';
import { restoreFolderLines } from './commands.js';
import { inTransactions, keysPerTransaction, unchanged } from './copykeys.js';
import { showBoth, showDifferences } from './differences.js';
import { make } from './dom.js';

/** Resolves to whether the folder was restored. */
export async function restoreFolder(folder, revision, signal) {
  const range = interval(folder);
  const { header } = await call('/v3/kv/range', { ...range, count_only: true }, signal);
  const now = Number(header.revision);
  const changes = await readChanges();
  const puts = await readValues(changes.filter(({ before }) => before).map(({ key }) => key));
  const deletes = changes.filter(({ before }) => !before).map(({ key }) => ({ request_delete_range: { key } }));
  const [list, both] = [make('div'), make('div')];
  showDifferences(list, folder, revision, now, key => showBoth(both, key, revision, now, signal), signal);
  return proposeChange(`Restore ${label(folder)}`, {
    fields: [make('h3', null, `Changes since revision ${revision}`), list, both],
    what() {
      if (changes.length === 0) {
        throw new Error('There is nothing to restore.');
      }

      if (changes.length > keysPerTransaction()) {
        throw new Error(`There are more changes than one transaction can write (--max-txn-ops=${settings.maxTxnOps}). Restore-KvKey uses several.`);
      }

      return `This restores ${puts.length.toLocaleString('en')} and deletes ${deletes.length.toLocaleString('en')} keys in “${label(folder)}”, in one transaction. `
        + `Nothing changes if one of its keys has changed since revision ${now}.`;
    },
    lines: () => restoreFolderLines(folder, revision),
    async act() {
      const { succeeded } = await call('/v3/kv/txn', { compare: [unchanged(range, now)], success: inTransactions([...puts, ...deletes]) });
      if (!succeeded) {
        throw new Error('Someone else has changed one of these keys. Nothing was written. Close this window, and check the new state.');
      }
    },
    done: 'Folder restored.',
    button: 'Restore',
    isWide: true,
  }, signal);

  /**
   * Returns the changes to undo. Keys with a lease belong to running programs: they stay deleted if their lease has ended,
   * and newer ones stay.
   */
  async function readChanges() {
    const found = new Map();
    let next = 0;
    let nextChange = 0;
    do {
      const answer = await call('/console/api/changes', { key: btoa(folder), rangeEnd: btoa(after(folder)), from: revision, to: now, next, nextChange }, signal);
      answer.changes.forEach(change => found.set(change.key, change));
      ({ next, nextChange } = answer);
    } while (next && found.size <= keysPerTransaction());
    const all = [...found.values()];
    const { leases = [] } = all.some(({ before }) => before?.lease) ? await call('/v3/lease/leases', {}, signal) : {};
    const living = new Set(leases.map(({ ID }) => ID));
    return all.filter(({ before, after: latest }) => before ? !before.lease || living.has(before.lease) : !latest.lease);
  }

  /** Reads the past values, as operations that write them again. */
  async function readValues(keys) {
    const read = [];
    for (let at = 0; at < Math.min(keys.length, keysPerTransaction()); at += settings.maxTxnOps) {
      const { responses } = await call('/v3/kv/txn', {
        success: keys.slice(at, at + settings.maxTxnOps).map(key => ({ request_range: { key, revision: String(revision) } })),
      }, signal);
      read.push(...responses.map(({ response_range: { kvs: [{ key, value = '', lease = '0' }] } }) => ({ request_put: { key, value, lease } })));
    }

    return read;
  }
}
