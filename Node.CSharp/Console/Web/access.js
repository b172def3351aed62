// Shows who may read or write a key or a folder.

import { call } from './api.js';
import { after, fromText, labelled } from './bytes.js';
import { notifyFailure } from './change.js';
import { make, openDialog, table } from './dom.js';

/** Returns the item of a menu that lists the users of a range, which is { key, range_end }. It needs root. */
export function accessItem(range, signal) {
  return ['Who may read it …', () => showAccess(range, signal).catch(error => notifyFailure(error, signal))];
}

export function showInterval({ key = '', range_end: rangeEnd = '' }) {
  const [start, end] = [atob(key), atob(rangeEnd)];
  return end === '' ? labelled(start)
    : end === after(start) ? ['all keys that begin with ', labelled(start)]
      : end === '\0' ? start === '\0' ? 'all keys' : ['all keys from ', labelled(start)]
        : ['from ', labelled(start), ' up to ', labelled(end)];
}

async function showAccess(range, signal) {
  const { entries = [] } = await call('/v3/security/access', range, signal);
  const rows = entries.map(entry => [
    labelled(fromText(entry.user)),
    [entry.reads && 'read', entry.writes && 'write'].filter(Boolean).join(' and ') + (entry.is_partial ? ' some of the keys' : '')
      + (entry.excludes_secrets ? ', except secrets' : ''),
    labelled(fromText(entry.role)),
    showInterval(entry),
  ]);
  openDialog('Who may read or write',
    [make('p', null, showInterval(range)), table('Permissions', ['User', 'May', 'Through the role', 'Permission for'], rows)],
    close => [make('button', { onclick: close }, 'Close')], signal).classList.add('wide');
}
