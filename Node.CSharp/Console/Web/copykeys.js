// Copies and renames a key or a folder in one transaction.

import { call, settings } from './api.js';
import { after, fromText, interval, label, utf8 } from './bytes.js';
import { Pending, proposeChange } from './change.js';
import { copyLines } from './commands.js';
import { make } from './dom.js';
import { isClaim, rowOf, showSkipped } from './keychange.js';

/** Number of keys listed in a warning. */
const namedMax = 3;

/** Delay after the last typed character before looking for existing keys. */
const typingMs = 200;

/**
 * Copies or renames the key "from", or all keys in the folder "from". A past revision can only be copied. Resolves to the new
 * name; null if the user cancels.
 */
export async function copyKeys(from, { isFolder = false, isMove = false, revision = 0 }, signal) {
  const range = isFolder ? interval(from) : { key: btoa(from) };
  const keysMax = keysPerTransaction();
  const name = make('input', { id: 'new-name', required: true, autocapitalize: 'none', spellcheck: 'false', value: utf8(from) ?? '' });
  const alternative = `${isMove ? 'Rename-KvKey renames' : 'Copy-KvKey copies'} them one by one.`;
  let source = await read();
  /** What is known about the keys at the destination, at a revision. */
  let found = { target: null };
  const isDone = await proposeChange(`${isMove ? 'Rename' : 'Copy'} ${label(from)}`, {
    fields: [make('label', { for: 'new-name' }, isMove ? 'New name' : 'Copy to'), name],
    what() {
      const target = fromText(name.value);
      if (source.count > keysMax) {
        throw new Error(`The folder has ${source.count.toLocaleString('en')} keys, but one transaction can write at most ${keysMax.toLocaleString('en')} `
          + `(--max-txn-ops=${settings.maxTxnOps}). ${alternative}`);
      }

      const skipped = showSkipped(source.skipped) + (source.claims.length > 0 ? ' The keys of locks and elections are left out.' : '');
      if (source.rows.length === 0) {
        throw new Error(`There are no keys to copy.${skipped}`);
      }

      if (target === '' || (target === from && revision === 0)) {
        throw new Pending('Enter another name.');
      }

      if (isMove && isFolder && nameAll(target).some(key => key.startsWith(from))) {
        throw new Error('A folder cannot be moved into itself.');
      }

      if (found.target !== target) {
        find(target);
        throw new Pending('Checking the new name …');
      }

      if (found.error) {
        throw found.error;
      }

      return `This ${isMove ? 'renames' : 'copies'} ${isFolder ? `all ${source.rows.length.toLocaleString('en')} keys in ` : ''}“${label(from)}”`
        + `${revision > 0 ? ` at revision ${revision}` : ''} to “${label(target)}”, in one transaction.${skipped} `
        + (isMove ? `Nothing changes if one of them has changed since revision ${source.revision}.` : '');
    },
    warning: () => found.existing.length === 0 ? null
      : `${found.existing.length === 1 ? 'This key already exists and will' : `${found.existing.length.toLocaleString('en')} keys already exist and will`} be overwritten: `
        + `${found.existing.slice(0, namedMax).map(label).join(', ')}${found.existing.length > namedMax ? ' …' : ''}`,
    lines: () => revision > 0 ? null : copyLines(from, fromText(name.value), source.rows, { isFolder, isMove, mayReplace: found.existing.length > 0 }),
    async act() {
      const { succeeded } = await write().catch(error => {
        throw /too large|larger than/.test(error.message) ? new Error(`The keys are too large for one transaction (--max-request-bytes). ${alternative}`) : error;
      });
      if (!succeeded) {
        [source, found] = [await read(), { target: null }];
        throw new Error('Someone else has changed one of these keys. Nothing was written. Check the new state and try again.');
      }
    },
    done: () => isMove ? 'Renamed.' : 'Copied.',
    button: isMove ? 'Rename' : 'Copy',
  }, signal);
  return isDone ? fromText(name.value) : null;

  async function read() {
    const { kvs = [], count = '0', header } = await call('/v3/kv/range', { ...range, revision: String(revision), limit: String(keysMax) }, signal);
    const all = kvs.map(rowOf);
    const data = all.filter(row => !isClaim(row));
    // The lease of a past value may have ended.
    const rows = data.filter(({ lease }) => revision === 0 || lease === '0');
    return { rows, claims: all.filter(isClaim), skipped: data.length - rows.length, count: Number(count), revision: Number(header.revision) };
  }

  function nameAll(target) {
    return source.rows.map(({ key }) => target + key.slice(from.length));
  }

  /** Finds out which keys the change would overwrite. */
  async function find(target) {
    const looking = found = { target: null };
    await new Promise(resolve => setTimeout(resolve, typingMs));
    if (found !== looking || signal.aborted) {
      return;
    }

    const next = await findKeys(nameAll(target), signal)
      .then(keys => ({ target, existing: [...keys.keys()], revision: keys.revision }), error => ({ target, error }));
    if (found === looking) {
      found = next;
      name.dispatchEvent(new Event('checked', { bubbles: true }));
    }
  }

  function write() {
    const names = nameAll(found.target);
    const puts = source.rows.map(({ key, value, lease }, at) => {
      const put = { request_put: { key: btoa(names[at]), value: btoa(value), lease } };
      // Do not restore a key that someone else has deleted.
      return isMove ? { request_txn: { compare: [{ key: btoa(key), target: 'CREATE', result: 'GREATER', create_revision: '0' }], success: [put] } } : put;
    });
    // A rename deletes the ranges between the claims, so that their clients keep their locks.
    const starts = [range.key, ...source.claims.map(({ key }) => btoa(`${key}\0`))];
    const ends = [...source.claims.map(({ key }) => btoa(key)), range.range_end];
    const deletes = isMove ? starts.map((key, at) => ({ request_delete_range: { key, range_end: ends[at] } })) : [];
    return call('/v3/kv/txn', {
      compare: [
        unchanged({ key: btoa(names[0]), range_end: btoa(`${names.at(-1)}\0`) }, found.revision),
        ...!isMove ? []
          : [isFolder ? unchanged(range, source.revision) : { key: btoa(from), target: 'MOD', mod_revision: String(source.rows[0].modRevision) }],
      ],
      success: [...inTransactions([...puts, ...deletes.slice(1)]), ...deletes.slice(0, 1)],
    });
  }
}

