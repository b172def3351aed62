// Explains what a membership change means for the quorum, and why the cluster has refused one.

import { call, unavailable } from './api.js';
import { cluster, readCluster } from './cluster.js';
import { isResponsive } from './health.js';

const list = new Intl.ListFormat('en');

/** Describes the cluster without a member: { effect, warning }. The warning is null if the rest has a quorum. */
export function previewRemoval({ id, isLearner }) {
  if (isLearner) {
    return { effect: 'A learner does not vote, so the quorum stays the same.', warning: null };
  }

  const { count, quorum, absent, spare } = countVoters(cluster.view, id);
  return count === 0 ? { effect: '', warning: 'This is the only voting member.' } : {
    effect: `The quorum is then ${quorum} of ${count}${spare < 0 ? '' : spare === 0 ? ', and the cluster cannot tolerate another failure'
      : `, and the cluster can tolerate ${spare} more ${spare === 1 ? 'failure' : 'failures'}`}.`,
    warning: spare < 0 ? `The remaining members would have no quorum, because ${showAbsent(absent)}.` : null,
  };
}

/** Adds, promotes or removes a member; removed is its ID in the last case. Errors name the cause and the way out. */
export async function changeMember(action, request, removed = null) {
  await readCluster();
  // The request would time out, and might still take effect when the quorum returns.
  if (cluster.isCurrent && cluster.view.outage === 'quorum') {
    throw new Error(`Nothing was changed: membership changes need a quorum, and ${showAbsent(countVoters(cluster.view).absent)}. `
      + 'If the members are lost for good, follow “Lost quorum” in the disaster recovery guide.');
  }

  try {
    return await call(`/v3/cluster/member/${action}`, request);
  } catch (error) {
    const reason = explainRefusal(error, removed);
    throw reason ? new Error(`${reason} (${error.message})`) : error;
  }
}

function explainRefusal({ code, message }, removed) {
  if (/unhealthy cluster|not enough started members/.test(message)) {
    const { count, absent } = countVoters(cluster.view, removed);
    return count === 0 ? 'Refused: a cluster needs at least one voting member. Add another one first.'
      : absent.length > 0 ? `Refused to protect the quorum: ${showAbsent(absent)}. Start or remove ${list.format(absent)} first.`
      : 'Refused to protect the quorum: too few members have been connected to the leader for 5 seconds. Try again shortly.';
  }

  return /in sync with leader/.test(message) ? 'Refused: the learner must be running and have caught up with the leader.'
    : code === unavailable ? 'The change was not confirmed, but may still take effect. Check the members before you try again.'
    : null;
}

/** Returns the number of voters, their quorum, the names of those that do not respond, and how many more may fail. */
export function countVoters({ members }, exceptId = null) {
  const voters = members.filter(member => !member.isLearner && member.id !== exceptId);
  const quorum = Math.floor(voters.length / 2) + 1;
  const absent = voters.filter(member => !isResponsive(member)).map(member => member.name || member.id);
  return { count: voters.length, quorum, absent, spare: voters.length - absent.length - quorum };
}

function showAbsent(names) {
  return `${list.format(names)} ${names.length === 1 ? 'is' : 'are'} not responding`;
}
