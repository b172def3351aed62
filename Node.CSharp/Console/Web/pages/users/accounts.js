// Adds and deletes users and roles, sets passwords, and switches authentication on and off.

import { call, query } from '../../api/calls.js';
import { loadSettings, settings } from '../../api/cluster.js';
import { Pending } from '../../api/errors.js';
import { user } from '../../api/login.js';
import { changeDialog, proposeChange } from '../../components/change-dialog.js';
import { textField } from '../../components/fields.js';
import { openPage } from '../../components/visit.js';
import { useState } from '../../lib/preact.hooks.js';
import { fromText, label } from '../../text/bytes.js';
import { kvctl, powershellText, withArguments } from '../../text/commands.js';
import { rolesOf } from './read.js';

/** The limit of bcrypt. */
const passwordBytesMax = 72;

/** A password must not appear in the history of a shell, so the commands ask for it. */
const prompt = "(Read-Host 'New password' -AsSecureString)";

/** @param {AbortSignal} signal */
export async function switchAuthentication(signal) {
  const isOn = settings.hasUsers;
  const isPossible = isOn || (await hasAdministrator(signal));
  const verb = isOn ? 'Disable' : 'Enable';
  const done = isOn
    ? 'Authentication is disabled. Anyone can read and write everything.'
    : 'Authentication is enabled. All clients must sign in.';
  const isDone = await proposeChange({
    title: `${verb} authentication`,
    what() {
      if (!isPossible) {
        throw new Error('Add the user root and grant it the role root first.');
      }

      return isOn
        ? 'Anyone who can reach a member will be able to read and write everything. Users and roles are kept.'
        : 'Every client must sign in from now on, including you.';
    },
    lines: () => ({ kvctl: kvctl(`auth ${verb.toLowerCase()}`), powershell: `${verb}-KvAuthentication` }),
    act: () => call(`/v3/auth/${verb.toLowerCase()}`).then(() => done),
    isDangerous: true,
  });
  if (isDone) {
    await loadSettings();
    openPage();
  }
}

/** @param {AbortSignal} signal */
async function hasAdministrator(signal) {
  const { users = [] } = await query('/v3/auth/user/list', {}, signal);
  return users.includes('root') && (await rolesOf('root', signal)).includes('root');
}

export function AddUserDialog() {
  const [name, password] = [useName(), usePassword('Password')];
  return changeDialog({
    title: 'Add a user',
    fields: [name.field, password.fields],
    what() {
      password.check();
      return `This adds the user ${label(name.read())}, who has no permissions until you grant a role.`;
    },
    lines: () => ({
      kvctl: withArguments('user add', [name.read()]),
      powershell: `New-KvUser ${powershellText(name.read())} ${prompt}`,
    }),
    act: () => call('/v3/auth/user/add', { name: name.text, password: password.text }).then(() => 'User added.'),
    button: 'Add',
  });
}

export function AddRoleDialog() {
  const name = useName();
  return changeDialog({
    title: 'Add a role',
    fields: name.field,
    what: () => `This adds the role ${label(name.read())}, which has no permissions until you grant some.`,
    lines: () => ({
      kvctl: withArguments('role add', [name.read()]),
      powershell: `New-KvRole ${powershellText(name.read())}`,
    }),
    act: () => call('/v3/auth/role/add', { name: name.text }).then(() => 'Role added.'),
    button: 'Add',
  });
}

/** @param {{ name: string }} props */
export function PasswordDialog({ name }) {
  const password = usePassword('New password');
  const bytes = fromText(name);
  return changeDialog({
    title: 'Set a new password',
    fields: password.fields,
    what() {
      password.check();
      return `This changes the password of ${label(bytes)}, who must sign in again.`;
    },
    lines: () => ({
      kvctl: withArguments('user passwd', [bytes]),
      powershell: `Set-KvUser ${powershellText(bytes)} ${prompt}`,
    }),
    act: () =>
      call('/v3/auth/user/changepw', { name, password: password.text, mustTakeEffect: true }).then(
        () => 'Password changed.',
      ),
    button: 'Change',
  });
}

/** @type {(kind: 'user' | 'role', name: string) => Promise<unknown>} */
export function remove(kind, name) {
  const [bytes, isUser] = [fromText(name), kind === 'user'];
  const noun = isUser ? 'User' : 'Role';
  return proposeChange({
    title: `Delete a ${kind}`,
    what: () => `This deletes the ${kind} ${label(bytes)}${isUser ? '' : ' and revokes it from all users'}.`,
    warning: () =>
      isUser && name === user() ? 'This is your own user. You will be signed out, and cannot sign in again.' : null,
    lines: () => ({
      kvctl: withArguments(`${kind} delete`, [bytes]),
      powershell: `Remove-Kv${noun} ${powershellText(bytes)}`,
    }),
    act: () => call(`/v3/auth/${kind}/delete`, isUser ? { name } : { role: name }).then(() => `${noun} deleted.`),
    button: 'Delete',
    isDangerous: true,
  });
}

/** Asks for the name of a new user or role. read() returns its bytes, and throws while it is invalid. */
function useName() {
  const [text, setText] = useState('');
  const read = () => {
    // With a space at an end, it would look like another name.
    if (text !== text.trim()) {
      throw new Error('A name cannot begin or end with a space. Remove the space.');
    }

    if (text === '') {
      throw new Error('Enter a name.');
    }

    return fromText(text);
  };
  return { field: textField('name', 'Name', [text, setText], { required: true }), text, read };
}

/** Asks for a password twice, because a typing error would lock its user out. @param {string} name */
function usePassword(name) {
  const [first, second] = [useState(''), useState('')];
  const attributes = { type: 'password', autocomplete: 'new-password', required: true };
  const check = () => {
    if (first[0] !== second[0]) {
      throw new Pending('Type the same password twice.');
    }

    if (fromText(first[0]).length > passwordBytesMax) {
      throw new Error(`A password can have at most ${passwordBytesMax} bytes. Choose a shorter one.`);
    }
  };
  const fields = [
    textField('new-password', name, first, attributes),
    textField('new-password-again', 'Type it again', second, attributes),
  ];
  return { fields, text: first[0], check };
}
