// Modal dialogs. They belong to the visit of a page, and not to a component, so that no refresh loses typed text.

import { Store, useSelection, useStore } from '../api/store.js';
import { useContext, useLayoutEffect, useRef, useState } from '../lib/preact.hooks.js';
import { createContext, h } from '../lib/preact.js';
import { html } from './html.js';
import { Silence } from './silence.js';
import { visit } from './visit.js';

/** @import { FunctionComponent } from '../lib/preact.js' */
/** @import { Content } from './html.js' */

/** @typedef {{ component: unknown, content: Content, close: (result?: unknown) => void }} OpenDialog */

export const dialogs = new Store({ open: /** @type {OpenDialog[]} */ ([]) });

const Current = createContext(/** @type {OpenDialog | null} */ (null));

// The first visit starts when the settings arrive, and the user may have opened the list of shortcuts before.
visit.subscribe(() => visit.state.number > 1 && closeDialogs());

/**
 * Opens a component that shows a Dialog. Resolves to the result with which it closes; null if the user cancels.
 * @type {<Props extends object>(component: FunctionComponent<Props>, props: Props) => Promise<unknown>}
 */
export function openDialog(component, props) {
  // A button that waits for the node before it opens the dialog receives both clicks of a double click.
  if (dialogs.state.open.some(other => other.component === component)) {
    return Promise.resolve(null);
  }

  return new Promise(resolve => {
    /** @type {OpenDialog} */
    const dialog = {
      component,
      content: h(component, props),
      close(result = null) {
        dialogs.set({ open: dialogs.state.open.filter(other => other !== dialog) });
        resolve(result);
      },
    };
    dialogs.set({ open: [...dialogs.state.open, dialog] });
  });
}

export function closeDialogs() {
  for (const dialog of dialogs.state.open) {
    dialog.close();
  }
}

export function Dialogs() {
  return useStore(dialogs).open.map(
    dialog => html`<${Current.Provider} key=${dialog} value=${dialog}>${dialog.content}<//>`,
  );
}

/** Returns close(result), and cancel(), which first asks about typed text. */
export function useDialog() {
  const dialog = /** @type {OpenDialog} */ (useContext(Current));
  const isTop = useSelection(dialogs, ({ open }) => open.at(-1) === dialog);
  const cancel = () => mayDiscard([...document.querySelectorAll('dialog')].at(-1)) && dialog.close();
  return { close: dialog.close, cancel, isTop };
}

/**
 * Only the content scrolls. Without buttons, the dialog has one that closes it.
 * @param {{ title: string, look?: string, isPending?: boolean, buttons?: Content, children: Content }} props
 */
export function Dialog({ title, look = '', isPending = false, buttons, children }) {
  const { close, cancel, isTop } = useDialog();
  const element = useRef(/** @type {HTMLDialogElement | null} */ (null));
  const [hasText, setHasText] = useState(false);
  useLayoutEffect(() => show(/** @type {HTMLDialogElement} */ (element.current)), []);
  /** Browsers send "cancel" only once, so Escape is handled as well. @param {KeyboardEvent} event */
  const dismiss = event => {
    // A file field also sends "cancel".
    if (event.key === 'Escape' || (event.type === 'cancel' && event.target === element.current)) {
      event.preventDefault();
      cancel();
    }
  };
  /** @param {{ target: HTMLElement }} event */
  const type = ({ target }) => target.matches('input, textarea') && !target.closest('.sign-in') && setHasText(true);
  return html`
    <dialog ref=${element} class=${look} aria-label=${title} data-unsaved=${hasText || null}
      data-pending=${isPending || null} onInput=${type} onCancel=${dismiss} onKeyDown=${dismiss}
        onClose=${() => close()}>
      ${isTop && html`<${Silence} />`}
      <h2>${title}</h2>
      <div class="content">${children}</div>
      <div class="buttons">${buttons ?? html`<button onClick=${cancel}>Close</button>`}</div>
    </dialog>`;
}

/** Returns a function that closes the dialog, and so gives the focus back. @param {HTMLDialogElement} dialog */
function show(dialog) {
  dialog.showModal();
  // If the content scrolls, browsers focus it instead of its first field.
  if (document.activeElement?.matches('.content')) {
    /** @type {HTMLElement | null} */ (dialog.querySelector('input, textarea, select'))?.focus();
  }

  const field = document.activeElement;
  if (field instanceof HTMLInputElement && !field.hasAttribute('type')) {
    // Browsers put the cursor before the text.
    field.setSelectionRange(field.value.length, field.value.length);
  }

  return () => dialog.close();
}

/** @param {Element} [part] */
export function hasUnsaved(part = document.body) {
  return part.matches('[data-unsaved], :has([data-unsaved])');
}

/** Whether there is no unsaved text in a part of the page, or the user agrees to discard it. @param {Element} [part] */
export function mayDiscard(part) {
  const question = document.querySelector('[data-pending]')
    ? 'Closing does not stop this change. If it fails, the text that you have typed is lost. Close anyway?'
    : 'Discard unsaved changes?';
  return !hasUnsaved(part) || confirm(question);
}
