import { query } from '../../api/calls.js';
import { loadRights } from '../../api/rights.js';
import { byName } from '../../text/format.js';

/**
 * @typedef {object} Accounts
 * @property {string} state changes with the users, the roles and the choice of those that are shown
 * @property {{ name: string, roles: string[] }[]} users
 * @property {({ name: string } & import('../../api/types.js').ResponseOf<'/v3/auth/role/get'>)[]} roles
 * @property {number} userCount
 * @property {number} roleCount
 * @property {boolean} hasMore
 * @property {boolean} isRoot an auditor may only look
 */

/**
 * Reads the users and roles whose names contain a text, unless nothing has changed.
 * @type {(text: string, shownMax: number, previous: Accounts | undefined, signal: AbortSignal) => Promise<Accounts>}
 */
export async function readAccounts(text, shownMax, previous, signal) {
  const { authRevision } = await query('/v3/auth/status', {}, signal);
  const state = JSON.stringify([authRevision, text, shownMax]);
  if (previous?.state === state) {
    return previous;
  }

  const [{ users = [] }, { roles = [] }] = await Promise.all([
    query('/v3/auth/user/list', {}, signal),
    query('/v3/auth/role/list', {}, signal),
  ]);
  const matches = [users, roles].map(names =>
    names.filter(name => name.toLowerCase().includes(text)).sort(byName.compare),
  );
  const [shownUsers, shownRoles] = matches.map(names => names.slice(0, shownMax));
  return {
    state,
    users: await Promise.all(shownUsers.map(async name => ({ name, roles: await rolesOf(name, signal) }))),
    roles: await Promise.all(
      shownRoles.map(async name => ({ name, ...(await query('/v3/auth/role/get', { role: name }, signal)) })),
    ),
    isRoot: (await loadRights(signal)).isRoot,
    userCount: users.length,
    roleCount: roles.length,
    hasMore: matches.some(names => names.length > shownMax),
  };
}

/** @type {(name: string, signal: AbortSignal) => Promise<string[]>} */
export async function rolesOf(name, signal) {
  return (await query('/v3/auth/user/get', { name }, signal)).roles ?? [];
}
