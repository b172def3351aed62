// Users, their roles, and the permissions of roles.

import { settings } from '../../api/cluster.js';
import { isDenied } from '../../api/errors.js';
import { useData } from '../../api/use-data.js';
import { closeDialogs, openDialog } from '../../components/dialog.js';
import { textField } from '../../components/fields.js';
import { useSettled } from '../../components/hooks.js';
import { html } from '../../components/html.js';
import { badge, labelledText, muted, showRange } from '../../components/labels.js';
import { loaded } from '../../components/loaded.js';
import { Menu } from '../../components/menu.js';
import { attempt } from '../../components/notices.js';
import { Table } from '../../components/table.js';
import { useLayoutEffect, useState } from '../../lib/preact.hooks.js';
import { showCount } from '../../text/format.js';
import { AddRoleDialog, AddUserDialog, PasswordDialog, remove, switchAuthentication } from './accounts.js';
import { allowKeys, kinds, revokePermission } from './permissions.js';
import { readAccounts } from './read.js';
import { grantRole, revokeRole } from './roles.js';

/** @import { Content } from '../../components/html.js' */
/** @import { TableRow } from '../../components/table.js' */
/** @import { Accounts } from './read.js' */

/**
 * Returns the handler for a button that opens a dialog; null if the user may change nothing.
 * @typedef {(open: (signal: AbortSignal) => Promise<unknown>) => (() => void) | null} Act
 */

/** Number of users, and of roles, shown initially. Each one needs a request. */
const shownAtFirst = 50;

/** @type {Record<string, string>} */
const roleKinds = { 'exclude-secrets': 'excludes secrets', audit: 'may audit' };

export function Page() {
  const filter = useState('');
  const [shownMax, setShownMax] = useState(shownAtFirst);
  const text = useSettled(filter[0]).trim().toLowerCase();
  const data = useData(
    /** @type {import('../../api/use-data.js').Read<Accounts>} */
    (({ signal }, previous) => readAccounts(text, shownMax, previous, signal)),
    [],
    { refreshOn: [text, shownMax], every: 3_000 },
  );
  useLayoutEffect(() => (isDenied(data.error) ? closeDialogs() : undefined), [isDenied(data.error)]);
  const isRoot = data.value?.isRoot === true;
  /** @type {Act} */
  const act = open => (isRoot ? () => attempt(signal => open(signal).then(data.reload)) : null);
  const actions = isRoot ? ['Actions'] : [];
  return loaded(
    data,
    {},
    ({ users, roles, userCount, roleCount, hasMore }) => html`
    <div class="find" hidden=${filter[0] === '' && Math.max(userCount, roleCount) <= shownAtFirst}>
      ${textField('filter', 'Filter', filter, { type: 'search' })}
      <span class="muted" role="status">
        ${users.length} of ${showCount(userCount, 'user')}, ${roles.length} of ${showCount(roleCount, 'role')}
      </span>
      ${hasMore && html`<button onClick=${() => setShownMax(2 * shownMax)}>Show more</button>`}
    </div>
    <div>
      ${authentication(isRoot)}
      ${heading(
        'Users',
        'Add a user',
        act(() => openDialog(AddUserDialog, {})),
      )}
      ${list(
        'Users',
        ['Name', 'Roles', ...actions],
        users.map(one => userRow(one, act)),
        userCount === 0
          ? 'There are no users. Authentication requires one named root, with the role root.'
          : 'No user matches the filter.',
      )}
      ${heading(
        'Roles',
        'Add a role',
        act(() => openDialog(AddRoleDialog, {})),
      )}
      ${list(
        'Roles',
        ['Name', 'Keys', ...actions],
        roles.map(one => roleRow(one, act)),
        roleCount === 0
          ? 'There are no roles. A role allows its users to read or write some keys.'
          : 'No role matches the filter.',
      )}
    </div>`,
  );
}

/** @param {boolean} isRoot */
function authentication(isRoot) {
  const change = () => attempt(switchAuthentication);
  if (settings.hasUsers) {
    return html`
      <div class="notice good">
        <span>Authentication is enabled. Clients sign in, and their roles decide what they can do.</span>
        ${isRoot && html`<${Menu} label="More" items=${[['Disable authentication …', change]]} />`}
      </div>`;
  }

  return html`
    <div class="notice">
      <span>Authentication is disabled: anyone can read and write everything, regardless of users and roles.</span>
      ${isRoot && html`<button onClick=${change}>Enable authentication</button>`}
    </div>`;
}

/** @type {(title: string, button: string, add: (() => void) | null) => Content} */
function heading(title, button, add) {
  return html`
    <div class="part"><h2>${title}</h2>${
      add &&
      html`
    <button class="primary" onClick=${add}>${button}</button>`
    }</div>`;
}

/** @type {(caption: string, headings: string[], rows: TableRow[], empty: string) => Content} */
function list(caption, headings, rows, empty) {
  return rows.length === 0
    ? html`<div class="empty card" data-state="empty"><p>${empty}</p></div>`
    : html`<${Table} caption=${caption} headings=${headings} rows=${rows} />`;
}

/** @type {(label: string, revoke: (() => void) | null) => Content} */
const revokeButton = (label, revoke) =>
  revoke && html`<button class="plain" aria-label=${label} onClick=${revoke}>×</button>`;

/** The cluster keeps the user root and the role root while authentication is enabled. @param {string} name */
const isRequired = name => settings.hasUsers && name === 'root';

/** @type {(user: Accounts['users'][0], act: Act) => TableRow} */
function userRow({ name, roles }, act) {
  const badges = roles.map(role => {
    const button = revokeButton(
      `Revoke the role ${role} from ${name}`,
      act(() => revokeRole(name, role)),
    );
    return html`
      <span key=${role} class="badge">${labelledText(role)}${!(isRequired(name) && isRequired(role)) && button}</span>`;
  });
  const items = [
    ['Grant a role …', act(signal => grantRole(name, signal))],
    ['New password …', act(() => openDialog(PasswordDialog, { name }))],
    !isRequired(name) && ['Delete …', act(() => remove('user', name))],
  ];
  return {
    id: name,
    cells: [labelledText(name), badges, html`<${Menu} label="Change the user ${name}" items=${items} />`],
  };
}

/** @type {(role: Accounts['roles'][0], act: Act) => TableRow} */
function roleRow({ name, perm = [], options = [] }, act) {
  const permissions = perm.map(
    one => html`
    <div key="${one.key} ${one.range_end}">
      ${kinds[one.permType ?? 'READ']} ${showRange(one)}
      ${revokeButton(
        'Revoke this permission',
        act(() => revokePermission(name, one)),
      )}
    </div>`,
  );
  const items = [
    name !== 'root' && ['Allow keys …', act(signal => allowKeys(name, signal))],
    ['Delete …', act(() => remove('role', name))],
  ];
  const cells = [
    [labelledText(name), options.map(option => [' ', badge(roleKinds[option] ?? option)])],
    name === 'root' ? muted('all permissions') : permissions,
    !isRequired(name) && html`<${Menu} label="Change the role ${name}" items=${items} />`,
  ];
  return { id: name, cells };
}
