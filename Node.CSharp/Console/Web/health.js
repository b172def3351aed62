// Shows the verdict that each member reports about itself, and the node's verdict on the cluster.
// A grade is good, warn or bad, or empty if the health was not checked.

import { settings } from './api.js';
import { cluster } from './cluster.js';
import { make } from './dom.js';

const outages = {
  quorum: {
    text: 'No quorum',
    detail: 'This node cannot reach a majority of the voting members, so sign-ins, changes and most reads fail. '
      + 'Start the members that are not running, or repair the network between them.',
  },
  leader: { text: 'No leader', detail: 'Sign-ins, changes and most reads fail until the members elect one. If this lasts, check their logs.' },
  stall: { text: 'This node is stalled', detail: 'Its disk may be hanging, or the cluster cannot commit. Check its log, and use another member.' },
};

/** The badges for the kinds of problems that members report. */
const problems = {
  CORRUPT: { text: 'corrupt', grade: 'bad' },
  NOSPACE: { text: 'out of space', grade: 'bad' },
  stall: { text: 'stalled', grade: 'bad' },
  leader: { text: 'no leader', grade: 'warn' },
  values: { text: 'incomplete data', grade: 'bad' },
  writes: { text: 'cannot write', grade: 'bad' },
  disk: { text: 'disk nearly full', grade: 'warn' },
};

/** Returns why the node cannot serve most requests, which is also known before sign-in: { text, detail, grade }, or null. */
export function outage() {
  return settings.outage && !cluster.isDead ? { ...outages[settings.outage], grade: 'bad' } : null;
}

/** Summarizes the cluster: { text, grade }. */
export function health(view) {
  if (!cluster.isCurrent) {
    return { text: 'Status unknown', grade: '' };
  }

  const grades = view.members.map(member => memberHealth(view, member).grade);
  const count = grades.length;
  const [healthy, unchecked] = ['good', ''].map(wanted => grades.filter(grade => grade === wanted).length);
  const kinds = view.alarms.map(alarm => alarm.kind);
  const isServing = view.health !== 'Unhealthy';
  const isFull = view.members.some(member => !member.isLearner && problemsOf(member).some(({ kind }) => kind === 'writes'));
  return outage() ?? (!view.leader ? { text: 'No leader', grade: 'bad' }
    : kinds.includes('NOSPACE') ? { text: 'Out of space: writes are rejected', grade: 'bad' }
    : kinds.includes('CORRUPT') ? { text: 'The data of a member is corrupt', grade: 'bad' }
    : !isServing && isFull ? { text: 'A disk is full: writes are rejected', grade: 'bad' }
    : healthy + unchecked < count ? { text: `${healthy} of ${count} members are healthy${unchecked > 0 ? `, ${unchecked} unknown` : ''}`, grade: isServing ? 'warn' : 'bad' }
    : unchecked > 0 ? { text: `All ${count} members are connected`, grade: '' }
    : { text: count === 1 ? 'The member is healthy' : `All ${count} members are healthy`, grade: 'good' });
}

/** Returns the statistics of a member; null if they are missing or out of date. */
export function currentFigures({ isConnected, isReporting, figures }) {
  return cluster.isCurrent && isConnected && isReporting ? figures : null;
}

/** Returns the problems that a member currently reports: { kind, reason, detail }. */
export function problemsOf(member) {
  return currentFigures(member)?.problems ?? [];
}

/** Returns { text, grade, detail }. */
function memberHealth(view, member) {
  const figures = currentFigures(member);
  const [problem] = problemsOf(member);
  // Members that report nothing, such as etcd, are still subject to their alarms.
  const hasAlarm = kind => view.alarms.some(alarm => alarm.member === member.id && alarm.kind === kind);
  return !cluster.isCurrent ? { text: 'unknown', grade: '' }
    : member.isJoining && !figures ? joining(view, member)
    : member.name === '' ? { text: 'not started yet', grade: 'warn' }
    : !member.isConnected ? { text: 'not responding', grade: 'bad' }
    : hasAlarm('CORRUPT') ? problems.CORRUPT
    : hasAlarm('NOSPACE') ? problems.NOSPACE
    : !figures ? { text: 'connected', grade: '', detail: 'It has not reported its health.' }
    : view.outage === 'quorum' && (!problem || problem.kind === 'leader') ? { text: 'no quorum', grade: 'warn' }
    : problem ? { text: 'unhealthy', grade: 'bad', ...problems[problem.kind],
        detail: problem.detail ?? problem.reason }
    : !view.leader || figures.role === 'candidate' ? problems.leader
    : member.isJoining ? joining(view, member)
    : { text: 'healthy', grade: 'good' };
}

function joining(view, member) {
  const leader = view.members.find(({ id }) => id === view.leader);
  const lag = leader && currentFigures(leader)?.lags[member.id];
  // Under load, even voters lag by some entries.
  const stage = !member.isConnected ? 'not connected' : lag <= 1000 ? 'waiting for promotion' : 'catching up';
  return { text: `joining: ${stage}`, grade: 'warn', detail: 'It becomes a voter once it has caught up and stayed connected for ten seconds.' };
}

export const statusHeadings = ['Role', 'Health', 'Version', 'Entries behind'];

/** Creates a member's table cells for statusHeadings. */
export function statusCells(view, member) {
  const { text, grade, detail } = memberHealth(view, member);
  const leader = view.outage === 'quorum' ? null : view.members.find(({ id }) => id === view.leader);
  const role = member.isLearner ? 'learner'
    : !cluster.isCurrent || !member.isConnected || !leader ? 'voter'
    : member === leader ? 'leader'
    : currentFigures(member)?.role === 'candidate' ? 'candidate' : 'follower';
  const lag = role === 'leader' ? 0 : leader && member.isConnected ? currentFigures(leader)?.lags[member.id] : null;
  return [
    make('span', { class: role === 'leader' ? 'badge leader' : 'badge' }, role),
    make('span', { class: `badge ${grade}`, title: detail }, text),
    member.etcdRelease ? `etcd ${member.etcdRelease}` : member.figures?.version ?? 'unknown',
    lag?.toLocaleString('en') ?? '–',
  ];
}
