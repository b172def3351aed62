import { useId, useRef } from '../lib/preact.hooks.js';
import { html } from './html.js';

/** @import { Content } from './html.js' */

/**
 * The text of an item and its action. Other values are left out.
 * @typedef {[string, () => unknown] | false | null | undefined} MenuItem
 */

/** A button with a menu. @param {{ label: string, items?: MenuItem[], children?: Content }} props */
export function Menu({ label, items = [], children }) {
  const id = useId();
  const list = useRef(/** @type {HTMLElement | null} */ (null));
  /** @type {(act: () => unknown) => void} */
  const choose = act => {
    list.current?.hidePopover();
    act();
  };
  const buttons = items.map(
    item => item && html`<button key=${item[0]} type="button" onClick=${() => choose(item[1])}>${item[0]}</button>`,
  );
  return html`
    <span>
      <button type="button" class="icon more" aria-label=${label} title=${label} popovertarget=${id} />
      <div id=${id} ref=${list} popover="auto" class="menu card" onKeyDown=${move} onToggle=${place}>
        ${buttons}${children}
      </div>
    </span>`;
}

/**
 * Puts the menu below its button, or above it if there is no room.
 * @param {ToggleEvent & { target: HTMLElement }} event
 */
function place({ newState, target: list }) {
  if (newState !== 'open' || !list.previousElementSibling) {
    return;
  }

  const { right, top, bottom } = list.previousElementSibling.getBoundingClientRect();
  const isAbove = bottom + list.offsetHeight + 12 > innerHeight && top > list.offsetHeight;
  list.style.left = `${Math.max(8, right - list.offsetWidth)}px`;
  list.style.top = `${isAbove ? top - list.offsetHeight - 4 : bottom + 4}px`;
  /** @type {HTMLElement | null} */ (list.querySelector('button, input'))?.focus();
  const closed = new AbortController();
  list.addEventListener('toggle', () => closed.abort(), { once: true });
  /** @param {Event} event */
  const hide = ({ target }) => (target instanceof Node && list.contains(target)) || list.hidePopover();
  addEventListener('scroll', hide, { capture: true, signal: closed.signal });
}

/** @param {KeyboardEvent & { currentTarget: HTMLElement }} event */
function move(event) {
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  const buttons = [...event.currentTarget.querySelectorAll('button')];
  const at = buttons.indexOf(/** @type {HTMLButtonElement} */ (document.activeElement));
  if (step && at >= 0) {
    event.preventDefault();
    buttons.at((at + step) % buttons.length)?.focus();
  }
}
