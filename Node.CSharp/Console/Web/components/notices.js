// Temporary notifications, and the actions of buttons whose failure needs one.

import { endsLogin, explain } from '../api/errors.js';
import { Store, useStore } from '../api/store.js';
import { html } from './html.js';
import { pageSignal } from './visit.js';

/** @typedef {{ text: string, grade: 'good' | 'warn' | 'bad' }} Notice */

const notices = new Store({ all: /** @type {Notice[]} */ ([]) });

/** Errors remain until the user closes them. @type {(text: string, grade?: Notice['grade']) => void} */
export function notify(text, grade = 'good') {
  const notice = { text, grade };
  // An error that repeats is shown once.
  notices.set({ all: [...notices.state.all.filter(other => grade !== 'bad' || other.text !== text), notice] });
  if (grade !== 'bad') {
    setTimeout(() => remove(other => other === notice), 5_000);
  }
}

/** Removes the errors, which would otherwise remain for the next user of the tab. */
export function clearErrors() {
  remove(notice => notice.grade === 'bad');
}

/**
 * Runs the action of a button, which must not seem to do nothing if it fails. The signal fires when the user leaves
 * the page. The sign-in page explains an ended login.
 * @type {(act: (signal: AbortSignal) => Promise<unknown>, prefix?: string) => Promise<void>}
 */
export async function attempt(act, prefix = '') {
  const signal = pageSignal();
  try {
    await act(signal);
  } catch (error) {
    const isAborted = signal.aborted || (error instanceof DOMException && error.name === 'AbortError');
    if (!isAborted && !endsLogin(error)) {
      notify(prefix + explain(error), 'bad');
    }
  }
}

export function Notices() {
  /** @param {Notice} notice */
  const show = notice => html`
    <div key=${notice} class="notice ${notice.grade}">
      <span>${notice.text}</span>
      <button class="plain" aria-label="Close" onClick=${() => remove(other => other === notice)}>×</button>
    </div>`;
  return html`<div class="notices" role="status">${useStore(notices).all.map(show)}</div>`;
}

/** @param {(notice: Notice) => boolean} isRemoved */
function remove(isRemoved) {
  notices.set({ all: notices.state.all.filter(notice => !isRemoved(notice)) });
}
