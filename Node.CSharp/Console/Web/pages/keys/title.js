import { CopyButton } from '../../components/copy.js';
import { html } from '../../components/html.js';
import { addressOf, labelled } from '../../components/labels.js';
import { label, utf8 } from '../../text/bytes.js';
import { partsOf } from './view.js';

/** @import { Content } from '../../components/html.js' */

/**
 * Handles the click on a link within the page. With Ctrl, the link opens a tab as usual.
 * @type {(act: () => unknown) => (event: MouseEvent) => void}
 */
export const inPlace = act => event => {
  if (!event.ctrlKey && !event.metaKey) {
    event.preventDefault();
    act();
  }
};

/**
 * Names a key or folder, with links to the folders above it.
 * @type {(browser: import('./view.js').Browser, name: string, copyLabel: string) => Content}
 */
export function showTitle({ view, open }, name, copyLabel) {
  const parts = partsOf(name, view);
  const links = parts.slice(0, -1).map((part, at) => {
    const folder = parts.slice(0, at + 1).join('');
    const click = folder.startsWith(view.prefix) ? inPlace(() => open(folder, true)) : null;
    return html`<a href=${addressOf('keys', 'folder', folder)} onClick=${click}>${labelled(part)}</a>`;
  });
  return html`
    <h2 class="key">${links}${labelled(parts.at(-1) ?? '')}</h2>
    <${CopyButton} label=${copyLabel} text=${() => utf8(name) ?? label(name)} />`;
}
