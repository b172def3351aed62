// The search field and the buttons above the tree.

import { checkBox } from '../../components/fields.js';
import { useSettled } from '../../components/hooks.js';
import { html } from '../../components/html.js';
import { Menu } from '../../components/menu.js';
import { useShortcuts } from '../../components/shortcuts.js';
import { search } from '../../components/visit.js';
import { useLayoutEffect, useRef, useState } from '../../lib/preact.hooks.js';
import { addKey } from './edit.js';
import { activate } from './tree.js';

/** @import { Field, FieldEvent } from '../../components/fields.js' */

/** Delay after the last typed character before searching. */
const typingMs = 100;

/**
 * @param {{ browser: import('./view.js').Browser, tree: import('./tree-model.js').KeyTree, isRead: boolean,
 *   times: Field<boolean> }} props
 */
export function Toolbar({ browser, tree, isRead, times: [hasTimes, setHasTimes] }) {
  const { view, rights, change } = browser;
  const field = useRef(/** @type {HTMLInputElement | null} */ (null));
  const [typed, setTyped] = useState(view.search);
  /** The key with which the user has asked for the first match. The tree may still show an earlier search. */
  const [pressed, setPressed] = useState('');
  const settled = useSettled(typed, typingMs);
  useLayoutEffect(() => change({ search: settled }), [settled]);
  useLayoutEffect(() => {
    if (pressed && isRead && view.search === typed) {
      setPressed('');
      if (document.activeElement === field.current && tree.rows[0]?.item) {
        tree.element?.focus();
        pressed === 'Enter' ? activate(browser, tree, 0) : tree.go(0);
      }
    }
  });
  useLayoutEffect(() => {
    if (search.isWanted) {
      search.isWanted = false;
      field.current?.select();
    }
  }, []);
  /** @param {KeyboardEvent} event */
  const press = event => {
    if (event.key === 'ArrowDown' || event.key === 'Enter') {
      event.preventDefault();
      change({ search: typed });
      setPressed(event.key);
    }
  };
  /** @param {FieldEvent} event */
  const type = event => {
    setTyped(event.currentTarget.value);
    setPressed('');
  };
  const [add, travel] = [() => addKey(browser), () => setHasTimes(!hasTimes)];
  useShortcuts({ n: rights.changesAny && ['Add a key', add], t: ['Time travel', travel] });
  return html`
    <div class="toolbar">
      <input ref=${field} type="search" id="search" value=${typed} placeholder="Search by any part of a key"
        aria-label="Search"
        title="Search (/)" autocapitalize="none" spellcheck=${false} onInput=${type} onKeyDown=${press} />
      ${checkBox('Include values', [view.inValues, inValues => change({ inValues })])}
      <button aria-expanded=${hasTimes} title="Time travel (t)" onClick=${travel}>Time travel</button>
      <${Menu} label="Options">
        <label for="separator">Folder separator</label>
        <input id="separator" defaultValue=${view.separator} maxlength="8"
          onChange=${(/** @type {FieldEvent} */ event) => change({ separator: event.currentTarget.value })} />
      <//>
      ${rights.changesAny && html`<button class="primary" title="Add key (n)" onClick=${add}>Add key</button>`}
    </div>`;
}
