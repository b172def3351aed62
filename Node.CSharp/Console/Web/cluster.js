// Tracks the state of the cluster for all pages. Polls the node, and notices within two seconds that it does not respond, even
// if its connections stay open. An overloaded node still responds, but late. The requests also keep the user's session alive.

import { ApiError, get, loadSettings, settings, unavailable, user } from './api.js';

/** Together they are less than two seconds: after this time without a response, the page is not up to date. */
const intervalMs = 500;
const lateMs = 1_300;

/** After this time, the node counts as dead, and the next request is sent. */
const patienceMs = 6_000;

/** Pages in the background only keep the session alive. */
const backgroundMs = 60_000;

/** A second in the future, to request no rows for charts. */
const noRows = 1e12;

/** Sorts names in the same order everywhere. */
export const byName = new Intl.Collator('en', { numeric: true });

/**
 * view is the last known state, null before the first response. isLive is false while the page is not up to date, and isDead
 * once the node is not just slow. isCurrent is true if the last request returned the view. tookMs is the duration of the last
 * response. Pages with charts set since() to the second after which they need the statistics.
 */
export const cluster = { view: null, isLive: true, isDead: false, isCurrent: false, tookMs: 0, since: () => noRows };

/** Ends the current pause. */
let wake = () => {};

document.addEventListener('visibilitychange', () => wake());

/** Polls as long as the page is open. */
export async function watchCluster() {
  while (true) {
    if (!document.hidden || user() !== null) {
      await readCluster();
    }

    await new Promise(resolve => {
      wake = resolve;
      setTimeout(resolve, document.hidden ? backgroundMs : intervalMs);
    });
  }
}

/** Whether the node responds, but late. */
export function isSlow() {
  return cluster.isLive && cluster.tookMs > lateMs;
}

/** Reads the state, and raises the event "cluster". */
export async function readCluster() {
  const started = performance.now();
  // A node that was slow before is expected to be slow again.
  const late = setTimeout(() => {
    cluster.isLive = false;
    dispatchEvent(new Event('cluster'));
  }, Math.min(patienceMs, Math.max(lateMs, 2 * cluster.tookMs)));
  try {
    if (settings.hasUsers === false || user() !== null) {
      const view = await get(`console/api/cluster?since=${cluster.since()}`, undefined, patienceMs);
      view.members.sort((one, other) => byName.compare(one.name, other.name));
      [cluster.view, cluster.isCurrent, settings.outage] = [view, true, view.outage];
      if (view.hasUsers !== settings.hasUsers) {
        await loadSettings(undefined, patienceMs);
      }
    } else {
      // Without a user, only the settings are available.
      cluster.isCurrent = false;
      await loadSettings(undefined, patienceMs);
    }

    [cluster.isLive, cluster.isDead, cluster.tookMs] = [true, false, performance.now() - started];
  } catch (error) {
    cluster.isDead = error instanceof ApiError && error.code === unavailable;
    [cluster.isLive, cluster.isCurrent, cluster.tookMs] = [!cluster.isDead, false, 0];
  } finally {
    clearTimeout(late);
  }

  dispatchEvent(new Event('cluster'));
}

/** The name of the node that serves the page. */
export function ownName({ members, self }) {
  const own = members.find(member => member.id === self);
  return own?.name || self;
}

/** The consoles of the other members: [{ name, url }]. */
export function otherConsoles({ members, self }) {
  return members
    .map(({ id, name, clientUrls }) => ({ id, name, url: clientUrls.find(url => url.startsWith('http')) }))
    .filter(({ id, url }) => id !== self && url)
    .map(({ name, url }) => ({ name, url: `${url}/console/${location.hash}` }));
}
