// Determines the user's permissions, so that pages offer only permitted changes, and do not take hidden keys for
// missing ones. The node still checks every request.

import { after, interval } from '../text/bytes.js';
import { query } from './calls.js';
import { cluster, settings } from './cluster.js';
import { user } from './login.js';
import { useSelection } from './store.js';
import { useData } from './use-data.js';

/** @import { KeyRange, Permission } from './types.js' */

/** A range of keys. The end "\0" means that it has none. @typedef {{ start: string, end: string }} Span */

export class Rights {
  /**
   * @param {boolean} isRoot whether the user may manage the cluster
   * @param {Permission[]} permissions
   */
  constructor(isRoot, permissions) {
    const spans = permissions.map(({ permType = 'READ', key = '', range_end: end }) => {
      const start = atob(key);
      return { permType, start: start === '\0' && end ? '' : start, end: end ? atob(end) : `${start}\0` };
    });
    const all = [{ start: '', end: '\0' }];
    this.isRoot = isRoot;
    this.read = isRoot ? all : merged(spans.filter(({ permType }) => permType !== 'WRITE'));
    this.written = isRoot ? all : merged(spans.filter(({ permType }) => permType !== 'READ'));
  }

  get changesAny() {
    return this.written.length > 0;
  }

  /** Whether the user may change a key, or all keys of a range. @type {(start: string, end?: string) => boolean} */
  mayChange(start, end = `${start}\0`) {
    return covers(this.written, { start, end });
  }

  /** @param {string} prefix */
  readsAll(prefix) {
    return covers(this.read, { start: prefix, end: after(prefix) });
  }

  /**
   * Returns the ranges with a prefix that the user may read. If there are none, it returns the whole range, so that
   * the node explains the refusal.
   * @type {(prefix: string) => KeyRange[]}
   */
  readable(prefix) {
    const parts = this.read
      .map(({ start, end }) => ({ start: start > prefix ? start : prefix, end: earlier(end, after(prefix)) }))
      .filter(({ start, end }) => end === '\0' || start < end);
    const ranges = parts.map(({ start, end }) => ({ key: btoa(start || '\0'), range_end: btoa(end) }));
    return ranges.length > 0 ? ranges : [interval(prefix)];
  }
}

/** Needs a quorum. @param {AbortSignal} signal */
export async function loadRights(signal) {
  if (!settings.hasUsers) {
    return new Rights(settings.mayWrite === true, [{ key: btoa('\0'), range_end: btoa('\0') }]);
  }

  const { roles = [] } = await query('/v3/auth/user/get', { name: user() }, signal);
  const isRoot = roles.includes('root');
  const granted = isRoot ? [] : await Promise.all(roles.map(role => query('/v3/auth/role/get', { role }, signal)));
  const permissions = granted.flatMap(({ perm = [] }) => perm);
  return new Rights(isRoot, permissions);
}

/** Follows the permissions of the user. */
export function useRights() {
  const revision = useSelection(cluster, ({ view }) => settings.hasUsers && view?.authRevision);
  return useData(({ signal }) => loadRights(signal), [], { refreshOn: [revision] });
}

/** @type {(spans: Span[], wanted: Span) => boolean} */
function covers(spans, { start, end }) {
  return spans.some(span => span.start <= start && earlier(span.end, end) === end);
}

/** Sorts ranges and joins those that overlap, so that no key is in two of them. @param {Span[]} spans */
function merged(spans) {
  /** @type {Span[]} */
  const joined = [];
  for (const { start, end } of spans.toSorted((a, b) => Number(a.start > b.start) - Number(a.start < b.start))) {
    const last = joined.at(-1);
    if (!last || (last.end !== '\0' && last.end < start)) {
      joined.push({ start, end });
    } else if (earlier(last.end, end) === last.end) {
      last.end = end;
    }
  }

  return joined;
}

/** Returns the earlier end of two ranges. @type {(one: string, other: string) => string} */
function earlier(one, other) {
  return one !== '\0' && (other === '\0' || one < other) ? one : other;
}
