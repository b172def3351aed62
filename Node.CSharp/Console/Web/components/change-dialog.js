// Confirms and runs a change. The dialog first describes the change, and shows the equivalent commands.

import { cluster, settings } from '../api/cluster.js';
import { ApiError, ConflictError, endsLogin, explain, isUnavailable, Pending, UnknownOutcome } from '../api/errors.js';
import { useSelection } from '../api/store.js';
import { useLayoutEffect, useRef, useState } from '../lib/preact.hooks.js';
import { fromText } from '../text/bytes.js';
import { connected, powershellText } from '../text/commands.js';
import { showNumber } from '../text/format.js';
import { CommandLine } from './copy.js';
import { Dialog, openDialog, useDialog } from './dialog.js';
import { textField } from './fields.js';
import { useSignal } from './hooks.js';
import { html } from './html.js';
import { muted } from './labels.js';
import { notify } from './notices.js';

/** @import { Commands } from '../text/commands.js' */
/** @import { Content } from './html.js' */

/**
 * @typedef {object} Change
 * @property {string} title
 * @property {Content} [fields]
 * @property {() => Content} what returns a sentence; throws while the input is invalid,
 *   or Pending while it is incomplete
 * @property {(comment: string) => Commands | null} lines
 * @property {() => string | null} [warning] a problem that the user should know before
 * @property {Content} [results] shown below the sentence
 * @property {(comment: string, closed: AbortSignal) => Promise<string>} act makes the change, and returns the message
 *   for its success. The signal must not abort a write, whose outcome would then be unknown
 * @property {unknown} [result] what the dialog resolves to after the change
 * @property {unknown} [subject] a conflict ends when this value changes
 * @property {string} [comment] the initial comment; without it, the change takes none
 * @property {string} [button]
 * @property {boolean} [isDangerous]
 * @property {boolean} [isWide]
 * @property {boolean} [isDownload]
 * @property {boolean} [followsCluster] what() depends on the state of the cluster, and explains an outage itself
 */

/** The limit of the node. */
const commentBytesMax = 1_000;

/**
 * Opens the dialog for a change without fields. Resolves to its result; null if the user cancels.
 * @param {Change} change
 */
export function proposeChange(change) {
  return openDialog(ChangeDialog, { change });
}

/** Shows the dialog from a component that has the state of the fields. @type {(change: Change) => Content} */
export const changeDialog = change => html`<${ChangeDialog} change=${change} />`;

/** @param {{ change: Change }} props */
function ChangeDialog({ change }) {
  const { title, fields, isDangerous = false, isWide = false, button = title } = change;
  useSelection(cluster, state => (change.followsCluster ? state : settings.outage));
  const { cancel } = useDialog();
  const form = useRef(/** @type {HTMLFormElement | null} */ (null));
  const fault = useRef(/** @type {HTMLElement | null} */ (null));
  const comment = useState(change.comment ?? '');
  const { isRunning, failure, conflict, run, forget } = useRun(change, comment[0]);
  const { sentence, commands, warning, obstacle } = describe(change, fromText(comment[0]));
  const isLocked = isRunning && !change.isDownload;
  const isBlocked = isRunning || obstacle !== null;
  useLayoutEffect(() => (isLocked && form.current ? lock(form.current) : undefined), [isLocked]);
  useLayoutEffect(() => {
    // The button has lost the focus while it was disabled.
    if ((failure || conflict) && document.activeElement?.matches('body, :disabled')) {
      fault.current?.focus();
    }
  }, [failure, conflict]);

  /** @param {Event} event */
  const submit = event => {
    event.preventDefault();
    if (!isBlocked && !conflict) {
      void run();
    }
  };
  /** Only this button continues after a conflict, so a second click cannot overwrite. @param {MouseEvent} event */
  const leaveConflict = event => {
    if (event.detail <= 1) {
      forget();
      (conflict?.wayOut?.accept ?? run)();
    }
  };
  // The first click of a double click may have changed what the button does.
  const confirm = (/** @type {MouseEvent} */ event) => event.detail > 1 || form.current?.requestSubmit();
  const commentField = textField('change-comment', 'Comment (optional)', comment, { autocomplete: 'off' });
  const buttons = html`
    <p class="notice warn" role="status" hidden=${!warning}>${warning}</p>
    <p ref=${fault} class="fault" role="alert" tabindex="-1">${showFault(obstacle, failure, conflict)}</p>
    ${
      !obstacle &&
      conflict?.wayOut &&
      html`
      <p><button type="button" class="danger" onClick=${leaveConflict}>${conflict.wayOut.button}</button></p>`
    }
    <button autofocus=${!fields && isDangerous} onClick=${cancel}>${isLocked ? 'Close' : 'Cancel'}</button>
    <button class=${isDangerous ? 'danger' : 'primary'} type="submit" autofocus=${!fields && !isDangerous}
      disabled=${isBlocked || conflict !== null} onClick=${confirm}>${warning ? `${button} anyway` : button}</button>`;
  return html`
    <${Dialog} title=${title} look=${isWide ? 'wide' : ''} isPending=${isLocked} buttons=${buttons}>
      <form ref=${form} onInput=${() => failure && forget()} onSubmit=${submit} onKeyDown=${submitOnEnter}>
        ${fields}
        <p class="what">${sentence}</p>
        ${change.results}
        ${change.comment !== undefined && commentField}
        <${Equivalents} commands=${obstacle ? undefined : commands} isWide=${isWide} />
      </form>
    <//>`;
}

