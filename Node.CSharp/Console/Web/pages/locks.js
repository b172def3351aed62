// Locks and elections, with their holders, the clients that wait, and the keys that block them. The node decides who
// holds a lock, by the same rule as all clients.

import { call } from '../api.js';
import { fromParameter, fromText, interval, label, labelled, toParameter, utf8 } from '../bytes.js';
import { ConflictError, explain, notifyFailure, proposeChange } from '../change.js';
import { byName } from '../cluster.js';
import { hex, releaseLines } from '../commands.js';
import { emptyState, fill, isEndless, make, setText, showSeconds, table, updateTable } from '../dom.js';
import { poll } from '../live.js';
import { followRights, waitForRights } from '../rights.js';

export const title = 'Locks';

const refreshMs = 2_000;

/** Number of rows shown initially in each table. */
const shownAtFirst = 200;

export async function show(element, parameters, signal) {
  let prefix = fromParameter(parameters, 'prefix') ?? '';
  let shownMax = shownAtFirst;
  let rights = null;
  let queues = [];
  /** The latest time to live of each lease that is shown, as a text; null if the leader did not respond. */
  const times = new Map();
  let isReadingTimes = false;
  const search = make('input', {
    type: 'search', id: 'prefix', value: utf8(prefix) ?? '', autocapitalize: 'none', spellcheck: 'false', onchange: () => {
      prefix = fromText(search.value);
      history.replaceState(null, '', `#/locks?${new URLSearchParams(prefix === '' ? [] : [toParameter('prefix', prefix)])}`);
      read().catch(fail);
    },
  });
  const said = make('p', { class: 'muted', role: 'status' });
  const locks = queueTable('Locks', ['User', 'Machine', 'Reason']);
  const elections = queueTable('Elections', ['Candidate']);
  const electionsPart = make('div', { class: 'elections' }, make('h2', null, 'Elections'), elections);
  const more = make('button', { onclick: () => {
    shownMax *= 2;
    draw();
  } }, 'Show more');
  const found = make('div', { hidden: true }, locks, electionsPart, more,
    make('p', { class: 'hint muted' }, 'A client keeps its place for the time left, and a running client keeps extending that time. ',
      'The age counts from the client’s request, so it includes the time in the queue.'));
  const empty = make('div', { class: 'card', hidden: true }, emptyState(''));
  fill(element, make('div', { class: 'find' }, make('label', { for: 'prefix' }, 'Names that begin with'), search), said, found, empty);
  await read();
  waitForRights(signal).then(loaded => {
    useRights(loaded);
    followRights(loaded, useRights, signal);
  }, error => notifyFailure(error, signal));
  await poll(read, refreshMs, signal, fail);

  function useRights(loaded) {
    rights = loaded;
    draw();
  }

  function fail(error) {
    if (!signal.aborted) {
      fill(said, explain(error));
    }
  }

  async function read() {
    const asked = prefix;
    const { key, range_end: rangeEnd } = interval(prefix);
    const answer = await call('/console/api/queues', { key, rangeEnd }, signal);
    if (asked !== prefix) {
      return;
    }

    const clients = Map.groupBy(answer.contenders, contender => contender.name);
    queues = answer.queues.map(queue => ({ ...queue, name: atob(queue.name), clients: clients.get(queue.name) }))
      .sort((a, b) => byName.compare(label(a.name), label(b.name)));
    const electionCount = queues.filter(queue => queue.isElection).length;
    setText(said, [showCount(queues.length - electionCount, 'lock'), showCount(electionCount, 'election')].filter(Boolean).join(' and ')
      + (answer.isWhole ? '' : ' (incomplete: there are too many leases to search all of them)'));
    setText(empty.querySelector('p'), prefix === ''
      ? 'No locks are held, and no elections have a leader.'
      : `No lock or election has a name that begins with “${label(prefix)}”.`);
    [found.hidden, empty.hidden] = [queues.length === 0, queues.length > 0 || !answer.isWhole];
    draw();
    readTimes();
  }

  /** Only the leader tracks leases. The requests are sent one at a time, so that an outage does not use up the browser's connections. */
  async function readTimes() {
    if (isReadingTimes) {
      return;
    }

    isReadingTimes = true;
    const leases = new Set([false, true].flatMap(isElection => rowsOf(isElection).slice(0, shownMax))
      .filter(row => !row.place).map(row => row.entry.row.lease).filter(Boolean));
    [...times.keys()].forEach(lease => leases.has(lease) || times.delete(lease));
    try {
      for (const lease of leases) {
        times.set(lease, showExpiry(await call('/v3/lease/timetolive', { ID: lease }, signal)));
      }
    } catch {
      leases.forEach(lease => times.set(lease, null));
    }

    isReadingTimes = false;
    draw();
  }

  /** Returns the clients and the blocking keys of each queue, oldest first. Only a waiting client has a place. */
  function rowsOf(isElection) {
    return queues.filter(queue => queue.isElection === isElection).flatMap(queue => {
      let waiting = 0;
      return [...queue.clients, ...queue.blockers].sort((a, b) => a.createRevision - b.createRevision).map((entry, at) => {
        const isBlocker = queue.blockers.includes(entry);
        return { queue, entry, isBlocker, isFirst: at === 0, place: isBlocker || entry.isHolder ? 0 : ++waiting };
      });
    });
  }

  function draw() {
    const [lockRows, electionRows] = [rowsOf(false), rowsOf(true)];
    [locks.hidden, electionsPart.hidden] = [lockRows.length === 0, electionRows.length === 0];
    more.hidden = Math.max(lockRows.length, electionRows.length) <= shownMax;
    updateTable(locks, lockRows.slice(0, shownMax).map(drawRow));
    updateTable(elections, electionRows.slice(0, shownMax).map(drawRow));
  }

  function drawRow(row) {
    const { queue, entry, isFirst, place } = row;
    return {
      id: `${btoa(queue.name)} ${entry.key} ${entry.createRevision} ${entry.value}`,
      cells: [
        isFirst ? [keysLink('prefix', `${queue.name}/`, queue.name), showSummary(queue)] : make('span', { class: 'unseen' }, labelled(queue.name)),
        showState(row),
        ...showClient(row),
        !place && showTimeLeft(entry.row.lease),
        `${entry.isAgeExact ? '' : 'at least '}${showSeconds(entry.age)}`,
        entry.isHolder && rights?.mayChange(atob(entry.key))
          && make('button', { 'aria-label': `Release ${label(queue.name)}`, onclick: () => release(queue.name, entry).then(read).catch(fail) }, 'Release …'),
      ],
    };
  }

  function showTimeLeft(lease) {
    return lease
      ? times.has(lease) && make('a', { href: `#/leases?id=${hex(lease)}`, title: `Lease ${hex(lease)}` }, times.get(lease) ?? 'unknown')
      : 'never expires';
  }

  function release(name, holder) {
    const { key, createRevision } = holder;
    const { clients, blockers, isElection } = queues.find(queue => queue.name === name);
    const next = clients.find(client => !client.isHolder);
    const blocker = next && blockers.find(one => one.createRevision < next.createRevision);
    return proposeChange(isElection ? 'Release a leadership' : 'Release a lock', {
      what: () => [
        `This takes “${label(name)}” away from ${describe(holder)}, if that client still holds it. `,
        next && !blocker && `Next in the queue is ${describe(next)}. `,
        blocker && `Nobody takes over while the key “${label(atob(blocker.key))}” blocks the queue. `,
        make('strong', null, isElection
          ? 'The leader may not notice, and may keep working while another client leads.'
          : 'The holder may not notice, and may keep working while another client has the lock.'),
        ' Stop it first if you can. Its writes fail only if they check its key. Its lease and its other keys remain.',
      ],
      lines: () => releaseLines(name, atob(key), createRevision),
      async act() {
        // A client that acquires the lock again with the same lease has the same key, but a later revision.
        const { succeeded } = await call('/v3/kv/txn', {
          compare: [{ key, target: 'CREATE', create_revision: String(createRevision) }],
          success: [{ request_delete_range: { key } }],
        });
        if (!succeeded) {
          throw new ConflictError('Nothing was released, because this holder has already given up or lost '
            + 'the lock. Close this window to see the current holder.');
        }
      },
      done: isElection ? 'Leadership released.' : 'Lock released.',
      button: 'Release',
      isDangerous: true,
    }, signal);
  }
}

