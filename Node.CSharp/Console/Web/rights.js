// Determines the user's permissions, so that pages only offer permitted changes. The node still checks every request.

import { call, settings, unavailable, user } from './api.js';
import { after, interval } from './bytes.js';
import { cluster } from './cluster.js';
import { rest } from './live.js';

const retryMs = 2_000;

/**
 * Returns { isRoot, mayChange(start, end), changesAny, readable(prefix) }: whether the user may manage the cluster, change all
 * keys in a range, or change any keys; and readable(prefix), which returns the ranges with a prefix that the user may
 * read, as { key, range_end }. If there are none, it returns the whole range, so that the node explains the refusal.
 */
export async function loadRights(signal) {
  if (!settings.hasUsers) {
    return { ...rightsOf(settings.mayWrite, []), readable: prefix => [interval(prefix)] };
  }

  const authRevision = cluster.view?.authRevision;
  const { roles = [] } = await call('/v3/auth/user/get', { name: user() }, signal);
  const granted = roles.includes('root') ? [] : await Promise.all(roles.map(role => call('/v3/auth/role/get', { role }, signal)));
  return { ...rightsOf(roles.includes('root'), granted.flatMap(({ perm = [] }) => perm)), authRevision };
}

/** Calls onchange(rights) whenever the user's permissions differ from the last ones, until the signal fires. */
export function followRights({ authRevision, summary }, onchange, signal) {
  let isLoading = false;
  addEventListener('cluster', async () => {
    if (isLoading || !settings.hasUsers || !cluster.isCurrent || cluster.view.authRevision === authRevision) {
      return;
    }

    isLoading = true;
    // After a failure, the next state of the cluster causes another attempt.
    const rights = await loadRights(signal).catch(error => console.debug(error));
    isLoading = false;
    authRevision = rights?.authRevision;
    if (rights && rights.summary !== summary && !signal.aborted) {
      ({ summary } = rights);
      onchange(rights);
    }
  }, { signal });
}

/** Like loadRights(), but outlasts an outage: reading permissions needs a quorum. Throws when the signal fires. */
export async function waitForRights(signal) {
  while (true) {
    try {
      return await loadRights(signal);
    } catch (error) {
      if (error.code !== unavailable) {
        throw error;
      }

      await rest(retryMs, signal);
    }
  }
}

function rightsOf(isRoot, permissions) {
  const intervals = permissions.map(({ permType = 'READ', key = '', range_end: rangeEnd }) => {
    const start = atob(key);
    return { permType, start, end: rangeEnd ? atob(rangeEnd) : `${start}\0` };
  });
  const changed = intervals.filter(({ permType }) => permType !== 'READ');
  return {
    isRoot,
    summary: JSON.stringify([isRoot, intervals]),
    changesAny: isRoot || changed.length > 0,
    mayChange: (start, end = `${start}\0`) => isRoot
      || changed.some(granted => granted.start <= start && (granted.end === '\0' || (end !== '\0' && end <= granted.end))),
    readable(prefix) {
      const end = after(prefix);
      const parts = isRoot ? [] : intervals
        .filter(granted => granted.permType !== 'WRITE')
        .map(granted => ({ start: granted.start > prefix ? granted.start : prefix, end: earlier(granted.end, end) }))
        .filter(part => part.end === '\0' || part.start < part.end);
      return parts.length === 0 ? [interval(prefix)] : merged(parts);
    },
  };
}

/** Sorts ranges and joins those that overlap, so that no key is in two of them. */
function merged(parts) {
  const joined = [];
  for (const part of parts.toSorted((a, b) => Number(a.start > b.start) - Number(a.start < b.start))) {
    const last = joined.at(-1);
    if (!last || (last.end !== '\0' && last.end < part.start)) {
      joined.push({ ...part });
    } else if (earlier(last.end, part.end) === last.end) {
      last.end = part.end;
    }
  }

  return joined.map(({ start, end }) => ({ key: btoa(start || '\0'), range_end: btoa(end) }));
}

/** Returns the earlier end of two ranges. */
function earlier(one, other) {
  return one === '\0' ? other : other === '\0' || one < other ? one : other;
}
