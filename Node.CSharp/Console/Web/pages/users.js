// Users, their roles, and the permissions of roles.

import { showInterval } from '../access.js';
import { call, loadSettings, mayWrite, settings } from '../api.js';
import { after, fromText, interval, label, labelled } from '../bytes.js';
import { Pending, notifyFailure, proposeChange } from '../change.js';
import { byName } from '../cluster.js';
import { kvctl, powershellKey, powershellPrefix, powershellText, withArguments } from '../commands.js';
import { emptyState, fill, make, menu, showCount, table, update, updateTable } from '../dom.js';
import { poll } from '../live.js';

export const title = 'Users';

const kinds = { READ: 'read', WRITE: 'write', READWRITE: 'read and write' };

/** How often to ask whether users or roles have changed. */
const refreshMs = 3_000;

/** Number of users, and of roles, shown initially. Each one needs a request. */
const shownAtFirst = 50;

/** The limit of bcrypt. */
const passwordBytesMax = 72;

/** Delay after the last typed character before filtering. */
const typingMs = 200;

export async function show(element, parameters, signal) {
  let [revision, typing, reads, shownMax] = [null, null, 0, shownAtFirst];
  const readAgain = () => read().catch(error => notifyFailure(error, signal));
  const filter = make('input', { type: 'search', id: 'filter', autocapitalize: 'none', oninput: () => {
    clearTimeout(typing);
    typing = setTimeout(readAgain, typingMs);
  } });
  const counted = make('span', { class: 'muted', role: 'status' });
  const more = make('button', { onclick: () => {
    shownMax *= 2;
    readAgain();
  } }, 'Show more');
  const finding = make('div', { class: 'find', hidden: true },
    make('label', { for: 'filter' }, 'Filter'), filter, counted, more);
  const act = change => change.then(isDone => isDone && read()).catch(error => notifyFailure(error, signal));
  const button = (name, look, propose) => mayWrite() && make('button', { class: look, onclick: () => act(propose()) }, name);
  const actions = mayWrite() ? ['Actions'] : [];
  const [userList, roleList] = [table('Users', ['Name', 'Roles', ...actions], []), table('Roles', ['Name', 'Keys', ...actions], [])];
  const [noUsers, noRoles] = [make('div', { class: 'card' }), make('div', { class: 'card' })];
  const state = make('div');
  const parts = make('div', { hidden: true }, state,
    make('div', { class: 'part' }, make('h2', null, 'Users'), button('Add a user', 'primary', addUser)), userList, noUsers,
    make('div', { class: 'part' }, make('h2', null, 'Roles'), button('Add a role', 'primary', addRole)), roleList, noRoles);
  fill(element, finding, parts);
  await read();
  // The frame of the page already reports an outage.
  await poll(readIfChanged, refreshMs, signal, error => console.debug(error));

  async function readIfChanged() {
    const { authRevision } = await call('/v3/auth/status', {}, signal);
    if (authRevision !== revision) {
      await read();
    }
  }

  /** Returns the names that match the filter, in order. */
  function matching(names) {
    const text = filter.value.trim().toLowerCase();
    return names.filter(name => name.toLowerCase().includes(text)).sort(byName.compare);
  }

  async function read() {
    const number = ++reads;
    const { authRevision } = await call('/v3/auth/status', {}, signal);
    const [{ users: allUsers = [] }, { roles: allRoles = [] }] =
      await Promise.all(['user', 'role'].map(kind => call(`/v3/auth/${kind}/list`, {}, signal)));
    const matches = [allUsers, allRoles].map(matching);
    const [users, roles] = matches.map(names => names.slice(0, shownMax));
    const held = await Promise.all(users.map(name => call('/v3/auth/user/get', { name }, signal)));
    const granted = await Promise.all(roles.map(role => call('/v3/auth/role/get', { role }, signal)));
    if (number !== reads) {
      return;
    }

    revision = authRevision;
    finding.hidden = filter.value === '' && Math.max(allUsers.length, allRoles.length) <= shownAtFirst;
    more.hidden = matches.every(names => names.length <= shownMax);
    fill(counted, `${users.length} of ${showCount(allUsers.length, 'user')}, `
      + `${roles.length} of ${showCount(allRoles.length, 'role')}`);
    parts.hidden = false;
    update(state, make('div', { class: settings.hasUsers ? 'notice good' : 'notice' },
      make('span', null, settings.hasUsers ? 'Authentication is enabled. Clients sign in, and their roles decide what they can do.' : 'Authentication is disabled: anyone can read and write everything, regardless of users and roles.'),
      settings.hasUsers ? mayWrite() && menu('More', [['Disable authentication …', () => act(enable())]]) : button('Enable authentication', '', enable)));
    draw(userList, noUsers, users.map((name, at) => drawUser(name, held[at].roles ?? [])), allUsers.length === 0
      ? 'There are no users. Authentication requires one named root, with the role root.' : 'No user matches the filter.');
    draw(roleList, noRoles, roles.map((name, at) => drawRole(name, granted[at].perm ?? [])), allRoles.length === 0
      ? 'There are no roles. A role allows its users to read or write some keys.' : 'No role matches the filter.');
  }

  function draw(list, empty, rows, emptyText) {
    [list.hidden, empty.hidden] = [rows.length === 0, rows.length > 0];
    update(empty, rows.length === 0 && emptyState(emptyText));
    updateTable(list, rows);
  }

  function drawUser(name, roles) {
    return {
      id: name,
      cells: [
        labelled(fromText(name)),
        roles.map(role => make('span', { class: 'badge' }, labelled(fromText(role)), mayWrite() && !(isRequired(name) && isRequired(role))
          && make('button', { class: 'plain', 'aria-label': `Revoke the role ${role} from ${name}`, onclick: () => act(revokeRole(name, role)) }, '×'))),
        menu(`Change the user ${name}`, [
          ['Grant a role …', () => act(grantRole(name))],
          ['New password …', () => act(changePassword(name))],
          !isRequired(name) && ['Delete …', () => act(remove('user', name))],
        ]),
      ],
    };
  }

  function drawRole(role, permissions) {
    return {
      id: role,
      cells: [
        labelled(fromText(role)),
        role === 'root' ? make('span', { class: 'muted' }, 'all permissions') : permissions.map(permission => make('div', null,
          `${kinds[permission.permType ?? 'READ']} `, showInterval(permission),
          mayWrite() && make('button', {
            class: 'plain', 'aria-label': 'Revoke this permission', 'data-range': `${permission.key} ${permission.range_end}`,
            onclick: () => act(revokePermission(role, permission)),
          }, '×'))),
        !isRequired(role) && menu(`Change the role ${role}`, [
          role !== 'root' && ['Allow keys …', () => act(grantPermission(role))],
          ['Delete …', () => act(remove('role', role))],
        ]),
      ],
    };
  }

  /** Whether the user root exists and has the role root. */
  async function hasAdministrator() {
    const { users = [] } = await call('/v3/auth/user/list', {}, signal);
    const { roles = [] } = users.includes('root') ? await call('/v3/auth/user/get', { name: 'root' }, signal) : {};
    return roles.includes('root');
  }

  async function enable() {
    const isOn = settings.hasUsers;
    const isPossible = isOn || await hasAdministrator();
    const isDone = await proposeChange(isOn ? 'Disable authentication' : 'Enable authentication', {
      what() {
        if (!isPossible) {
          throw new Error('Add the user root and grant it the role root first.');
        }

        return isOn
          ? 'Anyone who can reach a member will be able to read and write everything. Users and roles are kept.'
          : 'Every client must sign in from now on, including you.';
      },
      lines: () => ({ kvctl: kvctl(`auth ${isOn ? 'disable' : 'enable'}`), powershell: `${isOn ? 'Disable' : 'Enable'}-KvAuthentication` }),
      act: () => call(`/v3/auth/${isOn ? 'disable' : 'enable'}`),
      done: isOn ? 'Authentication is disabled. Anyone can read and write everything.' : 'Authentication is enabled. All clients must sign in.',
      isDangerous: true,
    }, signal);
    if (isDone) {
      await loadSettings();
      // Reload the page, because the sign-in form must be shown or hidden.
      dispatchEvent(new HashChangeEvent('hashchange'));
    }

    return false;
  }

  function addUser() {
    const [name, password] = [textField('name'), passwordFields('Password')];
    return proposeChange('Add a user', {
      fields: [make('label', { for: 'name' }, 'Name'), name, password.elements],
      what() {
        password.read();
        return `This adds the user ${label(newName(name))}, who has no permissions until you grant a role.`;
      },
      // Omit the password, which must not appear in the shell history. Both commands prompt for it.
      lines: () => ({ kvctl: withArguments('user add', [newName(name)]), powershell: `New-KvUser ${powershellText(newName(name))} (Read-Host 'New password' -AsSecureString)` }),
      act: () => call('/v3/auth/user/add', { name: name.value, password: password.read() }),
      done: 'User added.',
      button: 'Add',
    }, signal);
  }

  function changePassword(name) {
    const password = passwordFields('New password');
    return proposeChange('Set a new password', {
      fields: password.elements,
      what() {
        password.read();
        return `This changes the password of ${label(fromText(name))}, who must sign in again.`;
      },
      lines: () => ({ kvctl: withArguments('user passwd', [fromText(name)]), powershell: `Set-KvUser ${powershellText(fromText(name))} (Read-Host 'New password' -AsSecureString)` }),
      act: () => call('/v3/auth/user/changepw', { name, password: password.read(), mustTakeEffect: true }),
      done: 'Password changed.',
      button: 'Change',
    }, signal);
  }

  function remove(kind, name) {
    return proposeChange(`Delete a ${kind}`, {
      what: () => `This deletes the ${kind} ${label(fromText(name))}${kind === 'role' ? ' and revokes it from all users' : ''}.`,
      lines: () => ({
        kvctl: withArguments(`${kind} delete`, [fromText(name)]),
        powershell: `Remove-Kv${kind === 'user' ? 'User' : 'Role'} ${powershellText(fromText(name))}`,
      }),
      act: () => call(`/v3/auth/${kind}/delete`, kind === 'user' ? { name } : { role: name }),
      done: `${kind === 'user' ? 'User' : 'Role'} deleted.`,
      button: 'Delete',
      isDangerous: true,
    }, signal);
  }

  async function grantRole(user) {
    // The page may be seconds old, and the dialog's list does not change while it is open.
    const { roles: all = [] } = await call('/v3/auth/role/list', {}, signal);
    const { roles: held = [] } = await call('/v3/auth/user/get', { name: user }, signal);
    // The role root can be granted without being in the list.
    const grantable = [...all.filter(name => name !== 'root').sort(byName.compare), 'root'];
    const roles = grantable.filter(name => !held.includes(name));
    const role = make('select', { id: 'role' }, roles.map(name => make('option', null, name)));
    return proposeChange('Grant a role', {
      fields: [make('label', { for: 'role' }, 'Role'), role],
      what() {
        if (role.value === '') {
          throw new Error('There are no other roles.');
        }

        return `This grants the role ${label(fromText(role.value))} to ${label(fromText(user))}.`;
      },
      lines: () => ({
        kvctl: withArguments('user grant-role', [fromText(user), fromText(role.value)]),
        powershell: `Grant-KvRole -Role ${powershellText(fromText(role.value))} -User ${powershellText(fromText(user))}`,
      }),
      act: () => call('/v3/auth/user/grant', { user, role: role.value }),
      done: 'Role granted.',
      button: 'Grant',
    }, signal);
  }

  function revokeRole(user, role) {
    return proposeChange('Revoke a role', {
      what: () => `This revokes the role ${label(fromText(role))} from ${label(fromText(user))}.`,
      lines: () => ({
        kvctl: withArguments('user revoke-role', [fromText(user), fromText(role)]),
        powershell: `Revoke-KvRole -Role ${powershellText(fromText(role))} -User ${powershellText(fromText(user))}`,
      }),
      act: () => call('/v3/auth/user/revoke', { name: user, role }),
      done: 'Role revoked.',
      button: 'Revoke',
      isDangerous: true,
    }, signal);
  }

  function addRole() {
    const name = textField('name');
    return proposeChange('Add a role', {
      fields: [make('label', { for: 'name' }, 'Name'), name],
      what: () => `This adds the role ${label(newName(name))}, which has no permissions until you grant some.`,
      lines: () => ({ kvctl: withArguments('role add', [newName(name)]), powershell: `New-KvRole ${powershellText(newName(name))}` }),
      act: () => call('/v3/auth/role/add', { name: name.value }),
      done: 'Role added.',
      button: 'Add',
    }, signal);
  }

  async function grantPermission(role) {
    const readGranted = async () => (await call('/v3/auth/role/get', { role }, signal)).perm ?? [];
    let granted = await readGranted();
    const kind = make('select', { id: 'kind' }, make('option', { value: 'READ' }, 'Read'), make('option', { value: 'WRITE' }, 'Write'), make('option', { value: 'READWRITE' }, 'Read and write'));
    const key = textField('key');
    const isPrefix = make('input', { type: 'checkbox', checked: true });
    const isAll = make('input', { type: 'checkbox', oninput: () => {
      [key.disabled, isPrefix.disabled, isPrefix.checked] = [isAll.checked, isAll.checked, true];
    } });
    const target = () => isAll.checked ? '' : named(key, 'Enter a key, or the prefix of several keys.');
    const range = () => isPrefix.checked ? interval(target()) : { key: btoa(target()), range_end: '' };
    const present = () => {
      const wanted = range();
      const same = granted.find(one => one.key === wanted.key && (one.range_end ?? '') === wanted.range_end);
      return same && (same.permType ?? 'READ');
    };
    // A grant replaces the permission for the same keys, so it must include what the role already has.
    const combined = () => (present() ?? kind.value) === kind.value ? kind.value : 'READWRITE';
    const access = () => ({ READ: 'Read', WRITE: 'Write', READWRITE: 'ReadWrite' })[combined()];
    return proposeChange('Allow keys', {
      fields: [
        make('label', { for: 'kind' }, 'Access'), kind, make('label', { for: 'key' }, 'Key'), key,
        make('label', { class: 'check' }, isPrefix, 'and all keys that begin with it'),
        make('label', { class: 'check' }, isAll, 'Every key in the cluster'),
      ],
      what() {
        if (present() === combined()) {
          throw new Pending(`The role may already ${kinds[present()]} these keys. `
            + 'To allow less, revoke that permission first.');
        }

        return [
          `This lets users with the role ${label(fromText(role))} ${kinds[combined()]} `,
          showInterval(range()), '.', present() && ` So far, they may only ${kinds[present()]} them.`,
        ];
      },
      lines() {
        const [flag, parameter] = isPrefix.checked ? [' --prefix', ' -Prefix'] : ['', ''];
        const keys = (isPrefix.checked ? powershellPrefix : powershellKey)(target());
        const words = [fromText(role), combined().toLowerCase(), target()];
        const kvctl = isPrefix.checked && target() === ''
          ? withArguments('role grant-permission --all', words.slice(0, 2))
          : withArguments(`role grant-permission${flag}`, words);
        return {
          // kvctl takes a * for a mistake.
          kvctl: target().includes('*') ? null : kvctl,
          powershell: `Grant-KvPermission ${powershellText(fromText(role))} ${keys} ${access()}${parameter}`,
        };
      },
      async act() {
        granted = await readGranted();
        await call('/v3/auth/role/grant', { name: role, perm: { permType: combined(), ...range() } });
      },
      done: 'Permission granted.',
      button: 'Allow',
    }, signal);
  }

  function revokePermission(role, { key = '', range_end: rangeEnd = '' }) {
    const [start, end] = [atob(key), atob(rangeEnd)];
    // A single zero byte means that the range has no start or no end.
    const [flag, words, selection] = end === '' ? ['', [start], powershellKey(start)]
      : start === '\0' && end === '\0' ? [' --all', [], "'*' -Prefix"]
        : end === after(start) ? [' --prefix', [start], `${powershellPrefix(start)} -Prefix`]
          : end === '\0' ? [' --from-key', [start], `-From ${powershellText(start)}`]
            : ['', [start, end], `-From ${powershellText(start)} -To ${powershellText(end)}`];
    return proposeChange('Revoke a permission', {
      what: () => ['This revokes access to ', showInterval({ key, range_end: rangeEnd }), ' from the role ', labelled(fromText(role)), '.'],
      lines: () => ({
        kvctl: withArguments(`role revoke-permission${flag}`, [fromText(role), ...words]),
        powershell: `Revoke-KvPermission ${powershellText(fromText(role))} ${selection}`,
      }),
      act: () => call('/v3/auth/role/revoke', { role, key, range_end: rangeEnd }),
      done: 'Permission revoked.',
      button: 'Revoke',
      isDangerous: true,
    }, signal);
  }
}