function showExpiry(lease) {
  if (Number(lease.TTL) < 0) {
    return 'ended';
  }

  return isEndless(lease) ? 'never expires' : showSeconds(lease.TTL ?? 0);
}

function queueTable(caption, clientHeadings) {
  const list = table(caption, ['Name', 'State', ...clientHeadings, 'Time left', 'Age', 'Actions'], []);
  list.classList.add('queues');
  return list;
}

function showCount(count, noun) {
  return count === 0 ? '' : `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`;
}

function showSummary({ clients, isElection, maxHolders }) {
  const holders = clients.filter(client => client.isHolder).length;
  return holders === 0 ? make('div', { class: 'fault' }, isElection ? 'no leader' : 'no holder')
    : maxHolders > 1 && make('div', { class: 'muted' }, `${holders} of ${maxHolders} holders`);
}

function showState({ queue, entry, isBlocker, place }) {
  const [look, text] = place ? ['', `waits (#${place})`]
    : !isBlocker ? ['leader', queue.isElection ? 'leads' : 'holds']
      : queue.clients.at(-1).createRevision > entry.createRevision ? ['bad', 'blocks'] : ['warn', 'will block'];
  return make('span', { class: `badge ${look}` }, text);
}

/** Returns the cells User, Machine and Reason of a lock, or the cell Candidate of an election. */
function showClient({ queue, entry, isBlocker }) {
  if (isBlocker) {
    return [...queue.isElection ? [] : [null, null], showBlocker(queue, entry)];
  }

  const anonymous = make('span', { class: 'muted' }, `A client with lease ${hex(entry.row.lease)}`);
  if (queue.isElection) {
    return [entry.value ? labelled(atob(entry.value)) : anonymous];
  }

  const { user, owner, machine, process, reason } = entry.client ?? {};
  const text = value => value && labelled(fromText(value));
  return [
    [text(user) || make('span', { class: 'muted' }, 'unknown'), owner && make('div', { class: 'muted' }, 'owner ', text(owner))],
    [text(machine), process && !owner && make('div', { class: 'muted' }, text(process))],
    entry.client ? text(reason) : entry.value ? labelled(atob(entry.value)) : anonymous,
  ];
}

function showBlocker(queue, blocker) {
  return [
    keysLink('key', atob(blocker.key), atob(blocker.key)),
    make('div', { class: 'muted' },
      blocker.nestedName
        ? ['This key belongs to “', labelled(atob(blocker.nestedName)), '”. Use names that are not nested.']
        : 'This key belongs to no client. Move or delete it.',
      queue.hasMoreBlockers && blocker === queue.blockers.at(-1) && ' There are more such keys.'),
  ];
}

/** Names a client. For etcd's own locks, the cluster knows only the lease. */
function describe({ value, row }) {
  return value ? `“${label(atob(value))}” (lease ${hex(row.lease)})` : `the client with lease ${hex(row.lease)}`;
}

function keysLink(parameter, bytes, text) {
  return make('a', { class: 'mono', href: `#/keys?${new URLSearchParams([toParameter(parameter, bytes)])}` }, labelled(text));
}
