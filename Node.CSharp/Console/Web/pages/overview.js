// The status of the cluster: its members, the leader, problems that need attention, and charts of the last 15 minutes.

import { cluster, ownName, readCluster } from '../cluster.js';
import { Chart } from '../chart.js';
import { kvctl } from '../commands.js';
import { copyButton, fill, make, memberLink, setText, showBytes, showSeconds, table, update, updateTable } from '../dom.js';
import { currentFigures, health, problemsOf, statusCells, statusHeadings } from '../health.js';
import { showTolerance } from '../quorum.js';

export const title = 'Overview';

const count = new Intl.NumberFormat('en');
const short = new Intl.NumberFormat('en', { notation: 'compact', maximumFractionDigits: 1 });
const clock = new Intl.DateTimeFormat(undefined, { timeStyle: 'medium' });

/** Title, unit, column in the rows, and column of the dashed line. */
const charts = [
  ['Writes per second', showShort, 1],
  ['Reads per second', showShort, 2],
  ['Write latency, p99 and p50 (dashed)', showMicroseconds, 4, 3],
  ['Log syncs per second', showShort, 5],
  ['Watchers', showShort, 6],
  ['Data size', showBytes, 7],
];

/** How long after opening the console the first statistics of other members may be missing. */
const firstFiguresMs = 5_000;

/** Number of seconds to average in a chart. An overloaded member may have no row for some of them. */
const smoothed = 5;

/** The columns from this one on are not rates, so use the latest row instead of an average. */
const firstState = 6;

export async function show(element, parameters, signal) {
  const parts = {
    state: make('div', { role: 'status' }),
    attention: make('div', { class: 'stack' }),
    tiles: make('div', { class: 'tiles' }),
    members: table('Members', ['Member', ...statusHeadings, 'Memory', 'Free on disk', 'Uptime'], []),
    charts: make('div', { class: 'charts' }),
  };
  /** The rows by member, each a map by second. */
  const history = new Map();
  let drawn = '';

  const { since } = cluster;
  cluster.since = () => history.size > 0 ? nextRow(cluster.view, history) : 0;
  signal.addEventListener('abort', () => {
    cluster.since = since;
  }, { once: true });
  addEventListener('cluster', refresh, { signal });
  fill(element, parts.state, parts.attention, parts.tiles, parts.members, make('h2', null, 'Last 15 minutes'), parts.charts);
  await readCluster();

  function refresh() {
    const { view, isDead } = cluster;
    if (view === null) {
      return;
    }

    drawMembers(parts.members, view);
    if (isDead) {
      update(parts.state, make('div', { class: 'headline card bad' }, make('strong', null, `${ownName(view)} is not responding`)));
      return;
    }

    drawn = drawCharts(parts.charts, view, history, keep(view, history), drawn, signal);
    draw(parts, view);
  }
}

/** Returns the last second for which the rows of all members are complete. */
function nextRow(view, history) {
  return Math.min(...view.members
    .filter(member => member.isConnected && member.figures)
    .map(member => Math.max(0, ...history.get(member.id)?.keys() ?? [])));
}

function keep(view, history) {
  let last = 0;
  for (const { id, figures } of view.members) {
    const rows = history.get(id) ?? new Map();
    history.set(id, rows);
    for (const row of figures?.rows ?? []) {
      rows.set(row[0], row);
    }

    last = Math.max(last, ...rows.keys());
    for (const second of rows.keys()) {
      if (second <= last - 900) {
        rows.delete(second);
      }
    }
  }

  return last;
}

