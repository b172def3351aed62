// Reads the queues of locks and elections. The node decides who holds a lock, by the same rule as all clients.

import { query } from '../../api/calls.js';
import { label, scope } from '../../text/bytes.js';
import { byName, isEndless, showSeconds } from '../../text/format.js';

/** @import { Blocker, Contender, QueueFacts } from '../../api/types.js' */

/** @typedef {QueueFacts & { clients: Contender[] }} Queue */
/** @typedef {{ queues: Queue[], isWhole: boolean }} Queues */

/**
 * A client or a blocking key in a queue. The place is 0 except for a client that waits.
 * @typedef {{ queue: Queue, entry: Contender | Blocker, client: Contender | null, isFirst: boolean,
 *   place: number }} Place
 */

/** @type {(prefix: string, signal: AbortSignal) => Promise<Queues>} */
export async function readQueues(prefix, signal) {
  const answer = await query('/console/api/queues', scope(prefix), signal);
  const clients = Map.groupBy(answer.contenders, contender => contender.name);
  const queues = answer.queues.map(queue => ({
    ...queue,
    name: atob(queue.name),
    clients: clients.get(queue.name) ?? [],
  }));
  return { queues: queues.sort((a, b) => byName.compare(label(a.name), label(b.name))), isWhole: answer.isWhole };
}

/** Returns the entries of a queue, oldest first. @type {(queue: Queue) => Place[]} */
export function placesOf(queue) {
  let waiting = 0;
  const clients = queue.clients.map(client => ({ entry: client, client }));
  const blockers = queue.blockers.map(blocker => ({ entry: blocker, client: null }));
  return [...clients, ...blockers]
    .sort((a, b) => a.entry.createRevision - b.entry.createRevision)
    .map((one, at) => ({ ...one, queue, isFirst: at === 0, place: one.client?.isHolder === false ? ++waiting : 0 }));
}

/**
 * Returns the time to live of each lease as text. Only the leader tracks leases. The requests are sent one at a time,
 * so that they do not hold up the queues in an outage.
 * @type {(leases: string[], signal: AbortSignal) => Promise<Map<string, string>>}
 */
export async function readTimes(leases, signal) {
  const times = new Map();
  for (const id of leases) {
    const lease = await query('/v3/lease/timetolive', { ID: id }, signal);
    const left = isEndless(lease) ? 'never expires' : showSeconds(lease.TTL ?? 0);
    times.set(id, Number(lease.TTL) < 0 ? 'ended' : left);
  }

  return times;
}
