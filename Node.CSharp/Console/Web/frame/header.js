// Shows what is visible on every page: the cluster, the pages, the state of the node, and the user.

import { cluster, isSlow, mayWrite, outage, ownName, settings } from '../api/cluster.js';
import { principal, user } from '../api/login.js';
import { useStore } from '../api/store.js';
import { Dialog, openDialog } from '../components/dialog.js';
import { health } from '../components/health.js';
import { html } from '../components/html.js';
import { showShortcuts } from '../components/shortcuts.js';
import { pages, visit } from '../components/visit.js';
import { useLayoutEffect, useRef } from '../lib/preact.hooks.js';
import { leave } from './logins.js';
import { switchScheme } from './scheme.js';

export function Header() {
  const { view } = useStore(cluster);
  const { name: current } = useStore(visit);
  const navigation = useRef(/** @type {HTMLElement | null} */ (null));
  useLayoutEffect(() => centerCurrent(navigation.current), [current]);
  const { text, grade } = summarize();
  const links = Object.entries(pages).map(
    ([name, title]) => html`<a href="#/${name}" aria-current=${name === current ? 'page' : null}>${title}</a>`,
  );
  const scheme = 'Switch between light and dark';
  return html`
    <header>
      <a class="brand" href="#/overview">
        <img src="icon.svg" alt="" width="24" height="24" />
        <span class="cluster ${settings.color ?? ''}">${settings.name || 'Kv'}</span>
      </a>
      <nav ref=${navigation} aria-label="Pages">${links}</nav>
      <div class="state">
        <b title=${view && ownName(view)}>${view ? ownName(view) : location.host}</b>
        <i class="light ${grade}" /><span class="muted">${text}</span>
      </div>
      <div class="account">
        ${
          settings.hasUsers === false &&
          !mayWrite() &&
          html`
          <button class="badge" onClick=${() => openDialog(ReadOnly, {})}>Read-only</button>`
        }
        ${
          user() !== null &&
          html`
          <span class="muted" title=${principal()}>${user()}</span><button onClick=${leave}>Sign out</button>`
        }
      </div>
      <button class="scheme plain icon" aria-label=${scheme} title=${scheme} onClick=${switchScheme} />
      <button class="help plain" aria-label="Keyboard shortcuts" title="Keyboard shortcuts (?)"
        onClick=${showShortcuts}>?</button>
    </header>`;
}

function summarize() {
  const { view, isLive, isDead } = cluster.state;
  if (isDead) {
    return { text: 'Not responding', grade: 'bad' };
  }

  if (!isLive || isSlow()) {
    return { text: 'Slow to respond', grade: 'warn' };
  }

  if (settings.hasUsers && user() === null) {
    const problem = outage();
    return problem ? { text: problem.text, grade: 'bad' } : { text: 'Not signed in', grade: '' };
  }

  return view ? health(view) : { text: 'Connecting …', grade: '' };
}

/** On a phone, the links scroll sideways. @param {HTMLElement | null} navigation */
function centerCurrent(navigation) {
  const link = navigation?.querySelector('[aria-current]');
  if (navigation && link instanceof HTMLElement) {
    navigation.scrollLeft = link.offsetLeft - navigation.offsetLeft - (navigation.clientWidth - link.offsetWidth) / 2;
  }
}

function ReadOnly() {
  return html`
    <${Dialog} title="Read-only">
      <p>Authentication is disabled on this cluster, so the console makes no changes by default.</p>
      <p>
        To make changes here, start the node with <code>--console=write</code>, or enable authentication with kvctl
        or PowerShell and then sign in.
      </p>
    <//>`;
}