function draw(parts, view) {
  const names = new Map(view.members.map(member => [member.id, member.name || member.id]));
  const { count: voters, spare } = view.voters;
  const leader = view.outage !== 'quorum' && view.leader && names.get(view.leader);
  const { text: headline, grade } = health(view);
  const story = readStory(view, names);
  const summary = leader ? `${leader} has been the leader since ${clock.format(view.leaderSince)}.` : 'Writes wait until a majority of the members elects a leader.';
  update(parts.state, make('div', { class: `headline card ${grade}` },
    make('strong', null, headline),
    make('span', null, summary, ' ', voters > 1 && leader && spare >= 0 ? `The cluster ${showTolerance(spare)}.` : ''),
    story.line && make('details', null, make('summary', null, leader ? story.line : 'Earlier elections'), make('ol', { class: 'story' },
      story.lines.map(line => make('li', null, make('time', null, clock.format(line.time)), ` ${line.text}`))))));
  const attention = findAttention(view, names);
  update(parts.attention, attention.map(({ text, todo, commands }) => make('div', { class: 'notice warn' },
    make('div', null, make('strong', null, text), ' ', todo, commands && make('pre', null, commands.join('\n'))))));
  drawTiles(parts.tiles, view);
}

function drawTiles(place, view) {
  const tiles = [
    ['Keys', count.format(view.keys)],
    ['Revision', count.format(view.revision)],
    ['Size', view.quota > 0 ? `${showBytes(view.bytes)} of ${showBytes(view.quota)}` : showBytes(view.bytes)],
    ['Cluster', view.cluster],
    ...view.backup ? [['Latest restore point', typeof view.backup.age === 'number' ? `${showSeconds(view.backup.age)} ago` : 'none']] : [],
  ];
  if (!place.firstChild) {
    fill(place, tiles.map(([name]) => make('div', { class: 'card' }, make('div', { class: 'muted' }, name, name === 'Cluster' && [' ', copyButton('Copy the cluster ID', () => view.cluster)]), make('div', { class: 'figure' }))));
  }

  tiles.forEach(([, value], i) => setText(place.children[i].lastChild, value));
}

function drawMembers(place, view) {
  updateTable(place, view.members.map(member => {
    const { id, name, clientUrls } = member;
    const url = id !== view.self && clientUrls.find(url => url.startsWith('http'));
    const known = currentFigures(member);
    return {
      id,
      cells: [
        [url ? memberLink(`${url}/console/`, name || id) : name || id, id === view.self && make('span', { class: 'muted' }, ' (this member)')],
        ...statusCells(view, member),
        known ? showBytes(known.memory) : '–',
        known?.diskSize > 0 ? `${showBytes(known.diskFree)} of ${showBytes(known.diskSize)}` : '–',
        known ? showSeconds(Math.max(0, view.time - known.startedAt) / 1000) : '–',
      ],
    };
  }));
}

/** Finds problems that need attention, and suggests solutions. */
function findAttention(view, names) {
  const advice = `${view.spaceAdvice[0].toUpperCase()}${view.spaceAdvice.slice(1)}.`;
  const found = view.alarms.map(({ member, kind }) => kind === 'NOSPACE'
    ? {
      text: `${names.get(member) ?? member} is out of space: the cluster rejects writes.`,
      todo: `${advice} To compact the history and clear the alarm:`,
      commands: [kvctl(`compaction ${view.revision}`), kvctl('alarm disarm')],
    }
    : {
      text: `The data of ${names.get(member) ?? member} differs from that of the other members.`,
      todo: 'It no longer serves clients. Replace it with a new member, then clear the alarm:',
      commands: [kvctl(`member remove ${member}`), kvctl('alarm disarm')],
    });
  if (view.quota > 0 && view.bytes > view.quota * 0.8 && !view.alarms.some(alarm => alarm.kind === 'NOSPACE')) {
    found.push({ text: 'The store is nearly full.', todo: advice });
  }

  if (view.backup?.isLate || view.backup?.problem) {
    const text = view.backup.isLate ? 'The backup is late.' : 'The backup has a problem.';
    found.push({ text, todo: view.backup.problem || 'The log of the member that uploads it shows the reason.' });
  }

  const warnings = new Set(view.members.flatMap(member => currentFigures(member)?.warnings ?? []));
  found.push(...[...warnings].map(text => ({ text, todo: '' })));

  for (const member of view.members) {
    const { id, isConnected, figures } = member;
    const disk = problemsOf(member).find(({ kind }) => kind === 'writes' || kind === 'disk');
    if (member.name === '' && !isConnected) {
      found.push({ text: `The member ${id} has not started yet.`, todo: `Start it at ${member.peerUrls[0]}, or remove it on the Members page.` });
    } else if (!isConnected) {
      found.push({ text: `${names.get(id)} is not responding.`, todo: 'Check that its process is running and its peer port is reachable. If it has stopped, its log shows why.' });
    } else if (disk) {
      found.push({
        text: `${names.get(id)} reports: ${disk.detail ?? disk.reason}.`,
        todo: 'Free space on that disk, or delete keys and compact the history.',
      });
    } else if (figures?.diskSize > 0 && figures.diskFree < figures.diskSize / 20) {
      found.push({ text: `The disk of ${names.get(id)} is nearly full.`, todo: 'Free some disk space: a member that cannot write its log gives up leadership and rejects writes.' });
    } else if (figures === null && id !== view.self && performance.now() > firstFiguresMs) {
      found.push({
        text: `${names.get(id)} reports no metrics.`,
        todo: 'It may be overloaded, run etcd, or have its console disabled.',
      });
    }
  }

  return found;
}

