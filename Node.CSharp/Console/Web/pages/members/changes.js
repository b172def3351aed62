// Promotes or removes a member, or makes it the leader.

import { call } from '../../api/calls.js';
import { consoleOf, nameOf } from '../../api/cluster.js';
import { proposeChange } from '../../components/change-dialog.js';
import { kvctl } from '../../text/commands.js';
import { changeMember, currentView, previewRemoval } from './quorum.js';

/** @import { ClusterView, Member } from '../../api/types.js' */

/** @param {Member} member */
export function promote(member) {
  const { id } = member;
  return proposeChange({
    title: 'Promote a member',
    what: () =>
      `This makes ${nameOf(member)} a voting member. The cluster rejects this while the member is far behind.`,
    lines: () => ({ kvctl: kvctl(`member promote ${id}`), powershell: `Set-KvMember -Id ${decimal(id)} -Promote` }),
    act: () =>
      changeMember('/v3/cluster/member/promote', { ID: decimal(id) }).then(() => 'Member promoted. It now votes.'),
    button: 'Promote',
  });
}

/** @param {Member} member */
export function remove(member) {
  const { id, name } = member;
  const warnOfOwn = () => {
    const view = currentView();
    const others = view.members.filter(other => consoleOf(view, other)).map(nameOf);
    const advice = `Continue in the console of another member: ${others.join(', ')}.`;
    return id === view.self && `${name} serves this page, so the page stops working. ${advice}`;
  };
  return proposeChange({
    title: 'Remove a member',
    what: () =>
      `This permanently removes ${nameOf(member)}. It shuts down, and its data directory cannot rejoin. ` +
      previewRemoval(member).effect,
    warning: () => [warnOfOwn(), previewRemoval(member).warning].filter(Boolean).join(' ') || null,
    lines: () => ({ kvctl: kvctl(`member remove ${id}`), powershell: `Remove-KvMember -Id ${decimal(id)}` }),
    act: () => changeMember('/v3/cluster/member/remove', { ID: decimal(id) }, id).then(() => 'Member removed.'),
    button: 'Remove',
    followsCluster: true,
    isDangerous: true,
  });
}

/** @type {(view: ClusterView, member: Member) => Promise<unknown>} */
export function lead(view, member) {
  const { id, name } = member;
  const leader = view.members.find(one => one.id === view.leader);
  const priorityOf = (/** @type {Member} */ one) => one.figures?.leaderPriority ?? 0;
  const preferred = view.members.filter(one => !one.isLearner && priorityOf(one) > priorityOf(member)).map(nameOf);
  return proposeChange({
    title: 'Make a member the leader',
    what: () => [
      `This makes ${name} the leader${leader ? ` instead of ${leader.name}` : ''}. Writes pause briefly.`,
      preferred.length > 0 &&
        ` After 5 minutes, the leadership moves to a member with a higher leader priority: ${preferred.join(', ')}.`,
    ],
    lines: () => ({
      kvctl: kvctl(`move-leader ${id}`, leader?.clientUrls[0]),
      powershell: `Move-KvLeader -Id ${decimal(id)}`,
    }),
    // etcd's API accepts this only on the leader.
    act: () => call('/console/api/leader', {}, { search: { member: id } }).then(() => `${name} is now the leader.`),
    button: 'Make leader',
  });
}

/**
 * Converts a member ID for the API, and for PowerShell, which treats large hexadecimal numbers as negative.
 * @param {string} id
 */
function decimal(id) {
  return BigInt(`0x${id}`).toString();
}
