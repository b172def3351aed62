// Locks and elections, with their holders and the clients waiting in the queue.

import { call } from '../api.js';
import { fromParameter, fromText, interval, label, labelled, toParameter, utf8 } from '../bytes.js';
import { explain, proposeChange } from '../change.js';
import { byName } from '../cluster.js';
import { hex, releaseLines } from '../commands.js';
import { emptyState, fill, make, notify, setText, showSeconds, table, updateTable } from '../dom.js';
import { rest } from '../live.js';
import { waitForRights } from '../rights.js';

export const title = 'Locks';

const refreshMs = 2_000;

/** Number of clients shown initially. */
const shownAtFirst = 200;

export async function show(element, parameters, signal) {
  let prefix = fromParameter(parameters, 'prefix') ?? '';
  let shownMax = shownAtFirst;
  let rights = null;
  /** The clients by the name of their lock, oldest first. */
  let queues = new Map();
  const search = make('input', {
    type: 'search', id: 'prefix', value: utf8(prefix) ?? '', autocapitalize: 'none', spellcheck: 'false', onchange: () => {
      prefix = fromText(search.value);
      history.replaceState(null, '', `#/locks?${new URLSearchParams(prefix === '' ? [] : [toParameter('prefix', prefix)])}`);
      read().catch(fail);
    },
  });
  const said = make('p', { class: 'muted', role: 'status' });
  const list = table('Locks', ['Name', 'State', 'Client', 'Age', 'Actions'], []);
  list.classList.add('queues');
  const more = make('button', { onclick: () => {
    shownMax *= 2;
    draw();
  } }, 'Show more');
  const found = make('div', { hidden: true }, list, more,
    make('p', { class: 'hint muted' }, 'The age counts from the client’s request, so it includes the time in the queue.'));
  const empty = make('div', { class: 'card', hidden: true }, emptyState('No locks are held, and no elections have a leader.'));
  fill(element, make('div', { class: 'find' }, make('label', { for: 'prefix' }, 'Names that begin with'), search), said, found, empty);
  await read();
  waitForRights(signal).then(loaded => {
    rights = loaded;
    draw();
  }, error => signal.aborted || notify(explain(error), true));
  while (!signal.aborted) {
    await rest(refreshMs, signal);
    if (!signal.aborted) {
      await read().catch(fail);
    }
  }

  function fail(error) {
    if (!signal.aborted) {
      fill(said, explain(error));
    }
  }

  async function read() {
    const { key, range_end: rangeEnd } = interval(prefix);
    const { contenders, isWhole } = await call('/console/api/queues', { key, rangeEnd }, signal);
    queues = Map.groupBy(contenders.sort((a, b) => a.createRevision - b.createRevision), contender => atob(contender.key).replace(/\/[^/]*$/, ''));
    setText(said, (queues.size === 0 ? '' : queues.size === 1 ? '1 lock or election' : `${queues.size.toLocaleString('en')} locks and elections`)
      + (isWhole ? '' : ' (incomplete: there are too many leases to search all of them)'));
    [found.hidden, empty.hidden] = [queues.size === 0, queues.size > 0 || !isWhole];
    draw();
  }

  function draw() {
    const clients = [...queues].sort(([a], [b]) => byName.compare(label(a), label(b)))
      .flatMap(([name, queue]) => {
        const holders = queue.filter(client => client.isHolder).length;
        return queue.map((client, at) => ({ name, client, at, place: at + 1 - holders }));
      });
    more.hidden = clients.length <= shownMax;
    updateTable(list, clients.slice(0, shownMax).map(({ name, client, at, place }) => ({
      id: `${client.key} ${client.createRevision} ${client.value}`,
      cells: [
        [
          make('span', { class: at === 0 ? 'mono' : 'unseen' }, labelled(name)),
          at === 0 && !client.isHolder && make('div', { class: 'muted' }, 'Blocked by an older key in ', keysLink('prefix', `${name}/`, labelled(`${name}/`))),
        ],
        make('span', { class: client.isHolder ? 'badge leader' : 'badge' }, client.isHolder ? 'holds' : `waits (#${place})`),
        [
          client.value && [labelled(atob(client.value)), ' · '],
          make('a', { href: `#/leases?id=${hex(client.row.lease)}` }, `lease ${hex(client.row.lease)}`), ' · ', keysLink('key', atob(client.key), 'key'),
        ],
        `${client.isAgeExact ? '' : 'at least '}${showSeconds(client.age)}`,
        client.isHolder && rights?.mayChange(atob(client.key))
          && make('button', { 'aria-label': `Release ${label(name)}`, onclick: () => release(name, client).then(read).catch(fail) }, 'Release …'),
      ],
    })));
  }

  function release(name, holder) {
    const { key, createRevision } = holder;
    const next = queues.get(name).find(client => !client.isHolder);
    return proposeChange('Release a lock', {
      what: () => [
        `This takes “${label(name)}” away from ${describe(holder)}, if that client still holds it. `,
        next && `Next in the queue is ${describe(next)}. `,
        make('strong', null, 'The holder may not notice, and may keep working while another client has the lock.'),
        ' Stop it first if you can. Its writes fail only if they check the lock’s key. Its lease and its other keys remain.',
      ],
      lines: () => releaseLines(atob(key), createRevision),
      async act() {
        // A client that acquires the lock again with the same lease has the same key, but a later revision.
        const { succeeded } = await call('/v3/kv/txn', {
          compare: [{ key, target: 'CREATE', create_revision: String(createRevision) }],
          success: [{ request_delete_range: { key } }],
        });
        if (!succeeded) {
          throw new Error('Nothing was released, because this holder has already given up or lost the lock. Close this window to see the current holder.');
        }
      },
      done: 'Lock released.',
      button: 'Release',
      isDangerous: true,
    }, signal);
  }
}

/** Names a client. For etcd's own locks, the cluster knows only the lease. */
function describe({ value, row }) {
  return value ? `“${label(atob(value))}” (lease ${hex(row.lease)})` : `the client with lease ${hex(row.lease)}`;
}

function keysLink(parameter, bytes, text) {
  return make('a', { href: `#/keys?${new URLSearchParams([toParameter(parameter, bytes)])}` }, text);
}
