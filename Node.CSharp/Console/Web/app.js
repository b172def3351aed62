// The frame around all pages: selects the page for the URL, shows the state of the cluster, and handles sign-in.

import {
  ApiError, forgetLogin, loadSettings, mayWrite, outdatedToken, permissionDenied, principal, settings,
  signIn, signInWithDomain, signOut, unauthenticated, unavailable, user,
} from './api.js';
import { explain, notifyFailure, sentenceOf } from './change.js';
import { cluster, isSlow, otherConsoles, ownName, watchCluster } from './cluster.js';
import { clearErrors, fill, hasUnsaved, make, mayDiscard, memberLink, openDialog, setText, update } from './dom.js';
import { health, outage } from './health.js';
import { addShortcuts, showShortcuts } from './shortcuts.js';

/** Each page is a module in pages/ that exports title and show(element, parameters, signal). */
const pages = {
  overview: 'Overview',
  keys: 'Keys',
  watch: 'Watch',
  leases: 'Leases',
  locks: 'Locks',
  tasks: 'Tasks',
  members: 'Members',
  users: 'Users',
};

const navigation = document.querySelector('nav');
const brand = document.querySelector('.cluster');
const state = document.querySelector('.state');
const account = document.querySelector('.account');
const content = document.querySelector('main');
const silence = make('div', { class: 'silence', role: 'alert', hidden: true });

/** Stores when the tab left a page with a login. */
const leftKey = 'kv-left';
const clockErrorMs = 1_000;

const schemeKey = 'kv-scheme';
const darkScheme = matchMedia('(prefers-color-scheme: dark)');

/** Whether to move the focus to the search field once the keys are shown. */
let isSearching = false;

/** Stops the current page when another one is opened. */
let shown = new AbortController();

/** Opens the page again once the node responds, if it could not be shown. */
let retry = null;

/** Whether authentication was enabled when the page was opened. */
let hadUsers = null;

/** Why the last login has ended; null if there was none. */
let endReason = null;
const endNotice = make('p', { role: 'status' });

/** The node's refusal of a token with which the user has signed out. */
const signedOut = 'auth: the user has signed out';

const noQuorum = 'You cannot sign in until the cluster has a quorum again.';

