// Explains what a membership change means for the quorum, and why the cluster has refused one. The node counts the voters.

import { call, unavailable } from './api.js';
import { cluster, readCluster } from './cluster.js';

const list = new Intl.ListFormat('en');

/** Describes the cluster without a member: { effect, warning }. The warning is null if the rest has a quorum. */
export function previewRemoval({ id, isLearner }) {
  if (isLearner) {
    return { effect: 'A learner does not vote, so the quorum stays the same.', warning: null };
  }

  const voters = cluster.view.votersAfterRemoving[id];
  if (!voters) {
    throw new Error('This member has already been removed.');
  }

  if (voters.count === 0) {
    throw new Error('This is the only voting member. Add and promote another one first.');
  }

  const { count, quorum, spare } = voters;
  return spare < 0
    ? { effect: `The quorum is then ${quorum} of ${count}.`, warning: `The remaining members would have no quorum, because ${showAbsent(findAbsent(id))}.` }
    : { effect: `The quorum is then ${quorum} of ${count}, and the cluster ${showTolerance(spare)}.`, warning: null };
}

/** Returns why a new voting member would stop the cluster; null if it would not. */
export function findVoterProblem() {
  const { count, quorum, working, spare } = cluster.view.votersAfterAdding;
  return spare >= 0 ? null : `A new voting member would stop all writes until it runs: the quorum would be ${quorum} of ${count}, `
    + `with only ${working} running. Add it as a learner, and promote it once it has caught up.`;
}

export function showTolerance(spare) {
  return spare === 0 ? 'cannot tolerate another failure' : `can tolerate ${spare} more ${spare === 1 ? 'failure' : 'failures'}`;
}

/** Adds, promotes or removes a member; removed is its ID in the last case. Errors name the cause and the way out. */
export async function changeMember(action, request, removed = null) {
  await readCluster();
  // The request would time out, and might still take effect when the quorum returns.
  if (cluster.isCurrent && cluster.view.outage === 'quorum') {
    throw new Error(`Nothing was changed: membership changes need a quorum, and ${showAbsent(findAbsent())}. `
      + 'If the members are lost for good, follow “Lost quorum” in the disaster recovery guide.');
  }

  const problem = action === 'add' && !request.isLearner && findVoterProblem();
  if (problem) {
    throw new Error(problem);
  }

  try {
    return await call(`/v3/cluster/member/${action}`, request);
  } catch (error) {
    const reason = explainRefusal(error, removed);
    throw reason ? new Error(reason) : error;
  }
}

function explainRefusal({ code, reason }, removed) {
  if (/unhealthy cluster|not enough started members/.test(reason)) {
    const absent = findAbsent(removed);
    return absent.length > 0 ? `Refused to protect the quorum: ${showAbsent(absent)}. Start or remove ${list.format(absent)} first.`
      : 'Refused to protect the quorum: too few members have been connected to the leader for 5 seconds. Try again shortly.';
  }

  return /in sync with leader/.test(reason) ? 'Refused: the learner must be running and have caught up with the leader.'
    : code === unavailable ? 'The change was not confirmed, but may still take effect. Check the members before you try again.'
    : null;
}

/** Returns the names of the voters that do not respond. */
function findAbsent(exceptId = null) {
  return cluster.view.members
    .filter(member => !member.isLearner && !member.isResponsive && member.id !== exceptId)
    .map(member => member.name || member.id);
}

function showAbsent(names) {
  return `${list.format(names)} ${names.length === 1 ? 'is' : 'are'} not responding`;
}
