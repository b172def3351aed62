// The page that the address selects. Each visit starts the page anew, and ends the dialogs and actions of the last one.

import { settings } from '../api/cluster.js';
import { user } from '../api/login.js';
import { Store } from '../api/store.js';

/** Each page is the module pages/NAME/page.js, which exports the component Page. @type {Record<string, string>} */
export const pages = {
  overview: 'Overview',
  keys: 'Keys',
  watch: 'Watch',
  leases: 'Leases',
  locks: 'Locks',
  tasks: 'Tasks',
  members: 'Members',
  users: 'Users',
};

/** @typedef {{ parameters: URLSearchParams }} PageProps */

export const visit = new Store(readVisit(0));

/** Set while the user has asked for the search field of a page that is still loading. */
export const search = { isWanted: false };

/** Opens the page of the current address, or the form to sign in. */
export function openPage() {
  visit.state.end.abort();
  visit.set(readVisit(visit.state.number + 1));
}

/** Fires when the user leaves the page. */
export function pageSignal() {
  return visit.state.end.signal;
}

/** Stores the state of a page in its address, for bookmarks and reloads. @param {string} address */
export function showAddress(address) {
  history.replaceState(null, '', address);
}

/** @param {number} number */
function readVisit(number) {
  const [name, query] = location.hash.replace(/^#\//, '').split('?');
  return {
    number,
    name: Object.hasOwn(pages, name) ? name : 'overview',
    parameters: new URLSearchParams(query),
    hadUsers: settings.hasUsers,
    needsLogin: settings.hasUsers === true && user() === null,
    end: new AbortController(),
  };
}