/** Parses the URL: #/keys?prefix=a → ['keys', URLSearchParams]. */
function address() {
  const [name, query] = location.hash.replace(/^#\//, '').split('?');
  return [Object.hasOwn(pages, name) ? name : 'overview', new URLSearchParams(query)];
}

async function route() {
  shown.abort();
  shown = new AbortController();
  [retry, hadUsers] = [null, settings.hasUsers];
  const { signal } = shown;
  const [name, parameters] = address();
  fill(navigation, Object.entries(pages).map(([page, title]) =>
    make('a', { href: `#/${page}`, 'aria-current': page === name && 'page' }, title)));
  const { offsetLeft, offsetWidth } = navigation.querySelector('[aria-current]');
  navigation.scrollLeft = offsetLeft - navigation.offsetLeft - (navigation.clientWidth - offsetWidth) / 2;
  showFrame();
  if (settings.hasUsers && user() === null) {
    showSignIn();
    return;
  }

  try {
    const page = await load(name);
    if (signal.aborted) {
      return;
    }

    document.title = `${page.title} – ${settings.name || 'Kv'}`;
    const element = make('div');
    content.dataset.page = name;
    fill(content, make('h1', null, page.title), element);
    await page.show(element, parameters, signal);
    // The page on which the user asked to search may finish loading first.
    if (isSearching && name === 'keys' && !signal.aborted) {
      isSearching = false;
      document.querySelector('#search')?.select();
    }
  } catch (error) {
    if (!signal.aborted) {
      // The page's dialogs and updates end with it.
      shown.abort();
      shown = new AbortController();
      showError(error);
    }
  }
}

async function load(name) {
  try {
    return await import(`./pages/${name}.js`);
  } catch (error) {
    console.debug(error);
    // Browsers remember that a module could not be loaded until the page is reloaded.
    throw Object.assign(new ApiError(unavailable, 'the node is not responding'), { needsReload: true });
  }
}

function showError(error) {
  console.debug(error);
  const again = () => error.needsReload ? location.reload() : start();
  const isSilent = error instanceof ApiError && error.code === unavailable;
  retry = isSilent ? again : null;
  content.dataset.page = '';
  fill(content, make('h1', null, pages[address()[0]]), make('div', { class: 'notice bad', role: 'alert' },
    error instanceof ApiError && error.code === permissionDenied ? `${user()} does not have permission to see this.`
      : isSilent ? `The node cannot serve this page right now (${error.message}). Retrying automatically.`
      : `This page cannot be shown. ${explain(error)}`,
    make('button', { onclick: again }, 'Try again')));
}

/** Shows what is visible on every page: cluster, node, connection, user and access. */
function showFrame() {
  const { view, isLive, isDead } = cluster;
  const { text, grade } = isDead ? { text: 'Not responding', grade: 'bad' }
    : !isLive || isSlow() ? { text: 'Slow to respond', grade: 'warn' }
    : settings.hasUsers && user() === null ? outage() ?? { text: 'Not signed in', grade: '' }
    : view ? health(view) : { text: 'Connecting …', grade: '' };
  setText(brand, settings.name || 'Kv');
  brand.className = `cluster ${settings.color ?? ''}`;
  update(state, [
    make('b', { title: view && ownName(view) }, view ? ownName(view) : location.host), make('i', { class: `light ${grade}` }), make('span', { class: 'muted' }, text)]);
  update(account, [
    !mayWrite() && (!settings.hasUsers || user() !== null)
      && make('button', { class: 'badge', onclick: explainReadOnly }, 'Read-only'),
    user() !== null && [
      make('span', { class: 'muted', title: principal() }, user()), make('button', { onclick: leave }, 'Sign out'),
    ],
  ]);
  showSilence();
}

function explainReadOnly() {
  openDialog('Read-only', [
    make('p', null, 'Authentication is disabled on this cluster, so the console makes no changes by default.'),
    make('p', null, 'To make changes here, start the node with ', make('code', null, '--console=write'),
      ', or enable authentication with kvctl or PowerShell and then sign in.'),
  ], close => make('button', { onclick: close }, 'Close'), shown.signal);
}

/** Reports an outage, or that the page is no longer live. Dialogs cover the page, so the report appears inside an open one. */
function showSilence() {
  // The report moves everything below it, so a click in progress would miss its target.
  if (document.querySelector(':active') !== null) {
    return;
  }

  const { view, isLive, isDead } = cluster;
  const problem = outage();
  silence.hidden = isLive && !problem;
  silence.classList.toggle('late', !isLive && !isDead);
  const dialog = [...document.querySelectorAll('dialog[open]')].at(-1);
  if (!silence.hidden && silence.parentElement !== (dialog ?? document.body)) {
    dialog ? dialog.prepend(silence) : content.before(silence);
  }

  const others = view ? otherConsoles(view) : [];
  update(silence, isLive ? problem && [make('strong', null, `${problem.text}.`), ` ${problem.detail}`] : [
    make('strong', null, `${view ? ownName(view) : 'The node'} ${isDead ? 'is not responding.' : 'is slow to respond.'}`),
    ' This page is out of date until the node responds again.',
    others.length > 0 && [' Other members: ', others.map(({ name, url }) => [memberLink(url, name), ' '])],
  ]);
}

/** Moves the focus to the search field of the keys, and opens their page if necessary. */
function search() {
  const field = document.querySelector('#search');
  isSearching = field === null;
  field?.select();
  if (isSearching) {
    location.hash = '#/keys';
  }
}

/** Applies the colour scheme that the user has chosen in this browser, if any. */
function applyScheme() {
  const chosen = localStorage.getItem(schemeKey);
  chosen ? document.documentElement.setAttribute('data-scheme', chosen) : document.documentElement.removeAttribute('data-scheme');
  dispatchEvent(new Event('scheme'));
}

function switchScheme() {
  const system = darkScheme.matches ? 'dark' : 'light';
  const next = (localStorage.getItem(schemeKey) ?? system) === 'dark' ? 'light' : 'dark';
  next === system ? localStorage.removeItem(schemeKey) : localStorage.setItem(schemeKey, next);
  applyScheme();
}

async function leave() {
  if (!mayDiscard(document)) {
    return;
  }

  const ending = signOut();
  lastUser = null;
  reportEnd('Signing out …', '');
  route();
  try {
    await ending;
    reportEnd('You have signed out.', '');
  } catch (error) {
    reportUnconfirmed(error);
  }
}

function reportUnconfirmed(error) {
  reportEnd(`This tab has signed out, but the cluster has not confirmed it (${error.message}). `
    + 'A copy of the tab may work until its login expires or your password changes.');
}

function reportEnd(reason, grade = 'warn') {
  endReason = reason;
  endNotice.className = `notice ${grade}`;
  fill(endNotice, reason);
}

/**
 * Each member's console has its own login, and the browser keeps it when the user leaves for another address.
 * Only a reload may continue that login, because the user may have signed out on another member since.
 * A page cannot distinguish leaving from a reload while it closes, so the login ends on return.
 */
function endLeftLogin(mayContinue) {
  const leftAt = sessionStorage.getItem(leftKey);
  sessionStorage.removeItem(leftKey);
  // A reload starts before the old page closes, unless it reloads the browser's error page.
  const isDirect = leftAt === null || performance.timeOrigin < Number(leftAt) + clockErrorMs;
  if (user() === null || (mayContinue && isDirect)) {
    return;
  }

  lastUser = user();
  if (leftAt === null) {
    // This is a copy of an open tab, which still uses the token.
    forgetLogin();
    return;
  }

  reportEnd('Your session has ended, because you left the console.');
  signOut().catch(reportUnconfirmed);
}

/** Creates the form to sign in. onend() is called afterwards. */
function signInForm(name, onend) {
  const nameField = make('input', { id: 'user-name', autocomplete: 'username', required: true, autocapitalize: 'none', value: name ?? '' });
  const password = make('input', { id: 'user-password', type: 'password', autocomplete: 'current-password' });
  const fault = make('p', { class: 'fault', role: 'alert' });
  const button = make('button', { class: 'primary' }, 'Sign in');
  const domainButton = make('button', { type: 'button', class: 'domain', onclick: useDomain }, 'Sign in with your domain account');
  return make('form', { onsubmit: submit, oninput: event => event.stopPropagation() },
    settings.hasKerberos && domainButton,
    make('label', { for: 'user-name' }, 'User'), nameField,
    make('label', { for: 'user-password' }, 'Password'), password,
    fault, button);

  async function useDomain() {
    domainButton.disabled = true;
    try {
      fill(fault);
      // The field may still show the user of an earlier session, whose rules need not admit this account.
      await signInWithDomain(nameField.value === name ? '' : nameField.value.trim());
      onend();
    } catch (error) {
      // There is no session yet that could have ended, so the member's reason applies.
      fill(fault, error.code === unauthenticated
        ? `${sentenceOf(error)} Also check that your browser may send Kerberos tickets to this site.`
        : explain(error));
      domainButton.disabled = false;
    }
  }

  async function submit(event) {
    event.preventDefault();
    button.disabled = true;
    try {
      fill(fault);
      await loadSettings();
      // Without a quorum, the request could only time out.
      if (settings.outage === 'quorum') {
        throw new Error(noQuorum);
      }

      await signIn(nameField.value, password.value);
      onend();
    } catch (error) {
      fill(fault, error.code === unavailable ? `The password could not be checked (${error.message}). Try again, or use another member.`
        : explain(error));
      button.disabled = false;
      password.select();
    }
  }
}

function showSignIn() {
  // Several requests may find at the same time that the session has ended. Keep what the user has typed since.
  if (content.querySelector('.sign-in')) {
    return;
  }

  clearErrors();
  content.dataset.page = '';
  document.title = `Sign in – ${settings.name || 'Kv'}`;
  fill(content, make('div', { class: 'sign-in card' },
    make('h1', null, 'Sign in'),
    make('p', { class: 'muted' }, 'Authentication is enabled on this cluster. Your permissions determine what you can see and change.'),
    endReason && endNotice,
    signInForm(lastUser, () => {
      clearErrors();
      route();
    })));
  content.querySelector(lastUser ? '#user-password' : '#user-name').focus();
}

/** Lets the user sign in again without closing an open form. The page below it is renewed afterwards. */
function signInOverForm() {
  const form = topDialog();
  const dialog = openDialog('Sign in again', [
    make('p', null, `${endReason ?? 'You must sign in.'} The text that you have typed is kept.`),
    signInForm(lastUser, () => {
      dialog.close();
      showFrame();
    }),
  ], close => make('button', { onclick: close }, 'Later'));
  dialog.classList.add('sign-in');
  dialog.querySelector('#user-password').focus();
  form.addEventListener('close', () => route());
}

function explainEnd(message) {
  if (message === signedOut) {
    return 'Your session has ended, because you have signed out in another tab.';
  }

  return message === outdatedToken
    ? 'Your session has ended, because users or roles have changed. This cluster uses signed tokens, '
      + 'and every such change ends them.'
    : 'Your session has ended: it has expired, the member has restarted, or your account has changed.';
}

function topDialog() {
  return [...document.querySelectorAll('dialog[open]')].at(-1);
}

/** A login that ends sooner than this after its renewal is not renewed again, so that a refusal cannot cause a loop. */
const renewalPauseMs = 3_000;
let renewedAt = -Infinity;

/** A login with a domain account lasts an hour at most. Returns true if the browser has got a new one. */
async function renewDomainLogin(name) {
  if (performance.now() - renewedAt < renewalPauseMs) {
    return false;
  }

  renewedAt = performance.now();
  return signInWithDomain(name).then(() => true, () => false);
}

/** The user of the last session, to fill in the form. */
let lastUser = null;

async function start() {
  try {
    await loadSettings();
  } catch (error) {
    showError(error);
    return;
  }

  await route();
}

addEventListener('hashchange', event => {
  if (!mayDiscard(document)) {
    history.pushState(null, '', event.oldURL);
    return;
  }

  route();
  // Also move the focus to the new page, for screen readers and keyboard users.
  content.focus({ preventScroll: true });
  scrollTo(0, 0);
});
addEventListener('pagehide', () => user() !== null && sessionStorage.setItem(leftKey, Date.now()));
addEventListener('pageshow', ({ persisted }) => {
  if (persisted && user() !== null) {
    endLeftLogin(false);
    route();
  }
});
addEventListener('beforeunload', event => hasUnsaved() && event.preventDefault());
document.querySelector('.skip').addEventListener('click', event => {
  // Do not follow the link, because the URL's fragment selects the page.
  event.preventDefault();
  content.focus();
});
addEventListener('signedout', async ({ detail }) => {
  lastUser = detail.name ?? lastUser;
  if (detail.name !== null) {
    reportEnd(explainEnd(detail.reason));
  }

  const mayRenew = detail.hadDomainLogin && detail.reason !== signedOut;
  const isRenewed = mayRenew && await renewDomainLogin(detail.name);
  await loadSettings().catch(() => {});
  if (!hasUnsaved()) {
    route();
  } else if (isRenewed) {
    topDialog()?.addEventListener('close', () => route());
  } else if (settings.hasUsers && !document.querySelector('dialog.sign-in')) {
    signInOverForm();
  }
});
addEventListener('cluster', () => {
  // Someone else has disabled authentication. Enabling it ends the session by itself.
  if (hadUsers && !settings.hasUsers && !hasUnsaved()) {
    forgetLogin();
    route();
  }

  showFrame();
  const fault = document.querySelector('.sign-in .fault');
  if (fault?.textContent === noQuorum && settings.outage !== 'quorum') {
    fill(fault);
  }

  if (cluster.isLive && retry) {
    const again = retry;
    retry = null;
    again();
  }
});
addEventListener('cluster', () => {
  // Load the other pages in advance, so that they also open while the node does not respond.
  Object.keys(pages).forEach(name => import(`./pages/${name}.js`).catch(() => {}));
}, { once: true });
// A button whose request fails before its dialog opens must not seem to do nothing.
addEventListener('unhandledrejection', event => {
  if (event.reason instanceof ApiError) {
    event.preventDefault();
    notifyFailure(event.reason, shown.signal);
  }
});
addEventListener('pointerup', () => setTimeout(showSilence));
document.querySelector('.scheme').addEventListener('click', switchScheme);
document.querySelector('.help').addEventListener('click', showShortcuts);
addShortcuts({
  '?': ['Show this list', showShortcuts],
  '/': ['Search keys', search],
  ...Object.fromEntries(Object.entries(pages).map(([name, title], at) => [at + 1, [title, () => {
    location.hash = `#/${name}`;
  }]])),
});
// A tab that the browser has unloaded to save memory has not left the console.
endLeftLogin(performance.getEntriesByType('navigation')[0]?.type === 'reload' || document.wasDiscarded);
applyScheme();
start();
watchCluster();