/** Maximum number of keys that one transaction can write. */
export function keysPerTransaction() {
  return groupSize() * (groupSize() - 1) || 1;
}

/** Groups operations into nested transactions, which allows more of them. */
export function inTransactions(operations) {
  const size = groupSize();
  return Array.from({ length: Math.ceil(operations.length / size) }, (_, at) => ({ request_txn: { success: operations.slice(at * size, (at + 1) * size) } }));
}

/** Each level of nested transactions counts towards the maximum. */
function groupSize() {
  return Math.max(1, Math.floor((settings.maxTxnOps - 1) / 2));
}

/** A comparison that is true if no key in a range was written after a revision. */
export function unchanged(range, revision) {
  return { ...range, target: 'MOD', result: 'LESS', mod_revision: String(revision + 1) };
}

/** Returns which of the keys exist, as a map to their revisions. Its property "revision" is the revision that was read first. */
export async function findKeys(keys, signal) {
  const found = new Map();
  for (let at = 0; at < keys.length; at += settings.maxTxnOps) {
    const { responses = [], header } = await call('/v3/kv/txn', {
      success: keys.slice(at, at + settings.maxTxnOps).map(key => ({ request_range: { key: btoa(key), keys_only: true } })),
    }, signal);
    found.revision ??= Number(header.revision);
    for (const { response_range: { kvs = [] } } of responses) {
      kvs.forEach(kv => found.set(atob(kv.key), Number(kv.mod_revision)));
    }
  }

  return found;
}
