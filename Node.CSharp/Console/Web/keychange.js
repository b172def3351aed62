// Creates, edits, restores and deletes keys.

import { call } from './api.js';
import { makeWriter } from './apply.js';
import { fromText, label, utf8 } from './bytes.js';
import { ConflictError, Pending, explain, proposeChange } from './change.js';
import { deleteFolderLines, deleteLines, hex, putLines, putSecretLines, restoreSecretLines } from './commands.js';
import { showChanges } from './diff.js';
import { fill, make, showBytes, showCount } from './dom.js';
import { proposePlan } from './plan.js';
import { isSecret, showSize } from './value.js';
import { valueField } from './valuefield.js';

/**
 * Writes a key. If key is null, creates a new one; otherwise row is its current version, or null if it does not exist.
 * Resolves to the key; null if the user cancels.
 */
export async function editKey(key, row, signal, prefix = '') {
  const name = make('input', { id: 'edit-key', required: true, autocapitalize: 'none', spellcheck: 'false', value: utf8(prefix) ?? '' });
  const wasSecret = row !== null && isSecret(row.value);
  const secret = make('input', { type: 'checkbox', checked: wasSecret, disabled: wasSecret });
  const value = valueField(
    wasSecret ? '' : row?.value ?? '', () => key === null ? name.value : utf8(key) ?? '', () => secret.checked);
  const changes = make('div');
  const lease = make('input', {
    id: 'edit-lease', autocapitalize: 'none', spellcheck: 'false', value: showLease(row),
  });
  const target = () => key ?? fromText(name.value);
  const leaseId = () => {
    if (!/^[0-9a-f]{0,16}$/i.test(lease.value.trim())) {
      throw new Error('Enter the lease ID as a hexadecimal number, as on the Leases page.');
    }

    return BigInt(`0x${lease.value.trim() || '0'}`).toString();
  };
  const write = makeWriter();
  /** The version that the text replaces, and the key for which that was read. */
  let [replaced, replacedKey] = [row, key];
  const isDone = await proposeChange(key === null ? 'Add a key' : `${wasSecret ? 'Rotate' : 'Edit'} ${label(key)}`, {
    fields: [
      key === null && [make('label', { for: 'edit-key' }, 'Key'), name],
      value.elements,
      make('label', { class: 'check' }, secret, 'Store as a secret'),
      changes,
      make('label', { for: 'edit-lease' }, 'Lease'),
      lease,
      make('p', { class: 'hint muted' }, 'The key is deleted when this lease ends. Leave empty for none.'),
    ],
    what() {
      const bytes = value.bytes();
      if (replacedKey !== target()) {
        [replaced, replacedKey] = [null, target()];
      }

      fill(changes, replaced && !secret.checked && [make('h3', null, 'Changes'), showChanges(replaced.value, bytes)]);
      if (target() === '') {
        throw new Error('Enter a key.');
      }

      if (secret.checked && bytes === '') {
        throw new Pending('Enter the secret.');
      }

      const content = `${secret.checked ? 'a secret of ' : ''}${showBytes(bytes.length)}`;
      const hidesLate = secret.checked && replaced && !isSecret(replaced.value);
      return `This writes ${content} to “${label(target())}”, ${replaced
        ? `unless it has changed since revision ${replaced.modRevision}.`
        : 'if there is no such key yet.'}${hidesLate ? ' Its earlier values stay readable in the history.' : ''}`;
    },
    warning: value.problem,
    lines(comment) {
      const modRevision = replaced?.modRevision ?? 0;
      const form = { isText: value.isText(), isLine: value.isText() && !/[\r\n]/.test(value.bytes()) };
      return secret.checked
        ? putSecretLines(target(), form, leaseId(), modRevision, comment)
        : putLines(target(), value.bytes(), leaseId(), modRevision, comment);
    },
    async act(closed, comment) {
      const order = writing(target(), value.bytes(), leaseId(), replaced?.modRevision ?? 0);
      if (secret.checked) {
        order.secretType = value.isText() ? 'text' : 'bytes';
      }

      const written = target();
      // The user may have saved before the text was checked.
      if (await value.check().catch(() => false)) {
        throw new Error('Nothing was saved, because the text has an error.');
      }

      try {
        await write(order, comment);
      } catch (error) {
        // The node checks the lease first, and a lease that has ended has deleted its keys.
        const lacksLease = error.reason === 'etcdserver: requested lease not found';
        throw error instanceof ConflictError || lacksLease ? await explainConflict(written, lacksLease) : error;
      }
    },
    hasComment: true,
    done: 'Key saved.',
    button: 'Save',
    isWide: true,
  }, signal);
  return isDone ? target() : null;

  /** Shows the other version. Only the button of the conflict replaces it. */
  async function explainConflict(written, lacksLease) {
    // A member that is behind would return the version that the user has already seen.
    const { kvs } = await call('/v3/kv/range', { key: btoa(written) }).catch(error => {
      throw new Error(`Someone else has changed this key, so nothing was saved: ${explain(error)}`);
    });
    const theirs = kvs ? rowOf(kvs[0]) : null;
    if (lacksLease && theirs?.modRevision === replaced?.modRevision) {
      return new Error(`The lease ${lease.value.trim()} does not exist. Enter another lease, or none.`);
    }

    const note = lacksLease && theirs === null ? dropLease() : adoptLease(theirs);
    [replaced, replacedKey] = [theirs, written];
    // By the next frame, the dialog shows the new differences.
    requestAnimationFrame(() => changes.scrollIntoView({ block: 'nearest' }));
    const options = { writes: true, applies: () => replacedKey === written };
    if (theirs === null) {
      const message = 'Someone else has deleted this key. Your text is kept.';
      return new ConflictError(message + note, { ...options, button: 'Create the key again' });
    }

    const message = `Someone else has saved revision ${theirs.modRevision} of this key. `
      + `Nothing was overwritten, and your text is kept.${secret.checked ? '' : ' Compare both under “Changes”.'}`;
    return new ConflictError(message + note, { ...options, button: 'Overwrite their version' });
  }

  function dropLease() {
    lease.value = '';
    return ' The lease has ended. Without another lease, the new key never expires.';
  }

  /** Keeps an old lease from returning with the text. Returns a sentence if the lease has changed. */
  function adoptLease(theirs) {
    if (key === null && theirs?.lease !== '0') {
      return theirs ? ` It has the lease ${showLease(theirs)}.` : '';
    }

    if (theirs === null || showLease(theirs) === showLease(replaced)) {
      return '';
    }

    if (lease.value.trim() === showLease(replaced)) {
      lease.value = showLease(theirs);
    }

    return theirs.lease === '0' ? ' Its lease was removed.' : ` Its lease is now ${showLease(theirs)}.`;
  }
}

