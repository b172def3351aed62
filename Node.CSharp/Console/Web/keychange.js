// Creates, edits, restores and deletes keys.

import { call } from './api.js';
import { after, fromText, interval, label, utf8 } from './bytes.js';
import { ConflictError, guarded, proposeChange } from './change.js';
import { deleteFolderLines, deleteLines, hex, putLines } from './commands.js';
import { showChanges } from './diff.js';
import { fill, make, showBytes } from './dom.js';
import { valueField } from './valuefield.js';

/**
 * Writes a key. If key is null, creates a new one; otherwise row is its current version, or null if it does not exist.
 * Resolves to the key; null if the user cancels.
 */
export async function editKey(key, row, signal, prefix = '') {
  const name = make('input', { id: 'edit-key', required: true, autocapitalize: 'none', spellcheck: 'false', value: utf8(prefix) ?? '' });
  const value = valueField(row?.value ?? '', () => key === null ? name.value : utf8(key) ?? '');
  const changes = make('div');
  const lease = make('input', {
    id: 'edit-lease', autocapitalize: 'none', spellcheck: 'false', value: row && row.lease !== '0' ? hex(row.lease) : '',
  });
  const target = () => key ?? fromText(name.value);
  const leaseId = () => {
    if (!/^[0-9a-f]{0,16}$/i.test(lease.value.trim())) {
      throw new Error('Enter the lease ID as a hexadecimal number, as on the Leases page.');
    }

    return BigInt(`0x${lease.value.trim() || '0'}`).toString();
  };
  /** The version that the text replaces. */
  let replaced = row;
  const isDone = await proposeChange(key === null ? 'Add a key' : `Edit ${label(key)}`, {
    fields: [
      key === null && [make('label', { for: 'edit-key' }, 'Key'), name],
      value.elements,
      changes,
      make('label', { for: 'edit-lease' }, 'Lease'),
      lease,
      make('p', { class: 'hint muted' }, 'The key is deleted when this lease ends. Leave empty for none.'),
    ],
    what() {
      const bytes = value.bytes();
      fill(changes, replaced && [make('h3', null, 'Changes'), showChanges(replaced.value, bytes)]);
      if (target() === '') {
        throw new Error('Enter a key.');
      }

      return `This writes ${showBytes(bytes.length)} to “${label(target())}”, ${replaced
        ? `unless it has changed since revision ${replaced.modRevision}.`
        : 'if there is no such key yet.'}`;
    },
    warning: value.problem,
    lines: () => putLines(target(), value.bytes(), leaseId(), replaced?.modRevision ?? 0),
    async act() {
      // The user may have saved before the text was checked.
      if (await value.check().catch(() => false)) {
        throw new Error('Nothing was saved, because the text has an error.');
      }

      try {
        await put(target(), value.bytes(), leaseId(), replaced?.modRevision ?? 0);
      } catch (error) {
        if (!(error instanceof ConflictError)) {
          throw error;
        }

        replaced = await readKey(target(), 0);
        // By the next frame, the dialog shows the new differences.
        requestAnimationFrame(() => changes.scrollIntoView({ block: 'nearest' }));
        throw new Error(replaced
          ? `Someone else has saved revision ${replaced.modRevision} of this key. Nothing was overwritten, and your text is kept. `
            + 'Compare both under “Changes”. Saving again replaces their value.'
          : 'Someone else has deleted this key. Your text is kept. Saving again creates the key.');
      }
    },
    done: 'Key saved.',
    button: 'Save',
    isWide: true,
  }, signal);
  return isDone ? target() : null;
}

