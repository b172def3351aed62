// Keyboard shortcuts: single keys that work unless the user is typing, and their list.

import { useLayoutEffect, useRef, useState } from '../lib/preact.hooks.js';
import { Dialog, openDialog } from './dialog.js';
import { checkBox } from './fields.js';
import { html } from './html.js';

/**
 * The description and the action of each key.
 * @typedef {Record<string, [string, () => unknown] | false | null>} Shortcuts
 */

const offKey = 'kv-no-shortcuts';

/** The shortcuts of each component on the page. @type {Set<{ current: Shortcuts }>} */
const offers = new Set();

/** Offers shortcuts for as long as a component is shown. @param {Shortcuts} shortcuts */
export function useShortcuts(shortcuts) {
  const offer = useRef(shortcuts);
  offer.current = shortcuts;
  useLayoutEffect(() => {
    offers.add(offer);
    return () => void offers.delete(offer);
  }, []);
}

export function showShortcuts() {
  return openDialog(ShortcutList, {});
}

function available() {
  const all = [...offers].flatMap(offer => Object.entries(offer.current));
  return all.flatMap(([key, shortcut]) => (shortcut ? [{ key, text: shortcut[0], act: shortcut[1] }] : []));
}

function ShortcutList() {
  const [isOn, setOn] = useState(localStorage.getItem(offKey) === null);
  /** @param {boolean} isWanted */
  const choose = isWanted => {
    setOn(isWanted);
    isWanted ? localStorage.removeItem(offKey) : localStorage.setItem(offKey, '1');
  };
  const lines = [
    ...available(),
    { text: 'Open or close the selected folder', key: '→ ←' },
    { text: 'Save an open form', key: 'Ctrl + Enter' },
    { text: 'Close a form or a menu', key: 'Esc' },
  ];
  const keysOf = (/** @type {string} */ keys) =>
    keys.split(' ').map(key => (key === '+' ? ' + ' : html`<kbd>${key}</kbd>`));
  return html`
    <${Dialog} title="Keyboard shortcuts">
      <dl class="shortcuts">${lines.map(
        ({ text, key }) => html`
        <div><dt>${text}</dt><dd>${keysOf(key)}</dd></div>`,
      )}</dl>
      <div onInput=${(/** @type {Event} */ event) => event.stopPropagation()}>
        ${checkBox('Enable single-key shortcuts', [isOn, choose])}
      </div>
    <//>`;
}

addEventListener('keydown', event => {
  const shortcut = available().find(({ key }) => key === event.key);
  const typing = 'input:not([type=checkbox], [type=range]), textarea, select, [popover]';
  const isTyping =
    document.querySelector('dialog[open]') || (event.target instanceof Element && event.target.closest(typing));
  const isOff = localStorage.getItem(offKey) !== null && event.key !== '?';
  if (shortcut && !(event.ctrlKey || event.altKey || event.metaKey || event.defaultPrevented || isTyping || isOff)) {
    event.preventDefault();
    shortcut.act();
  }
});
