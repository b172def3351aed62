// The fields of forms.

import { html } from './html.js';

/** @import { Content } from './html.js' */

/** @typedef {{ currentTarget: HTMLInputElement }} FieldEvent */

/** A value with its setter, as useState() returns it. @template T @typedef {readonly [T, (value: T) => void]} Field */

/** @type {(id: string, label: string, field: Field<string>, attributes?: object) => Content} */
export function textField(id, label, [value, set], attributes = {}) {
  return html`
    <label for=${id}>${label}</label>
    <input id=${id} autocapitalize="none" spellcheck=${false} ...${attributes} value=${value}
      onInput=${(/** @type {FieldEvent} */ event) => set(event.currentTarget.value)} />`;
}

/** @type {(label: string, field: Field<boolean>, isDisabled?: boolean) => Content} */
export function checkBox(label, [isChecked, set], isDisabled = false) {
  return html`
    <label class="check">
      <input type="checkbox" checked=${isChecked} disabled=${isDisabled}
        onInput=${(/** @type {FieldEvent} */ event) => set(event.currentTarget.checked)} />
      ${label}
    </label>`;
}

/**
 * The options are pairs of a value and its text.
 * @type {(id: string, label: string, field: Field<string>, options: string[][]) => Content}
 */
export function selectField(id, label, [value, set], options) {
  return html`
    <label for=${id}>${label}</label>
    <select id=${id} value=${value} onInput=${(/** @type {FieldEvent} */ event) => set(event.currentTarget.value)}>
      ${options.map(([choice, text]) => html`<option key=${choice} value=${choice}>${text}</option>`)}
    </select>`;
}

/**
 * The filter above a list. It reports its text when the user presses Enter or leaves it.
 * @param {{ label: string, initial: string, onChoose: (text: string, isEntered: boolean) => void,
 *   children?: Content }} props
 */
export function PrefixFilter({ label, initial, onChoose, children }) {
  /** @param {KeyboardEvent & FieldEvent} event */
  const press = event => {
    if (event.key === 'Enter') {
      onChoose(event.currentTarget.value, true);
    }
  };
  return html`
    <div class="find">
      <label for="prefix">${label}</label>
      <input type="search" id="prefix" defaultValue=${initial} autocapitalize="none" spellcheck=${false}
        onChange=${(/** @type {FieldEvent} */ event) => onChoose(event.currentTarget.value, false)}
          onKeyDown=${press} />
      ${children}
    </div>`;
}
