// Shows the verdict that each member reports about itself, and the node's verdict on the cluster.

import { cluster, outage } from '../api/cluster.js';
import { showNumber } from '../text/format.js';
import { html } from './html.js';
import { badge } from './labels.js';

/** @import { ClusterView, Member } from '../api/types.js' */

/**
 * The grade is empty if the health was not checked.
 * @typedef {{ text: string, grade: '' | 'good' | 'warn' | 'bad', detail?: string }} Verdict
 */

/** The badges for the kinds of problems that members report. @type {Record<string, Verdict>} */
const problems = {
  CORRUPT: { text: 'corrupt', grade: 'bad' },
  NOSPACE: { text: 'out of space', grade: 'bad' },
  stall: { text: 'stalled', grade: 'bad' },
  leader: { text: 'no leader', grade: 'warn' },
  values: { text: 'incomplete data', grade: 'bad' },
  writes: { text: 'cannot write', grade: 'bad' },
  disk: { text: 'disk nearly full', grade: 'warn' },
};

/** Summarizes the cluster. @type {(view: ClusterView) => Verdict} */
export function health(view) {
  if (!cluster.state.isCurrent) {
    return { text: 'Status unknown', grade: '' };
  }

  const failure = outage()?.text ?? findFailure(view);
  if (failure) {
    return { text: failure, grade: 'bad' };
  }

  const grades = view.members.map(member => memberHealth(view, member).grade);
  const count = grades.length;
  const [healthy, unchecked] = ['good', ''].map(wanted => grades.filter(grade => grade === wanted).length);
  if (healthy + unchecked < count) {
    const text = `${healthy} of ${count} members are healthy${unchecked > 0 ? `, ${unchecked} unknown` : ''}`;
    return { text, grade: view.health === 'Unhealthy' ? 'bad' : 'warn' };
  }

  if (unchecked > 0) {
    return { text: `All ${count} members are connected`, grade: '' };
  }

  return { text: count === 1 ? 'The member is healthy' : `All ${count} members are healthy`, grade: 'good' };
}

/** @param {ClusterView} view */
function findFailure(view) {
  const kinds = view.alarms.map(alarm => alarm.kind);
  const isFull = view.members.some(one => !one.isLearner && problemsOf(one).some(({ kind }) => kind === 'writes'));
  const failures = [
    !view.leader && 'No leader',
    kinds.includes('NOSPACE') && 'Out of space: writes are rejected',
    kinds.includes('CORRUPT') && 'The data of a member is corrupt',
    view.health === 'Unhealthy' && isFull && 'A disk is full: writes are rejected',
  ];
  return failures.find(Boolean);
}

/** Returns the statistics of a member; null if they are missing or out of date. @param {Member} member */
export function currentFigures({ isConnected, isReporting, figures }) {
  return cluster.state.isCurrent && isConnected && isReporting ? figures : null;
}

/** @param {Member} member */
export function problemsOf(member) {
  return currentFigures(member)?.problems ?? [];
}

/** @type {(view: ClusterView, member: Member) => Verdict} */
function memberHealth(view, member) {
  const figures = currentFigures(member);
  const problem = problemsOf(member).at(0);
  // Members that report nothing, such as etcd, are still subject to their alarms.
  const alarms = view.alarms.filter(alarm => alarm.member === member.id).map(alarm => alarm.kind);
  const unhealthy = { text: 'unhealthy', grade: /** @type {const} */ ('bad') };
  /** The first verdict that applies counts. @type {(Verdict | false | undefined)[]} */
  const verdicts = [
    !cluster.state.isCurrent && { text: 'unknown', grade: '' },
    member.isJoining && !figures && joining(view, member),
    member.name === '' && { text: 'not started yet', grade: 'warn' },
    !member.isConnected && { text: 'not responding', grade: 'bad' },
    alarms.includes('CORRUPT') && problems.CORRUPT,
    alarms.includes('NOSPACE') && problems.NOSPACE,
    !figures && { text: 'connected', grade: '', detail: 'It has not reported its health.' },
    view.outage === 'quorum' && (problem?.kind ?? 'leader') === 'leader' && { text: 'no quorum', grade: 'warn' },
    problem && { ...(problems[problem.kind] ?? unhealthy), detail: problem.detail ?? problem.reason },
    (!view.leader || figures?.role === 'candidate') && problems.leader,
    member.isJoining && joining(view, member),
  ];
  return verdicts.find(Boolean) || { text: 'healthy', grade: 'good' };
}

/** @type {(view: ClusterView, member: Member) => Verdict} */
function joining(view, member) {
  // Under load, even voters lag by some entries.
  const progress = (lagOf(view, member) ?? Number.POSITIVE_INFINITY) <= 1000 ? 'waiting for promotion' : 'catching up';
  return {
    text: `joining: ${member.isConnected ? progress : 'not connected'}`,
    grade: 'warn',
    detail: 'It becomes a voter once it has caught up and stayed connected for ten seconds.',
  };
}

/** @param {ClusterView} view */
export function leaderOf(view) {
  return view.outage === 'quorum' ? undefined : view.members.find(({ id }) => id === view.leader);
}

/** @type {(view: ClusterView, member: Member) => number | undefined} */
function lagOf(view, member) {
  const leader = leaderOf(view);
  return leader && member.isConnected ? currentFigures(leader)?.lags[member.id] : undefined;
}

/** @type {(view: ClusterView, member: Member) => string} */
function roleOf(view, member) {
  const leader = leaderOf(view);
  if (member.isLearner || !cluster.state.isCurrent || !member.isConnected || !leader) {
    return member.isLearner ? 'learner' : 'voter';
  }

  if (member === leader) {
    return 'leader';
  }

  return currentFigures(member)?.role === 'candidate' ? 'candidate' : 'follower';
}

export const statusHeadings = ['Role', 'Health', 'Version', 'Entries behind'];

/**
 * Returns a member's cells for statusHeadings.
 * @type {(view: ClusterView, member: Member) => import('./html.js').Content[]}
 */
export function statusCells(view, member) {
  const { text, grade, detail } = memberHealth(view, member);
  const role = roleOf(view, member);
  const lag = role === 'leader' ? 0 : lagOf(view, member);
  return [
    badge(role, role === 'leader' ? 'leader' : ''),
    html`<span class="badge ${grade}" title=${detail}>${text}</span>`,
    member.etcdRelease ? `etcd ${member.etcdRelease}` : (member.figures?.version ?? 'unknown'),
    lag === undefined ? '–' : showNumber(lag),
  ];
}

/** @param {number} spare */
export function showTolerance(spare) {
  const failures = spare === 1 ? 'failure' : 'failures';
  return spare === 0 ? 'cannot tolerate another failure' : `can tolerate ${spare} more ${failures}`;
}
