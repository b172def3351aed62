// Confirms and runs changes. A dialog first describes the change, and shows the equivalent commands.

import { ApiError, endsLogin, permissionDenied, settings, unavailable, user } from './api.js';
import { fromText } from './bytes.js';
import { connected, powershellText } from './commands.js';
import { copyButton, fill, make, notify, openDialog, setText, update } from './dom.js';

/** If describing a change takes longer than this, as for large values, wait until the user stops typing. */
const quickMs = 30;
const typingMs = 300;

/** The limit of the node. */
const commentBytesMax = 1_000;

/**
 * Asks for confirmation, and then runs a change.
 * @param title describes the change
 * @param change { fields: input elements, what(): a sentence, lines(comment): { kvctl, powershell }, or null if there
 *   are no such commands, act(closed, comment): runs the change,
 *   done: the message afterwards, or a function that returns it for the result of act(),
 *   warning(): a problem that the user should know before, or null, button, isDangerous, isWide,
 *   hasComment, comment: its initial text, isDownload, followsCluster: what() depends on the state of the cluster,
 *   and explains an outage itself, results: elements below the description }. what() or lines() throws
 *   while the input is invalid, or Pending while it is incomplete. After an event "checked", they are called again.
 *   The signal "closed" fires with the end of the dialog. It must not abort a write, whose outcome would then be unknown.
 * @param signal closes the dialog
 */
export function proposeChange(title, change, signal) {
  const { fields, results, what, lines, act, done, warning = () => null, button = title } = change;
  const { isDangerous = false, isWide = false, hasComment = false, isDownload = false } = change;
  const { followsCluster = false } = change;
  // A button that waits for the node before it opens the dialog receives both clicks of a double click.
  if (document.querySelector(`dialog[open][aria-label="${CSS.escape(title)}"]`)) {
    return Promise.resolve(false);
  }

  return new Promise(resolve => {
    const sentence = make('p', { class: 'what' });
    const warned = make('p', { class: 'notice warn', role: 'status', hidden: true });
    const kvctl = copyable('kvctl', describeNow);
    const powershell = copyable('PowerShell', describeNow);
    const fault = make('p', { class: 'fault', role: 'alert' });
    const commands = make('details', { open: !isWide && !matchMedia('(max-width: 40rem)').matches },
      make('summary', null, 'Equivalent commands'), kvctl.element, powershell.element);
    const apply = make('button', { class: isDangerous ? 'danger' : 'primary', type: 'submit', autofocus: !fields && !isDangerous }, button);
    const comment = make('input', { id: 'change-comment', autocomplete: 'off', value: change.comment });
    const override = make('button', { type: 'button', class: 'danger', onclick: leaveConflict });
    const choice = make('p', { hidden: true }, override);
    const form = make('form', { oninput: describeSoon, onchecked: describe, onsubmit: submit, onkeydown: press },
      fields,
      sentence,
      results,
      hasComment && [make('label', { for: 'change-comment' }, 'Comment (optional)'), comment],
      commands);
    const closed = new AbortController();
    let [isDone, isRunning] = [false, false];
    /** While there is a ConflictError, only its own button continues, so a second click cannot overwrite. */
    let conflict = null;
    /** Why the last attempt failed, until the user types something. */
    let failure = null;
    /** How long it took to describe the change, and the timer for the next time. */
    let [tookMs, waiting] = [0, null];
    const cancel = make('button', { autofocus: !fields && isDangerous }, 'Cancel');
    const dialog = openDialog(title, form, close => {
      cancel.addEventListener('click', close);
      return [warned, fault, choice, cancel, apply];
    }, signal);
    dialog.classList.toggle('wide', isWide);
    // The first click of a double click may have changed what the button does.
    apply.addEventListener('click', event => event.detail > 1 || form.requestSubmit());
    dialog.addEventListener('close', () => {
      closed.abort();
      resolve(isDone);
    });
    let { outage } = settings;
    addEventListener('cluster', () => {
      if (!isRunning && (followsCluster || outage !== settings.outage)) {
        ({ outage } = settings);
        describe();
      }
    }, { signal: closed.signal });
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
      // If what() throws, the previous sentence must not remain.
      let described = null;
      try {
        if (settings.outage === 'quorum' && !isDownload && !followsCluster) {
          throw new Error('The cluster has no quorum, so it cannot make this change. Start the missing members first.');
        }

        described = what();
        if (fromText(comment.value).length > commentBytesMax) {
          throw new Error(`A comment can have at most ${commentBytesMax.toLocaleString('en')} bytes.`);
        }

        conflict = conflict?.applies() ? conflict : null;
        const { kvctl: unix = null, powershell: windows = null } = lines(fromText(comment.value)) ?? {};
        commands.hidden = windows === null;
        kvctl.show(unix);
        powershell.show(windows && connected(windows + commentParameter()));
        const problem = warning();
        warned.hidden = problem === null;
        update(warned, problem);
        setText(apply, problem === null ? button : `${button} anyway`);
        apply.disabled = isRunning || conflict !== null;
        choice.hidden = !conflict?.button;
        setText(override, conflict?.button ?? '');
        update(fault, conflict?.message ?? failure);
      } catch (error) {
        kvctl.outdate();
        powershell.outdate();
        update(fault, failure && [failure, ' '], error instanceof Pending ? make('span', { class: 'muted' }, error.message) : explain(error));
        [apply.disabled, choice.hidden, warned.hidden] = [true, true, true];
      }

      update(sentence, described);
      tookMs = performance.now() - started;
    }

    function commentParameter() {
      return comment.value === '' ? '' : ` -Comment ${powershellText(fromText(comment.value))}`;
    }

    function leaveConflict(event) {
      if (event.detail > 1) {
        return;
      }

      const { accept, writes } = conflict;
      conflict = null;
      accept();
      describe();
      if (writes) {
        form.requestSubmit();
      }
    }

    function press(event) {
      // Browsers submit on Enter only if a form has one field. The editor's key comes before its value.
      const isLine = event.target.matches('input:not([type]), input[type=password]');
      const isFinal = event.target === comment || (isLine && !form.querySelector('textarea'));
      const submits = event.ctrlKey || event.metaKey || (isFinal && !event.isComposing);
      if (event.key === 'Enter' && submits && !apply.disabled) {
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

      [apply.disabled, isRunning, failure] = [true, true, null];
      const unlock = isDownload ? null : lock();
      try {
        const result = await act(closed.signal, comment.value.toWellFormed());
        isDone = true;
        dialog.close();
        notify(typeof done === 'function' ? done(result) : done);
      } catch (error) {
        isRunning = false;
        unlock?.();
        report(isDownload ? error : withOutcome(error));
      }
    }

    /** A pending write takes no more input, and cannot be cancelled. Returns a function that unlocks the dialog. */
    function lock() {
      // Unlike a disabled field, a read-only one keeps the focus, and its text can be copied.
      const locks = [...form.elements]
        .map(field => [field, field.matches(':read-write') ? 'readOnly' : 'disabled'])
        .filter(([field, property]) => !field[property]);
      const set = isLocked => {
        locks.forEach(([field, property]) => {
          field[property] = isLocked;
        });
        setText(cancel, isLocked ? 'Close' : 'Cancel');
        dialog.toggleAttribute('data-pending', isLocked);
      };
      set(true);
      return () => set(false);
    }

    function report(error) {
      if (dialog.open) {
        conflict = error instanceof ConflictError ? error : null;
        failure = conflict ? null : explain(error);
        describe();
      } else if (endsLogin(error)) {
        notify(`${title}: not done, because your session has ended.`, false, 'warn');
      } else if (error.name !== 'AbortError') {
        notify(`${title}: ${explain(error)}`, true);
      }
    }
  });
}