/** Restores a past value. */
export async function restoreKey(key, old, signal) {
  const now = await readKey(key, 0, signal);
  const modRevision = now?.modRevision ?? 0;
  const lease = now?.lease ?? '0';
  return proposeChange('Restore a value', {
    what: () => `This writes the value of revision ${old.modRevision} (${showBytes(old.value.length)}) to “${label(key)}” again`
      + `${now ? `, and replaces the value of revision ${modRevision}` : ', which does not exist now'}.`,
    warning: () => old.lease !== '0' && lease === '0' ? 'This value had a lease, but the restored key will never expire.' : null,
    lines: () => putLines(key, old.value, lease, modRevision),
    act: () => put(key, old.value, lease, modRevision),
    done: 'Value restored.',
    button: 'Restore',
  }, signal);
}

export function deleteKey(key, row, signal) {
  return proposeChange('Delete a key', {
    what: () => `This deletes “${label(key)}”, unless it has changed since revision ${row.modRevision}.`,
    lines: () => deleteLines(key, row.modRevision),
    act: () => guarded(key, row.modRevision, { request_delete_range: { key: btoa(key) } }),
    done: 'Key deleted. It stays in the history until the next compaction.',
    button: 'Delete',
    isDangerous: true,
  }, signal);
}

/** Deletes all keys with a prefix. */
export async function deleteFolder(prefix, signal) {
  const { count = '0', header } = await call('/v3/kv/range', { ...interval(prefix), count_only: true }, signal);
  return proposeChange('Delete many keys', {
    what: () => `This deletes all ${Number(count).toLocaleString('en')} keys that begin with “${label(prefix)}”, in one transaction. `
      + `Nothing is deleted if one of them has changed since revision ${header.revision}.`,
    lines: () => deleteFolderLines(prefix),
    async act() {
      const { succeeded, responses } = await call('/v3/kv/txn', {
        // The comparison must be true for every key in the range.
        compare: [{ key: btoa(prefix), range_end: btoa(after(prefix)), target: 'MOD', result: 'LESS', mod_revision: String(Number(header.revision) + 1) }],
        success: [{ request_delete_range: interval(prefix) }],
      });
      if (!succeeded) {
        throw new Error('One of the keys was changed by someone else, so nothing was deleted.');
      }

      return Number(responses[0].response_delete_range.deleted ?? 0);
    },
    done: deleted => `${deleted.toLocaleString('en')} keys deleted.`,
    button: 'Delete',
    isDangerous: true,
  }, signal);
}

/** Reads a key at a revision (0 means the latest): { value, modRevision, createRevision, version, lease }, or null. */
export async function readKey(key, revision, signal) {
  const { kvs } = await call('/v3/kv/range', { key: btoa(key), revision: String(revision), serializable: true }, signal);
  return kvs ? rowOf(kvs[0]) : null;
}

/**
 * Converts a row of the API: numbers to Number, and the value to bytes. Lease IDs remain strings, because they exceed
 * the precision of numbers.
 */
export function rowOf(kv) {
  return {
    key: atob(kv.key),
    value: atob(kv.value ?? ''),
    modRevision: Number(kv.mod_revision),
    createRevision: Number(kv.create_revision ?? 0),
    version: Number(kv.version ?? 0),
    lease: kv.lease ?? '0',
  };
}

/** Whether a row is the claim of a client on a lock or election, like LockEntry.IsClaim in the clients. */
export function isClaim({ key, value, lease, createRevision, modRevision }) {
  const id = key.slice(key.lastIndexOf('/') + 1);
  return lease !== '0' && key.includes('/') && (value.startsWith('kv-lock; ') || id.replace(/^0+/, '') === hex(lease) || id === lease
    || (modRevision > createRevision && /^[0-9a-f]{15,16}$/i.test(id)));
}

/** Returns the sentence that counts the keys with a lease that are left out; empty for none. */
export function showSkipped(count) {
  return count === 0 ? '' : ` ${count === 1 ? '1 expiring key is' : `${count.toLocaleString('en')} expiring keys are`} skipped.`;
}

function put(key, value, lease, modRevision) {
  return guarded(key, modRevision, { request_put: { key: btoa(key), value: btoa(value), lease } });
}
