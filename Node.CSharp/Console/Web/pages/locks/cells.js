// Describes an entry of a queue.

import { html } from '../../components/html.js';
import { addressOf, badge, labelled, labelledText, muted } from '../../components/labels.js';
import { hex } from '../../text/format.js';

/** @import { Blocker } from '../../api/types.js' */
/** @import { Content } from '../../components/html.js' */
/** @import { Place, Queue } from './read.js' */

/** @type {(content: Content) => Content} */
const remark = content => html`<div class="muted">${content}</div>`;

/** @type {(parameter: string, bytes: string, text: string) => Content} */
const keysLink = (parameter, bytes, text) =>
  html`<a class="mono" href=${addressOf('keys', parameter, bytes)}>${labelled(text)}</a>`;

/** @param {Place} place */
export function showName({ queue: { name, clients, isElection, maxHolders }, isFirst }) {
  if (!isFirst) {
    return html`<span class="unseen">${labelled(name)}</span>`;
  }

  const holders = clients.filter(client => client.isHolder).length;
  return [
    keysLink('prefix', `${name}/`, name),
    holders === 0 && html`<div class="fault">${isElection ? 'no leader' : 'no holder'}</div>`,
    holders > 0 && maxHolders > 1 && remark(`${holders} of ${maxHolders} holders`),
  ];
}

/** @param {Place} place */
export function showState({ queue, entry, client, place }) {
  if (place > 0) {
    return badge(`waits (#${place})`);
  }

  if (client) {
    return badge(queue.isElection ? 'leads' : 'holds', 'leader');
  }

  const isBlocking = queue.clients.some(one => one.createRevision > entry.createRevision);
  return isBlocking ? badge('blocks', 'bad') : badge('will block', 'warn');
}

/**
 * Returns the cells User, Machine and Reason of a lock, or the cell Candidate of an election.
 * @type {(place: Place) => Content[]}
 */
export function showClient({ queue, entry, client }) {
  if (!client) {
    return [...(queue.isElection ? [] : [null, null]), showBlocker(queue, entry)];
  }

  const value = client.value
    ? labelled(atob(client.value))
    : muted(`A client with lease ${hex(client.row.lease ?? '0')}`);
  if (queue.isElection) {
    return [value];
  }

  const { user, owner, machine, process, reason } = client.client ?? {};
  return [
    [user ? labelledText(user) : muted('unknown'), owner && remark(['owner ', labelledText(owner)])],
    [machine && labelledText(machine), process && !owner && remark(labelledText(process))],
    client.client ? reason && labelledText(reason) : value,
  ];
}

/** @type {(queue: Queue, blocker: Blocker) => Content} */
function showBlocker(queue, blocker) {
  const advice = blocker.nestedName
    ? ['This key belongs to “', labelled(atob(blocker.nestedName)), '”. Use names that are not nested.']
    : 'This key belongs to no client. Move or delete it.';
  const more = queue.hasMoreBlockers && blocker === queue.blockers.at(-1) && ' There are more such keys.';
  return [keysLink('key', atob(blocker.key), atob(blocker.key)), remark([advice, more])];
}
