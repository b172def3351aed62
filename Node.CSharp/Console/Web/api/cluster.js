// Tracks the state of the cluster for all pages. It notices within two seconds that the node does not respond, even
// if its connections stay open. An overloaded node still responds, but late. The requests also keep the session alive.

import { useLayoutEffect } from '../lib/preact.hooks.js';
import { byName } from '../text/format.js';
import { send } from './calls.js';
import { asError, isDenied, isUnavailable } from './errors.js';
import { user } from './login.js';
import { Store, useStore } from './store.js';

/** @import { ClusterView, Member, Settings } from './types.js' */
/** @import { Data } from './use-data.js' */

/** Together they are less than two seconds: after this time without a response, the page is not up to date. */
const intervalMs = 500;
const lateMs = 1_300;

/** After this time, the node counts as dead, and the next request is sent. */
const patience = 6_000;

/** Pages in the background only keep the session alive. */
const backgroundMs = 60_000;

/** A second in the future, to request no rows for charts. */
const noRows = 1e12;

/** What is known before a sign-in. It is empty until the first response. @type {Partial<Settings>} */
export const settings = {};

export const cluster = new Store({
  /** The last known state. */
  view: /** @type {ClusterView | null} */ (null),
  /** Why the last request has failed. */
  error: /** @type {Error | null} */ (null),
  /** False while the page is not up to date. */
  isLive: true,
  /** True once the node is not just slow. */
  isDead: false,
  /** Whether the last request has returned the view. */
  isCurrent: false,
  tookMs: 0,
});

/** A page with charts sets the second after which it needs statistics. @type {{ since: number | null }} */
export const statistics = { since: null };

const outages = {
  quorum: {
    text: 'No quorum',
    detail:
      'This node cannot reach a majority of the voting members, so sign-ins, changes and most reads fail. ' +
      'Start the members that are not running, or repair the network between them.',
  },
  leader: {
    text: 'No leader',
    detail: 'Sign-ins, changes and most reads fail until the members elect one. If this lasts, check their logs.',
  },
  stall: {
    text: 'This node is stalled',
    detail: 'Its disk may be hanging, or the cluster cannot commit. Check its log, and use another member.',
  },
};

/** Returns why the node cannot serve most requests, which is also known before a sign-in; null if it can. */
export function outage() {
  return settings.outage && !cluster.state.isDead ? outages[settings.outage] : null;
}

export async function loadSettings() {
  Object.assign(settings, await send('/console/api/settings', { patience }));
}

/** Whether to offer any changes. The node still checks each user's permissions. */
export function mayWrite() {
  return settings.hasUsers ? user() !== null : settings.mayWrite === true;
}

/** Whether the node responds, but late. */
export function isSlow() {
  return cluster.state.isLive && cluster.state.tookMs > lateMs;
}

/** Checks the node for as long as the page is open. */
export async function watchCluster() {
  let wake = () => {};
  document.addEventListener('visibilitychange', () => wake());
  while (true) {
    if (!document.hidden || user() !== null) {
      await readCluster();
    }

    await new Promise(resolve => {
      wake = () => resolve(null);
      setTimeout(resolve, document.hidden ? backgroundMs : intervalMs);
    });
  }
}

export async function readCluster() {
  const started = performance.now();
  // A node that was slow before is expected to be slow again.
  const expectedMs = Math.min(patience, Math.max(lateMs, 2 * cluster.state.tookMs));
  const late = setTimeout(() => cluster.set({ isLive: false }), expectedMs);
  try {
    const view = await readView();
    const known = { view: view ?? cluster.state.view, isCurrent: view !== null, error: null };
    cluster.set({ ...known, isLive: true, isDead: false, tookMs: performance.now() - started });
  } catch (error) {
    const isDead = isUnavailable(error);
    cluster.set({ error: asError(error), isLive: !isDead, isDead, isCurrent: false, tookMs: 0 });
  } finally {
    clearTimeout(late);
  }
}

/** Without a user, only the settings are available. */
async function readView() {
  if (settings.hasUsers !== false && user() === null) {
    await loadSettings();
    return null;
  }

  const view = await send('/console/api/cluster', { search: { since: statistics.since ?? noRows }, patience });
  view.members.sort((one, other) => byName.compare(one.name, other.name));
  settings.outage = view.outage;
  if (view.hasUsers !== settings.hasUsers) {
    await loadSettings();
  }

  return view;
}

/**
 * Offers the result of the check as the data of a page, which then needs no requests of its own.
 * @type {() => Data<ClusterView>}
 */
export function useCluster() {
  const { view, error } = useStore(cluster);
  useLayoutEffect(() => void readCluster(), []);
  return { value: view === null || isDenied(error) ? undefined : view, error, reload: readCluster };
}

/** @type {(member: Member) => string} */
export const nameOf = member => member.name || member.id;

/** The name of the node that serves the page. @param {ClusterView} view */
export function ownName({ members, self }) {
  return members.find(member => member.id === self)?.name || self;
}

/**
 * Returns the console of another member that the node can reach, or null.
 * @type {(view: ClusterView, member: Member) => string | null}
 */
export function consoleOf(view, { id, isConnected, clientUrls }) {
  const url = clientUrls.find(one => one.startsWith('http'));
  return url && isConnected && id !== view.self ? `${url}/console/` : null;
}
