// Decides what happens when a login ends: by a sign-out, by a refusal, or because the user has left the console.

import { cluster, loadSettings, settings } from '../api/cluster.js';
import { asError, outdatedToken } from '../api/errors.js';
import { user } from '../api/login.js';
import { forgetLogin, refusedLogin, signInWithDomain, signOut } from '../api/session.js';
import { dialogs, hasUnsaved, mayDiscard, openDialog } from '../components/dialog.js';
import { openPage, pageSignal, visit } from '../components/visit.js';
import { lastLogin, SignInDialog } from './sign-in.js';

/** Stores when the tab has left a page with a login. */
const leftKey = 'kv-left';
const clockErrorMs = 1_000;

/** The node's refusal of a token with which the user has signed out. */
const signedOut = 'auth: the user has signed out';

/** A login that ends sooner than this after its renewal is not renewed again, so that a refusal cannot cause a loop. */
const renewalPauseMs = 3_000;
let renewedAt = Number.NEGATIVE_INFINITY;

/** Call this once, before the first request. */
export function followLogins() {
  const navigation = /** @type {PerformanceNavigationTiming | undefined} */ (
    performance.getEntriesByType('navigation')[0]
  );
  // A tab that the browser has unloaded to save memory has not left the console.
  endLeftLogin(navigation?.type === 'reload' || ('wasDiscarded' in document && document.wasDiscarded === true));
  addEventListener('pagehide', () => user() !== null && sessionStorage.setItem(leftKey, `${Date.now()}`));
  addEventListener('pageshow', ({ persisted }) => {
    if (persisted && user() !== null) {
      endLeftLogin(false);
      openPage();
    }
  });
  refusedLogin.subscribe(handleRefusal);
  cluster.subscribe(() => {
    // Someone else has disabled authentication. Enabling it ends the session by itself.
    if (visit.state.hadUsers && !settings.hasUsers && !hasUnsaved()) {
      forgetLogin();
      openPage();
    }
  });
}

export function leave() {
  if (mayDiscard()) {
    const ending = signOut();
    lastLogin.set({ name: '', reason: 'Signing out …', grade: '' });
    openPage();
    ending.then(() => lastLogin.set({ reason: 'You have signed out.' }), reportUnconfirmed);
  }
}

/** @param {unknown} error */
function reportUnconfirmed(error) {
  const reason =
    `This tab has signed out, but the cluster has not confirmed it (${asError(error).message}). ` +
    'A copy of the tab may work until its login expires or your password changes.';
  lastLogin.set({ reason, grade: 'warn' });
}

/**
 * Each member's console has its own login, and the browser keeps it when the user leaves for another address. Only a
 * reload may continue that login, because the user may have signed out on another member since. A page cannot
 * distinguish leaving from a reload while it closes, so the login ends on return.
 * @param {boolean} mayContinue
 */
function endLeftLogin(mayContinue) {
  const [name, leftAt] = [user(), sessionStorage.getItem(leftKey)];
  sessionStorage.removeItem(leftKey);
  // A reload starts before the old page closes, unless it reloads the browser's error page.
  const isDirect = leftAt === null || performance.timeOrigin < Number(leftAt) + clockErrorMs;
  if (name === null || (mayContinue && isDirect)) {
    return;
  }

  lastLogin.set({ name });
  if (leftAt === null) {
    // This is a copy of an open tab, which still uses the token.
    forgetLogin();
    return;
  }

  lastLogin.set({ reason: 'Your session has ended, because you left the console.', grade: 'warn' });
  signOut().catch(reportUnconfirmed);
}

async function handleRefusal() {
  const { name, hadDomainLogin, reason } = refusedLogin.state;
  if (name !== null) {
    lastLogin.set({ name, reason: explainEnd(reason), grade: 'warn' });
  }

  const isRenewed = name !== null && hadDomainLogin && reason !== signedOut && (await renewDomainLogin(name));
  // During an outage, the last settings decide which form appears.
  await loadSettings().catch(() => null);
  if (!hasUnsaved()) {
    openPage();
    return;
  }

  // The page below an open form starts again when the form has closed.
  const unsubscribe = dialogs.subscribe(() => dialogs.state.open.length === 0 && openPage());
  pageSignal().addEventListener('abort', unsubscribe);
  if (!isRenewed && settings.hasUsers) {
    await openDialog(SignInDialog, {});
  }
}

/** @param {string} reason */
function explainEnd(reason) {
  if (reason === signedOut) {
    return 'Your session has ended, because you have signed out in another tab.';
  }

  return reason === outdatedToken
    ? 'Your session has ended, because users or roles have changed. This cluster uses signed tokens, ' +
        'and every such change ends them.'
    : 'Your session has ended: it has expired, the member has restarted, or your account has changed.';
}

/**
 * A login with a domain account lasts an hour at most. Returns true if the browser has got a new one.
 * @param {string} name
 */
async function renewDomainLogin(name) {
  if (performance.now() - renewedAt < renewalPauseMs) {
    return false;
  }

  renewedAt = performance.now();
  return signInWithDomain(name).then(
    () => true,
    () => false,
  );
}