/**
 * Runs a change, and keeps its failure.
 * @type {(change: Change, comment: string) => { isRunning: boolean, failure: string | null,
 *   conflict: ConflictError | null, run: () => Promise<void>, forget: () => void }}
 */
function useRun({ title, act, result = true, subject, isDownload }, comment) {
  const { close } = useDialog();
  const closed = useSignal([]);
  const [isRunning, setRunning] = useState(false);
  const [failed, setFailed] = useState(/** @type {{ error: unknown } | null} */ (null));
  useLayoutEffect(() => setFailed(null), [subject]);
  const conflict = failed?.error instanceof ConflictError ? failed.error : null;
  return {
    isRunning,
    failure: failed && !conflict ? explain(failed.error) : null,
    conflict,
    run,
    forget: () => setFailed(null),
  };

  async function run() {
    setRunning(true);
    setFailed(null);
    try {
      const message = await act(comment.toWellFormed(), closed);
      close(result);
      notify(message);
    } catch (cause) {
      const error = isDownload ? cause : withOutcome(cause);
      setRunning(false);
      setFailed({ error });
      if (closed.aborted && endsLogin(error)) {
        notify(`${title}: not done, because your session has ended.`, 'warn');
      } else if (closed.aborted && !isDownload) {
        notify(`${title}: ${explain(error)}`, 'bad');
      }
    }
  }
}

/**
 * @type {(change: Change, comment: string) => { sentence: Content, commands?: Commands | null, warning?: string | null,
 *   obstacle: unknown }}
 */
function describe({ what, lines, warning, isDownload, followsCluster }, comment) {
  let sentence = null;
  try {
    if (settings.outage === 'quorum' && !isDownload && !followsCluster) {
      throw new Error('The cluster has no quorum, so it cannot make this change. Start the missing members first.');
    }

    sentence = what();
    if (comment.length > commentBytesMax) {
      throw new Error(`A comment can have at most ${showNumber(commentBytesMax)} bytes.`);
    }

    const own = lines(comment);
    const parameter = comment && ` -Comment ${powershellText(comment)}`;
    const commands = own && { ...own, powershell: connected(own.powershell + parameter) };
    return { sentence, commands, warning: warning?.(), obstacle: null };
  } catch (obstacle) {
    return { sentence, obstacle };
  }
}

/** @type {(obstacle: unknown, failure: string | null, conflict: ConflictError | null) => Content} */
function showFault(obstacle, failure, conflict) {
  if (obstacle === null) {
    return conflict?.message ?? failure;
  }

  return [failure && `${failure} `, obstacle instanceof Pending ? muted(obstacle.message) : explain(obstacle)];
}

/**
 * The commands are undefined while the input is incomplete, and null if there are none.
 * @param {{ commands?: Commands | null, isWide: boolean }} props
 */
function Equivalents({ commands = { kvctl: '…', powershell: '…' }, isWide }) {
  const [isOpenAtFirst] = useState(() => !isWide && !matchMedia('(max-width: 40rem)').matches);
  /** @type {(name: string, command?: string | null) => Content} */
  const line = (name, command) =>
    command && html`<${CommandLine} name=${name} label="for ${name}" command=${command} />`;
  return html`
    <details open=${isOpenAtFirst} hidden=${commands === null}>
      <summary>Equivalent commands</summary>
      ${line('kvctl', commands?.kvctl)}${line('PowerShell', commands?.powershell)}
    </details>`;
}

/**
 * Browsers submit on Enter only if a form has one field.
 * @param {KeyboardEvent & { target: HTMLElement, currentTarget: HTMLFormElement }} event
 */
function submitOnEnter(event) {
  const { target, currentTarget: form } = event;
  const isLine = target.matches('input:not([type]), input[type=password]');
  // The editor's key comes before its value.
  const isFinal = target.id === 'change-comment' || (isLine && !form.querySelector('textarea'));
  if (event.key === 'Enter' && (event.ctrlKey || event.metaKey || (isFinal && !event.isComposing))) {
    event.preventDefault();
    form.requestSubmit();
  }
}

/**
 * A pending write takes no more input. Unlike a disabled field, a read-only one keeps the focus, and its text can be
 * copied. Returns a function that unlocks the form.
 * @param {HTMLFormElement} form
 */
function lock(form) {
  const locks = [...form.elements]
    .map(field => ({ field, attribute: field.matches(':read-write') ? 'readonly' : 'disabled' }))
    .filter(({ field, attribute }) => !field.hasAttribute(attribute));
  /** @param {boolean} isLocked */
  const set = isLocked => {
    for (const { field, attribute } of locks) {
      field.toggleAttribute(attribute, isLocked);
    }
  };
  set(true);
  return () => set(false);
}

/** A write whose response is missing or late may still have been applied. @param {unknown} error */
function withOutcome(error) {
  return error instanceof ApiError && (error.isLost || (isUnavailable(error) && error.reason.includes('timed out')))
    ? new UnknownOutcome(error.message, 'Check the result before you repeat it.')
    : error;
}
