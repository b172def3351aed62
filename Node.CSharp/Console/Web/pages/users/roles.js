// Grants roles to users, and revokes them.

import { call, query } from '../../api/calls.js';
import { Pending } from '../../api/errors.js';
import { user } from '../../api/login.js';
import { changeDialog, proposeChange } from '../../components/change-dialog.js';
import { openDialog } from '../../components/dialog.js';
import { selectField } from '../../components/fields.js';
import { useState } from '../../lib/preact.hooks.js';
import { fromText, label } from '../../text/bytes.js';
import { powershellText, withArguments } from '../../text/commands.js';
import { byName } from '../../text/format.js';
import { rolesOf } from './read.js';

/**
 * The page may be seconds old, so this reads the roles again.
 * @type {(name: string, signal: AbortSignal) => Promise<unknown>}
 */
export async function grantRole(name, signal) {
  const { roles = [] } = await query('/v3/auth/role/list', {}, signal);
  const held = await rolesOf(name, signal);
  // The role root can be granted without being in the list.
  const all = [...roles.filter(role => role !== 'root').sort(byName.compare), 'root'];
  return openDialog(GrantDialog, { name, roles: all.filter(role => !held.includes(role)) });
}

/** @param {{ name: string, roles: string[] }} props */
function GrantDialog({ name, roles }) {
  // The role root is only granted on purpose.
  const needsChoice = roles[0] === 'root';
  const [role, setRole] = useState(needsChoice ? '' : (roles[0] ?? ''));
  const options = [...(needsChoice ? [['', 'Choose …']] : []), ...roles.map(one => [one, one])];
  return changeDialog({
    title: 'Grant a role',
    fields: selectField('role', 'Role', [role, setRole], options),
    what() {
      if (role === '') {
        throw needsChoice ? new Pending('Choose a role.') : new Error('There are no other roles.');
      }

      return `This grants the role ${label(fromText(role))} to ${label(fromText(name))}.`;
    },
    lines: () => linesOf('Grant', name, role),
    act: () => call('/v3/auth/user/grant', { user: name, role }).then(() => 'Role granted.'),
    button: 'Grant',
  });
}

/** @type {(name: string, role: string) => Promise<unknown>} */
export function revokeRole(name, role) {
  const lockout =
    'This locks you out: you can no longer manage users, so only another administrator can give the role back.';
  return proposeChange({
    title: 'Revoke a role',
    what: () => `This revokes the role ${label(fromText(role))} from ${label(fromText(name))}.`,
    warning: () => (role === 'root' && name === user() ? lockout : null),
    lines: () => linesOf('Revoke', name, role),
    act: () => call('/v3/auth/user/revoke', { name, role }).then(() => 'Role revoked.'),
    button: 'Revoke',
    isDangerous: true,
  });
}

/** @type {(verb: 'Grant' | 'Revoke', name: string, role: string) => import('../../text/commands.js').Commands} */
function linesOf(verb, name, role) {
  return {
    kvctl: withArguments(`user ${verb.toLowerCase()}-role`, [fromText(name), fromText(role)]),
    powershell: `${verb}-KvRole -Role ${powershellText(fromText(role))} -User ${powershellText(fromText(name))}`,
  };
}
