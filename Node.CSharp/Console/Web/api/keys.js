// Reads keys, their earlier versions, and the texts of secrets.

import { label } from '../text/bytes.js';
import { query } from './calls.js';
import { useData } from './use-data.js';

/** @import { Author, KeyRange, Kv, LoggedChange } from './types.js' */

/**
 * The key and the value are bytes. The lease stays a string, because it exceeds the precision of numbers.
 * @typedef {{ key: string, value: string, modRevision: number, version: number, lease: string }} Row
 */

/** @typedef {Row & Author & { isDeleted: boolean, before: string | null, time: Date | null }} Version */

/** Maximum number of responses for one range. Each has up to 3 MiB. */
const pagesMax = 8;

/** @type {(kv: Kv) => Row} */
export function rowOf({ key, value = '', mod_revision: revision, version = '0', lease = '0' }) {
  return { key: atob(key), value: atob(value), modRevision: Number(revision), version: Number(version), lease };
}

/**
 * Reads a key at a revision, or with 0 at the latest one.
 * @type {(key: string, revision: number, signal: AbortSignal) => Promise<{ row: Row | null, revision: number }>}
 */
export async function readKey(key, revision, signal) {
  const request = { key: btoa(key), revision: String(revision), serializable: true };
  const { kvs, header } = await query('/v3/kv/range', request, signal);
  return { row: kvs ? rowOf(kvs[0]) : null, revision: Number(header.revision) };
}

/** Whether the value of a key is the reference to a secret. @param {string} value */
export function isSecret(value) {
  return /^kv-secret:(?!0{32})[0-9a-f]{32}$/.test(value);
}

/**
 * Returns the bytes of a key's current secret; null if the key is not a secret. The cluster audits each such read.
 * @type {(key: string, signal: AbortSignal, reference?: string) => Promise<string | null>}
 */
export async function readSecret(key, signal, reference) {
  const [secret] = (await query('/v3/secrets/read', { keys: [btoa(key)] }, signal)).secrets;
  if (reference && atob(secret.reference ?? '') !== reference) {
    throw new Error(`The secret “${label(key)}” has changed, and only its current version can be read.`);
  }

  if (secret.is_lost) {
    throw new Error(`The secret “${label(key)}” has no value, because the cluster was restored without its data key.`);
  }

  return secret.reference ? atob(secret.value ?? '') : null;
}

/**
 * Reads at most "max" of the newest changes in ranges that do not overlap, from a revision on, newest first. If there
 * are more changes, "cut" is the newest revision of those left out; otherwise 0.
 * @type {(ranges: KeyRange[], from: number, max: number, signal: AbortSignal)
 *   => Promise<{ versions: Version[], revision: number, compacted: number, cut: number }>}
 */
export async function readVersions(ranges, from, max, signal) {
  /** @type {Version[]} */
  const all = [];
  let [revision, compacted, cut] = [0, 0, 0];
  for (const range of ranges) {
    const request = { ...range, min_revision: from, max_revision: revision, limit: max + 1 };
    let [count, pages] = [0, 0];
    /** @type {string | undefined} */
    let token;
    do {
      const page = await query('/v3/changes/list', { ...request, page_token: token }, signal);
      const versions = (page.changes ?? []).flatMap(versionsOf).slice(0, max + 1);
      revision ||= Number(page.header.revision);
      compacted = Math.max(compacted, Number(page.compact_revision ?? 0));
      all.push(...versions);
      count += versions.length;
      token = page.page_token;
    } while (token && count <= max && ++pages < pagesMax);
    if (token) {
      cut = Math.max(cut, all.at(-1)?.modRevision ?? 0);
    }
  }

  all.sort((a, b) => b.modRevision - a.modRevision);
  cut = Math.max(cut, all[max]?.modRevision ?? 0);
  return { versions: all.slice(0, max).filter(version => version.modRevision >= cut), revision, compacted, cut };
}

/** @type {(change: LoggedChange) => Version[]} */
function versionsOf({ time = '0', user, principal, comment, events = [] }) {
  return events.map(({ type, kv, prev_kv: before }) => ({
    ...rowOf(kv),
    isDeleted: type === 'DELETE',
    before: before ? atob(before.value ?? '') : null,
    time: time === '0' ? null : new Date(Number(time)),
    user,
    principal,
    comment,
  }));
}

/** Returns the time of a revision as text. It is empty while the time is unknown. @param {number} revision */
export function useTimeOf(revision) {
  const search = { revisions: revision };
  const { value } = useData(({ signal }) => query('/console/api/times', null, signal, { search }), [revision], {
    isPaused: revision === 0,
  });
  return value?.[0] ? new Date(value[0]).toLocaleString() : '';
}