/** A write whose response is missing or late may still have been applied. */
function withOutcome(error) {
  const isOpen = error.isLost || (error.code === unavailable && error.reason.includes('timed out'));
  return isOpen ? new UnknownOutcome(error.message, 'Check the result before you repeat it.') : error;
}

/** Shows an error as a notice, unless the user has left the page. The sign-in page explains an ended login. */
export function notifyFailure(error, signal, prefix = '') {
  if (!signal.aborted && !endsLogin(error)) {
    notify(prefix + explain(error), true);
  }
}

/** Returns a user-friendly message for an error. */
export function explain(error) {
  if (endsLogin(error)) {
    return 'Your session has ended. Sign in, and then try again.';
  }

  if (!(error instanceof ApiError)) {
    return error.message;
  }

  // etcd's text names no cause. Kv's own refusals do, so they are shown.
  if (error.code === permissionDenied && error.reason.includes('permission denied')) {
    return `${user() ?? 'You'} does not have permission to do this.`;
  }

  const sentence = sentenceOf(error);
  return error.code === unavailable ? `${sentence} Try again, or use another member.` : sentence;
}

export function sentenceOf(error) {
  return error.message.replace(/^./, first => first.toUpperCase()).replace(/\.?$/, '.');
}

/** The input is not complete yet, which is not an error. */
export class Pending extends Error {}

/**
 * Something has changed since the user saw it. The dialog stays blocked while applies() is true, unless the
 * user presses the named button. That calls accept(), and also submits the form if "writes" is set.
 */
export class ConflictError extends Error {
  constructor(message, { button = null, accept = () => {}, applies = () => true, writes = false } = {}) {
    super(message);
    Object.assign(this, { button, accept, applies, writes });
  }
}

export class UnknownOutcome extends Error {
  constructor(reason, advice) {
    super(`The change may or may not have been applied (${reason}). ${advice}`);
  }
}

/** Creates a command with a button that copies it. Before that, refresh() brings an outdated command up to date. */
function copyable(name, refresh) {
  const line = make('code', { tabindex: 0, role: 'region', 'aria-label': `Command for ${name}` });
  const element = make('div', { class: 'line' },
    make('span', { class: 'muted' }, name), line, copyButton(`Copy the command for ${name}`, () => {
      refresh();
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
