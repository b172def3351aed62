// The forms to sign in.

import { cluster, loadSettings, settings } from '../api/cluster.js';
import { asError, codeOf, codes, explain, isUnavailable, sentenceOf } from '../api/errors.js';
import { signIn, signInWithDomain } from '../api/session.js';
import { Store, useSelection, useStore } from '../api/store.js';
import { Dialog, useDialog } from '../components/dialog.js';
import { textField } from '../components/fields.js';
import { html } from '../components/html.js';
import { clearErrors } from '../components/notices.js';
import { openPage } from '../components/visit.js';
import { useLayoutEffect, useRef, useState } from '../lib/preact.hooks.js';

/** The user of the last login, and why it has ended. */
export const lastLogin = new Store({ name: '', reason: '', grade: 'warn' });

const noQuorum = 'You cannot sign in until the cluster has a quorum again.';

export function SignInPage() {
  const { reason, grade } = useStore(lastLogin);
  useLayoutEffect(clearErrors, []);
  const enter = () => {
    clearErrors();
    openPage();
  };
  return html`
    <div class="sign-in card">
      <h1>Sign in</h1>
      <p class="muted">
        Authentication is enabled on this cluster. Your permissions determine what you can see and change.
      </p>
      ${reason && html`<p class="notice ${grade}" role="status">${reason}</p>`}
      <${SignInForm} onDone=${enter} />
    </div>`;
}

/** Lets the user sign in again without closing an open form. */
export function SignInDialog() {
  const { close } = useDialog();
  return html`
    <${Dialog} title="Sign in again" look="sign-in" buttons=${html`<button onClick=${() => close()}>Later</button>`}>
      <p>${lastLogin.state.reason || 'You must sign in.'} The text that you have typed is kept.</p>
      <${SignInForm} onDone=${() => close()} />
    <//>`;
}

/** @param {{ onDone: () => void }} props */
function SignInForm({ onDone }) {
  const [known] = useState(lastLogin.state.name);
  const [name, password] = [useState(known), useState('')];
  const [fault, setFault] = useState('');
  const [isBusy, setBusy] = useState(false);
  const hasQuorum = useSelection(cluster, () => settings.outage !== 'quorum');
  const [nameField, passwordField] = [
    useRef(/** @type {HTMLInputElement | null} */ (null)),
    useRef(/** @type {HTMLInputElement | null} */ (null)),
  ];
  useLayoutEffect(() => (known ? passwordField : nameField).current?.focus(), []);
  useLayoutEffect(() => setFault(shown => (hasQuorum && shown === noQuorum ? '' : shown)), [hasQuorum]);

  /** @type {(logIn: () => Promise<void>, describe: (error: unknown) => string) => Promise<void>} */
  const run = async (logIn, describe) => {
    setBusy(true);
    setFault('');
    try {
      await logIn();
      onDone();
    } catch (error) {
      setFault(describe(error));
      setBusy(false);
      passwordField.current?.select();
    }
  };
  /** @param {Event} event */
  const submit = event => {
    event.preventDefault();
    void run(() => signInIfPossible(name[0], password[0]), explainPasswordFailure);
  };
  // The field may still show the user of an earlier session, whose rules need not admit this account.
  const signInAsAccount = () =>
    run(() => signInWithDomain(name[0] === known ? '' : name[0].trim()), explainDomainFailure);
  return html`
    <form onSubmit=${submit}>
      ${
        settings.hasKerberos &&
        html`
        <button type="button" class="domain" disabled=${isBusy}
          onClick=${signInAsAccount}>Sign in with your domain account</button>`
      }
      ${textField('user-name', 'User', name, { ref: nameField, autocomplete: 'username', required: true })}
      ${textField('user-password', 'Password', password, {
        ref: passwordField,
        type: 'password',
        autocomplete: 'current-password',
        autofocus: known !== '',
      })}
      <p class="fault" role="alert">${fault}</p>
      <button class="primary" disabled=${isBusy}>Sign in</button>
    </form>`;
}

/** @type {(name: string, password: string) => Promise<void>} */
async function signInIfPossible(name, password) {
  await loadSettings();
  // Without a quorum, the request could only time out.
  if (settings.outage === 'quorum') {
    throw new Error(noQuorum);
  }

  await signIn(name, password);
}

/** @param {unknown} error */
function explainPasswordFailure(error) {
  return isUnavailable(error)
    ? `The password could not be checked (${asError(error).message}). Try again, or use another member.`
    : explain(error);
}

/** There is no session yet that could have ended, so the member's reason applies. @param {unknown} error */
function explainDomainFailure(error) {
  return codeOf(error) === codes.unauthenticated
    ? `${sentenceOf(error)} Also check that your browser may send Kerberos tickets to this site.`
    : explain(error);
}