/**
 * Explains in one line how the current leader was elected, and returns the related events of all members. A member
 * forgets its events when it restarts.
 */
function readStory(view, names) {
  const lines = view.members
    .flatMap(({ id, figures }) => (figures?.story ?? []).map(line => ({ ...line, id, text: `${names.get(id)} ${line.text}` })))
    .sort((one, other) => one.time - other.time);
  const won = lines.findLastIndex(line => isElection(line) && (!view.leader || line.id === view.leader));
  // The cause happened after the members last had another leader. Times are coarse, so members may seem to follow the new
  // leader before its election.
  const before = lines.slice(0, Math.max(0, won))
    .findLastIndex(line => line.term < lines[won].term && (isElection(line) || / follows /.test(line.text)));
  const cause = lines.slice(before + 1, won).find(isCause);
  const line = won < 0 ? '' : [cause, lines[won]].filter(Boolean).map(({ text }) => text.split(/[:;]/)[0]).join('; then ');
  return { line, lines: lines.slice(-20) };
}

function isElection({ cause }) {
  return cause === 'elected';
}

/** Returns whether an event can explain a new leader. */
function isCause({ cause }) {
  return Boolean(cause) && cause !== 'elected';
}

function drawCharts(place, view, history, last, drawn, signal) {
  const members = view.members.map(member => member.name || member.id);
  const key = members.join('\n');
  if (key !== drawn) {
    place.charts = charts.map(([title, format, column, half]) => new Chart(title, format, [
      ...members.map((name, colour) => ({ name, colour })),
      ...(half ? members.map((name, colour) => ({ name, colour, dashed: true })) : []),
    ], signal, format === showBytes));
    fill(place, place.charts.map(chart => chart.element));
  }

  if (place.last !== last || key !== drawn) {
    place.last = last;
    const rows = view.members.map(member => history.get(member.id));
    charts.forEach(([, , column, half], i) => place.charts[i].update(last, [
      ...rows.map(byTime => pick(byTime, column)),
      ...(half ? rows.map(byTime => pick(byTime, half)) : []),
    ]));
  }

  return key;
}

/** Returns the value of a column at a second, or null. */
function pick(rows, column) {
  return second => {
    let [sum, found] = [0, 0];
    for (let i = 0; i < smoothed && (column < firstState || found === 0); i++) {
      const row = rows.get(second - i);
      if (row) {
        sum += row[column];
        found++;
      }
    }

    return found > 0 ? sum / found : null;
  };
}

function showShort(value) {
  return short.format(value);
}

function showMicroseconds(value) {
  return value < 1_000 ? `${Math.round(value)} µs` : value < 1_000_000 ? `${short.format(value / 1_000)} ms` : `${short.format(value / 1_000_000)} s`;
}
