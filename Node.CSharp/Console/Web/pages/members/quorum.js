// Explains what a membership change means for the quorum, and why the cluster has refused one. The node counts the
// voters.

import { call } from '../../api/calls.js';
import { cluster, nameOf, readCluster } from '../../api/cluster.js';
import { isUnavailable, reasonOf } from '../../api/errors.js';
import { showTolerance } from '../../components/health.js';

/** @import { ClusterView, Member, ResponseOf } from '../../api/types.js' */

const list = new Intl.ListFormat('en');

/** A dialog for members opens only after the first view, which then stays. */
export function currentView() {
  return /** @type {ClusterView} */ (cluster.state.view);
}

/** Describes the cluster without a member. The warning is null if the rest has a quorum. @param {Member} member */
export function previewRemoval({ id, isLearner }) {
  if (isLearner) {
    return { effect: 'A learner does not vote, so the quorum stays the same.', warning: null };
  }

  const voters = currentView().votersAfterRemoving[id];
  if (!voters) {
    throw new Error('This member has already been removed.');
  }

  if (voters.count === 0) {
    throw new Error('This is the only voting member. Add and promote another one first.');
  }

  const effect = `The quorum is then ${voters.quorum} of ${voters.count}`;
  return voters.spare < 0
    ? {
        effect: `${effect}.`,
        warning: `The remaining members would have no quorum, because ${showAbsent(findAbsent(id))}.`,
      }
    : { effect: `${effect}, and the cluster ${showTolerance(voters.spare)}.`, warning: null };
}

/** Returns why a new voting member would stop the cluster; false if it would not. */
export function findVoterProblem() {
  const { count, quorum, working, spare } = currentView().votersAfterAdding;
  return (
    spare < 0 &&
    `A new voting member would stop all writes until it runs: the quorum would be ${quorum} of ${count}, ` +
      `with only ${working} running. Add it as a learner, and promote it once it has caught up.`
  );
}

/**
 * Adds, promotes or removes a member; "removed" is its ID in the last case. Errors name the cause and the way out.
 * @type {<Path extends string>(path: Path, request: { isLearner?: boolean, [field: string]: unknown },
 *   removed?: string)
 *   => Promise<ResponseOf<Path>>}
 */
export async function changeMember(path, request, removed) {
  await readCluster();
  // The request would time out, and might still take effect when the quorum returns.
  if (cluster.state.isCurrent && currentView().outage === 'quorum') {
    throw new Error(
      `Nothing was changed: membership changes need a quorum, and ${showAbsent(findAbsent())}. ` +
        'If the members are lost for good, follow “Lost quorum” in the disaster recovery guide.',
    );
  }

  const problem = request.isLearner === false && findVoterProblem();
  if (problem) {
    throw new Error(problem);
  }

  try {
    return await call(path, request);
  } catch (error) {
    const reason = explainRefusal(error, findAbsent(removed));
    throw reason ? new Error(reason) : error;
  }
}

/** @type {(error: unknown, absent: string[]) => string | false} */
function explainRefusal(error, absent) {
  if (/unhealthy cluster|not enough started members/.test(reasonOf(error))) {
    return absent.length > 0
      ? `Refused to protect the quorum: ${showAbsent(absent)}. Start or remove ${list.format(absent)} first.`
      : 'Refused to protect the quorum: too few members have been connected to the leader for 5 seconds. ' +
          'Try again shortly.';
  }

  if (/in sync with leader/.test(reasonOf(error))) {
    return 'Refused: the learner must be running and have caught up with the leader.';
  }

  return (
    isUnavailable(error) &&
    'The change was not confirmed, but may still take effect. Check the members before you try again.'
  );
}

/** Returns the names of the voters that do not respond. @param {string} [exceptId] */
function findAbsent(exceptId) {
  const { members } = currentView();
  return members.filter(member => !member.isLearner && !member.isResponsive && member.id !== exceptId).map(nameOf);
}

/** @param {string[]} names */
function showAbsent(names) {
  return `${list.format(names)} ${names.length === 1 ? 'is' : 'are'} not responding`;
}