/** Restores a past value. */
export async function restoreKey(key, old, signal) {
  const now = await readKey(key, 0, signal);
  const modRevision = now?.modRevision ?? 0;
  const lease = now?.lease ?? '0';
  const write = makeWriter();
  return proposeChange('Restore a value', {
    what() {
      if (now && isSecret(now.value) && !isSecret(old.value)) {
        throw new Error('This key is a secret now, and cannot get a plain value. Delete the key first.');
      }

      return `This writes the value of revision ${old.modRevision} (${showSize(old.value)}) to “${label(key)}” again`
        + `${now ? `, and replaces the value of revision ${modRevision}` : ', which does not exist now'}.`;
    },
    results: now && [make('h3', null, 'From now to afterwards'), showChanges(now.value, old.value)],
    warning: () => old.lease !== '0' && lease === '0' ? 'This value had a lease, but the restored key will never expire.' : null,
    lines: comment => isSecret(old.value)
      ? restoreSecretLines(key, old.modRevision)
      : putLines(key, old.value, lease, modRevision, comment),
    act: (closed, comment) => write({ ...writing(key, old.value, lease, modRevision), isEarlierValue: true }, comment),
    hasComment: true,
    done: 'Value restored.',
    button: 'Restore',
  }, signal);
}

export function deleteKey(key, row, signal) {
  const write = makeWriter();
  return proposeChange('Delete a key', {
    what: () => `This deletes “${label(key)}”, unless it has changed since revision ${row.modRevision}.`,
    lines: comment => deleteLines(key, row.modRevision, comment),
    act: (closed, comment) =>
      write({ action: 'Write', key: btoa(key), modRevision: row.modRevision }, comment),
    hasComment: true,
    done: 'Key deleted. It stays in the history until the next compaction.',
    button: 'Delete',
    isDangerous: true,
  }, signal);
}

/** Deletes the keys with a prefix, except for Kv's own. */
export function deleteFolder(prefix, signal) {
  return proposePlan('Delete many keys', {
    order: () => ({ action: 'Delete', key: btoa(prefix) }),
    what: previewed => `This deletes ${showDeleted(previewed)} with “${label(prefix)}”, in one revision.`,
    lines: (previewed, comment) => deleteFolderLines(prefix, comment),
    done: ({ deleted }) => `${showCount(deleted, 'key')} deleted.`,
    button: 'Delete',
    isDangerous: true,
  }, signal);
}

/** Says "all" and "only" only if the folder has none of Kv's own keys, which stay. */
function showDeleted({ deleted, ownKeys }) {
  if (deleted === 1) {
    return ownKeys > 0 ? '1 key that begins' : 'the only key that begins';
  }

  return `${ownKeys > 0 ? '' : 'all '}${showCount(deleted, 'key')} that begin`;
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

function showLease(row) {
  return row && row.lease !== '0' ? hex(row.lease) : '';
}

function writing(key, value, lease, modRevision) {
  return { action: 'Write', key: btoa(key), value: btoa(value), lease, modRevision };
}
