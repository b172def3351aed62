// Starts the console, and shows the page that the address selects inside the frame.

import { cluster, loadSettings, settings, watchCluster } from './api/cluster.js';
import { ApiError, codes } from './api/errors.js';
import { useSelection, useStore } from './api/store.js';
import { useData } from './api/use-data.js';
import { Dialogs, dialogs, hasUnsaved, mayDiscard } from './components/dialog.js';
import { html } from './components/html.js';
import { loaded } from './components/loaded.js';
import { Notices } from './components/notices.js';
import { showShortcuts, useShortcuts } from './components/shortcuts.js';
import { Silence } from './components/silence.js';
import { openPage, pages, search, visit } from './components/visit.js';
import { Header } from './frame/header.js';
import { followLogins } from './frame/logins.js';
import { applyScheme } from './frame/scheme.js';
import { SignInPage } from './frame/sign-in.js';
import { useLayoutEffect } from './lib/preact.hooks.js';
import { render } from './lib/preact.js';

/** @import { PageProps } from './components/visit.js' */

/** Browsers remember that a module could not be loaded, until the page is reloaded. @type {Set<string>} */
const failedPages = new Set();

/** @type {(name: string) => Promise<{ Page: import('./lib/preact.js').FunctionComponent<PageProps> }>} */
const importPage = name => import(`./pages/${name}/page.js`);

function App() {
  const numbered = Object.entries(pages).map(([name, title], at) => [
    at + 1,
    [title, () => location.assign(`#/${name}`)],
  ]);
  useShortcuts({
    '?': ['Show this list', showShortcuts],
    '/': ['Search keys', startSearch],
    ...Object.fromEntries(numbered),
  });
  /** The link is not followed, because the fragment of the address selects the page. @param {Event} event */
  const skip = event => {
    event.preventDefault();
    focusContent();
  };
  return html`
    <a class="skip" href="#content" onClick=${skip}>Skip to the content</a>
    <${Header} />
    <${PageSilence} />
    <${Main} />
    <${Notices} />
    <${Dialogs} />`;
}

/** A dialog covers the page, and so shows the report itself. */
function PageSilence() {
  return useSelection(dialogs, ({ open }) => open.length === 0) && html`<${Silence} />`;
}

function Main() {
  const { number, name, parameters, needsLogin } = useStore(visit);
  const title = needsLogin ? 'Sign in' : pages[name];
  const start = useData(begin, []);
  const module = useData(() => loadPage(name), [name]);
  useLayoutEffect(() => {
    document.title = `${title} – ${settings.name || 'Kv'}`;
  }, [number]);
  const page = () => loaded(module, {}, ({ Page }) => html`<${Page} key=${number} parameters=${parameters} />`);
  return html`
    <main id="content" tabindex="-1" data-page=${needsLogin ? '' : name}>
      ${needsLogin ? html`<${SignInPage} />` : html`<h1>${title}</h1><div>${loaded(start, {}, page)}</div>`}
    </main>`;
}

/** The settings decide whether the user must sign in first. */
async function begin() {
  await loadSettings();
  openPage();
  return settings;
}

/** @param {string} name */
async function loadPage(name) {
  if (failedPages.has(name)) {
    await loadSettings();
    location.reload();
  }

  try {
    return await importPage(name);
  } catch (error) {
    console.debug(error);
    failedPages.add(name);
    throw new ApiError(codes.unavailable, 'the node is not responding');
  }
}

/** Moves the focus to the search field of the keys, and opens their page if necessary. */
function startSearch() {
  const field = document.querySelector('#search');
  if (field instanceof HTMLInputElement) {
    field.select();
  } else {
    search.isWanted = true;
    location.hash = '#/keys';
  }
}

function focusContent() {
  document.querySelector('main')?.focus({ preventScroll: true });
}

/** Loads the other pages in advance, so that they also open while the node does not respond. */
function preloadPages() {
  const unsubscribe = cluster.subscribe(() => {
    if (cluster.state.isCurrent) {
      unsubscribe();
      void Promise.allSettled(Object.keys(pages).map(importPage));
    }
  });
}

addEventListener('hashchange', event => {
  if (!mayDiscard()) {
    history.pushState(null, '', event.oldURL);
    return;
  }

  // Also move the focus to the new page, for screen readers and keyboard users.
  focusContent();
  openPage();
  scrollTo(0, 0);
});
addEventListener('beforeunload', event => hasUnsaved() && event.preventDefault());
followLogins();
applyScheme();
render(html`<${App} />`, document.body);
preloadPages();
void watchCluster();
