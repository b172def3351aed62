// Confirms and runs changes. A dialog first describes the change, and shows the equivalent commands.

import { ApiError, call, permissionDenied, user } from './api.js';
import { connected } from './commands.js';
import { copyButton, fill, make, notify, openDialog, setText } from './dom.js';

/** If describing a change takes longer than this, as for large values, wait until the user stops typing. */
const quickMs = 30;
const typingMs = 300;

/**
 * Asks for confirmation, and then runs a change.
 * @param title describes the change
 * @param change { fields: input elements, what(): a sentence, lines(): { kvctl, powershell }, or null if there are no such
 *   commands, act(closed): runs the change, done: the message afterwards, or a function that returns it for the result of act(),
 *   warning(): a problem that the user should know before, or null, button, isDangerous, isWide }. what() or lines() throws
 *   while the input is invalid, or Pending while it is incomplete. After an event "checked", they are called again.
 *   The signal "closed" fires with the end of the dialog. It must not abort a write, whose outcome would then be unknown.
 * @param signal closes the dialog
 */
export function proposeChange(
  title, { fields, what, lines, act, done, warning = () => null, button = title, isDangerous = false, isWide = false }, signal) {
  return new Promise(resolve => {
    const sentence = make('p', { class: 'what' });
    const warned = make('p', { class: 'notice warn', role: 'status', hidden: true });
    const kvctl = copyable('kvctl', describeNow);
    const powershell = copyable('PowerShell', describeNow);
    const fault = make('p', { class: 'fault', role: 'alert' });
    const commands = make('details', { open: !isWide && !matchMedia('(max-width: 40rem)').matches },
      make('summary', null, 'Equivalent commands'), kvctl.element, powershell.element);
    const apply = make('button', { class: isDangerous ? 'danger' : 'primary', type: 'submit', autofocus: !fields && !isDangerous }, button);
    const form = make('form', { oninput: describeSoon, onchecked: describe, onsubmit: submit, onkeydown: press },
      fields,
      sentence,
      commands);
    const closed = new AbortController();
    let isDone = false;
    /** Why the last attempt failed, until the user types something. */
    let failure = null;
    /** How long it took to describe the change, and the timer for the next time. */
    let [tookMs, waiting] = [0, null];
    const dialog = openDialog(title, form, close => [
      warned, fault, make('button', { onclick: close, autofocus: !fields && isDangerous }, 'Cancel'), apply,
    ], signal);
    dialog.classList.toggle('wide', isWide);
    apply.addEventListener('click', () => form.requestSubmit());
    dialog.addEventListener('close', () => {
      closed.abort();
      resolve(isDone);
    });
    describe();

    function describeSoon() {
      failure = null;
      clearTimeout(waiting);
      if (tookMs > quickMs) {
        waiting = setTimeout(describe, typingMs);
        kvctl.outdate();
        powershell.outdate();
      } else {
        describe();
      }
    }

    function describeNow() {
      if (waiting !== null) {
        clearTimeout(waiting);
        describe();
      }
    }

    function describe() {
      const started = performance.now();
      waiting = null;
      try {
        fill(sentence, what());
        const { kvctl: unix = null, powershell: windows = null } = lines() ?? {};
        commands.hidden = windows === null;
        kvctl.show(unix);
        powershell.show(windows && connected(windows));
        const problem = warning();
        warned.hidden = problem === null;
        fill(warned, problem);
        setText(apply, problem === null ? button : `${button} anyway`);
        apply.disabled = false;
        fill(fault, failure);
      } catch (error) {
        kvctl.outdate();
        powershell.outdate();
        fill(fault, failure && [failure, ' '], error instanceof Pending ? make('span', { class: 'muted' }, error.message) : explain(error));
        apply.disabled = true;
      }

      tookMs = performance.now() - started;
    }

    function press(event) {
      if (event.key === 'Enter' && (event.ctrlKey || event.metaKey) && !apply.disabled) {
        event.preventDefault();
        form.requestSubmit();
      }
    }

    async function submit(event) {
      event.preventDefault();
      const shown = apply.textContent;
      describeNow();
      // A problem that the user has not seen needs another confirmation.
      if (apply.disabled || apply.textContent !== shown) {
        return;
      }

      [apply.disabled, failure] = [true, null];
      try {
        const result = await act(closed.signal);
        isDone = true;
        dialog.close();
        notify(typeof done === 'function' ? done(result) : done);
      } catch (error) {
        if (dialog.open) {
          failure = explain(error);
          describe();
        } else if (error.name !== 'AbortError') {
          notify(`${title}: ${explain(error)}`, true);
        }
      }
    }
  });
}

/** Returns a user-friendly message for an error. */
export function explain(error) {
  return error instanceof ApiError && error.code === permissionDenied
    ? `${user() ?? 'You'} does not have permission to do this.`
    : error.message;
}

/**
 * Runs the operations in a transaction, but only if the key has not changed: modRevision is its expected revision, or 0
 * if it must not exist. Otherwise throws an error, and nothing is written.
 */
export async function guarded(key, modRevision, operation) {
  const { succeeded } = await call('/v3/kv/txn', {
    compare: [{ key: btoa(key), target: 'MOD', mod_revision: String(modRevision) }],
    success: [operation],
  });
  if (!succeeded) {
    throw new ConflictError('This key was changed by someone else, so nothing was saved.');
  }
}

/** The input is not complete yet, which is not an error. */
export class Pending extends Error {}

/** The key has changed since the user saw it. */
export class ConflictError extends Error {}

/** Creates a command with a button that copies it. Before that, update() brings an outdated command up to date. */
function copyable(name, update) {
  const line = make('code', { tabindex: 0, role: 'region', 'aria-label': `Command for ${name}` });
  const element = make('div', { class: 'line' },
    make('span', { class: 'muted' }, name), line, copyButton(`Copy the command for ${name}`, () => {
      update();
      return line.textContent;
    }));
  return {
    element,
    show(text) {
      element.hidden = text === null;
      setText(line, text ?? '');
    },
    outdate: () => setText(line, '…'),
  };
}
