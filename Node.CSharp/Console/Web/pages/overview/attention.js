// Finds the problems of a cluster that need attention, and suggests solutions.

import { nameOf } from '../../api/cluster.js';
import { currentFigures, problemsOf } from '../../components/health.js';
import { kvctl } from '../../text/commands.js';

/** @import { ClusterView, Member } from '../../api/types.js' */

/** @typedef {{ text: string, todo?: string, commands?: string[] }} Problem */

/** How long after opening the console the first statistics of other members may be missing. */
const firstFiguresMs = 5_000;

/** @type {(view: ClusterView) => Problem[]} */
export function findAttention(view) {
  const { alarms, backup, bytes, quota, members, spaceAdvice } = view;
  const advice = `${spaceAdvice[0].toUpperCase()}${spaceAdvice.slice(1)}.`;
  const isNearlyFull = quota > 0 && bytes > quota * 0.8 && !alarms.some(alarm => alarm.kind === 'NOSPACE');
  const warnings = new Set(members.flatMap(member => currentFigures(member)?.warnings ?? []));
  const found = [
    ...alarms.map(alarm => explainAlarm(view, alarm, advice)),
    isNearlyFull && { text: 'The store is nearly full.', todo: advice },
    (backup?.isLate || backup?.problem) && {
      text: backup.isLate ? 'The backup is late.' : 'The backup has a problem.',
      todo: backup.problem || 'The log of the member that uploads it shows the reason.',
    },
    ...[...warnings].map(text => ({ text })),
    ...members.map(member => explainMember(view, member)),
    view.outage === 'quorum' && {
      text: 'If the other members are lost for good, recover the cluster from this one.',
      todo: 'Repair-KvCluster does that. Follow “Lost quorum” in the disaster recovery guide.',
    },
  ];
  return found.flatMap(problem => problem || []);
}

/** @type {(view: ClusterView, alarm: ClusterView['alarms'][0], advice: string) => Problem} */
function explainAlarm(view, { member, kind }, advice) {
  const name = view.members.find(({ id }) => id === member)?.name || member;
  if (kind === 'NOSPACE') {
    return {
      text: `${name} is out of space: the cluster rejects writes.`,
      todo: `${advice} To compact the history and clear the alarm:`,
      commands: [kvctl(`compaction ${view.revision}`), kvctl('alarm disarm')],
    };
  }

  return {
    text: `The data of ${name} differs from that of the other members.`,
    todo: 'It no longer serves clients. Replace it with a new member, then clear the alarm:',
    commands: [kvctl(`member remove ${member}`), kvctl('alarm disarm')],
  };
}

/** @type {(view: ClusterView, member: Member) => Problem | false | null | undefined} */
function explainMember(view, member) {
  const { id, isConnected, figures } = member;
  const name = nameOf(member);
  const disk = problemsOf(member).find(({ kind }) => kind === 'writes' || kind === 'disk');
  const problems = [
    member.name === '' &&
      !isConnected && {
        text: `The member ${id} has not started yet.`,
        todo: `Start it at ${member.peerUrls[0]}, or remove it on the Members page.`,
      },
    !isConnected && {
      text: `${name} is not responding.`,
      todo: 'Check that its process is running and its peer port is reachable. If it has stopped, its log shows why.',
    },
    disk && {
      text: `${name} reports: ${disk.detail ?? disk.reason}.`,
      todo: 'Free space on that disk, or delete keys and compact the history.',
    },
    figures &&
      figures.diskFree < figures.diskSize / 20 && {
        text: `The disk of ${name} is nearly full.`,
        todo: 'Free some disk space: a member that cannot write its log gives up leadership and rejects writes.',
      },
    figures === null &&
      id !== view.self &&
      performance.now() > firstFiguresMs && {
        text: `${name} reports no metrics.`,
        todo: 'It may be overloaded, run etcd, or have its console disabled.',
      },
  ];
  return problems.find(Boolean);
}
