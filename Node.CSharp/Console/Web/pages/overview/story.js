import { nameOf } from '../../api/cluster.js';

/** @import { ClusterView, StoryLine } from '../../api/types.js' */

/** @type {(line: StoryLine) => boolean} */
const isElection = ({ cause }) => cause === 'elected';

/**
 * Explains in one line how the current leader was elected, and returns the related events of all members. A member
 * forgets its events when it restarts.
 * @param {ClusterView} view
 */
export function readStory(view) {
  const lines = view.members
    .flatMap(member =>
      (member.figures?.story ?? []).map(line => ({ ...line, id: member.id, text: `${nameOf(member)} ${line.text}` })),
    )
    .sort((one, other) => one.time - other.time);
  const won = lines.findLastIndex(line => isElection(line) && (!view.leader || line.id === view.leader));
  // The cause happened after the members last had another leader. Times are coarse, so members may seem to follow the
  // new leader before its election.
  const before = lines
    .slice(0, Math.max(0, won))
    .findLastIndex(line => line.term < lines[won].term && (isElection(line) || / follows /.test(line.text)));
  const cause = lines.slice(before + 1, won).find(line => line.cause && !isElection(line));
  const steps = won < 0 ? [] : [cause ?? [], lines[won]].flat();
  return { line: steps.map(({ text }) => text.split(/[:;]/)[0]).join('; then '), lines: lines.slice(-20) };
}