/** The cluster keeps the user root and the role root while authentication is enabled. */
function isRequired(name) {
  return settings.hasUsers && name === 'root';
}

/** Returns the name for a new user or role. With a space at an end, it would look like another name. */
function newName(field) {
  if (field.value !== field.value.trim()) {
    throw new Error('A name cannot begin or end with a space. Remove the space.');
  }

  return named(field, 'Enter a name.');
}

function textField(id) {
  return make('input', { id, required: true, autocapitalize: 'none', spellcheck: 'false' });
}

/** Asks for a password twice, because a typing error would lock its user out: { elements, read() }. */
function passwordFields(name) {
  const [first, second] = ['new-password', 'new-password-again']
    .map(id => make('input', { id, type: 'password', autocomplete: 'new-password', required: true }));
  return {
    elements: [
      make('label', { for: first.id }, name), first,
      make('label', { for: second.id }, 'Type it again'), second,
    ],
    read() {
      if (first.value !== second.value) {
        throw new Pending('Type the same password twice.');
      }

      if (fromText(first.value).length > passwordBytesMax) {
        throw new Error(`A password can have at most ${passwordBytesMax} bytes. Choose a shorter one.`);
      }

      return first.value;
    },
  };
}

/** Returns the value of a required field, or throws an error. */
function named(field, hint) {
  if (field.value === '') {
    throw new Error(hint);
  }

  return fromText(field.value);
}
