// The status of the cluster: its members, the leader, problems that need attention, and charts of the last 15 minutes.

import { cluster, consoleOf, nameOf, ownName, useCluster } from '../../api/cluster.js';
import { CopyButton } from '../../components/copy.js';
import {
  currentFigures,
  health,
  leaderOf,
  showTolerance,
  statusCells,
  statusHeadings,
} from '../../components/health.js';
import { html } from '../../components/html.js';
import { memberLink, muted } from '../../components/labels.js';
import { loaded } from '../../components/loaded.js';
import { Table } from '../../components/table.js';
import { showBytes, showNumber, showSeconds } from '../../text/format.js';
import { findAttention } from './attention.js';
import { Charts } from './charts.js';
import { readStory } from './story.js';

/** @import { ClusterView } from '../../api/types.js' */

const clock = new Intl.DateTimeFormat(undefined, { timeStyle: 'medium' });

export function Page() {
  const data = useCluster();
  // The headline and the frame say that the node does not respond.
  const status = loaded(data, { outdated: null }, view => [
    html`<div role="status">${headline(view)}</div>`,
    html`<div class="stack">${findAttention(view).map(showProblem)}</div>`,
    tiles(view),
    members(view),
  ]);
  return html`${status}<h2>Last 15 minutes</h2><${Charts} view=${data.value} />`;
}

/** @param {ClusterView} view */
function headline(view) {
  if (cluster.state.isDead) {
    return html`<div class="headline card bad"><strong>${ownName(view)} is not responding</strong></div>`;
  }

  const { count: voters, spare } = view.voters;
  const leader = leaderOf(view);
  const { text, grade } = health(view);
  const story = readStory(view);
  const summary = leader
    ? `${nameOf(leader)} has been the leader since ${clock.format(view.leaderSince)}.`
    : 'Writes wait until a majority of the members elects a leader.';
  const lines = story.lines.map(line => html`<li><time>${clock.format(line.time)}</time> ${line.text}</li>`);
  return html`
    <div class="headline card ${grade}">
      <strong>${text}</strong>
      <span>${summary} ${voters > 1 && leader && spare >= 0 && `The cluster ${showTolerance(spare)}.`}</span>
      ${
        story.line &&
        html`
        <details><summary>${leader ? story.line : 'Earlier elections'}</summary><ol class="story">
          ${lines}</ol></details>`
      }
    </div>`;
}

/** @param {import('./attention.js').Problem} problem */
function showProblem({ text, todo, commands }) {
  return html`
    <div class="notice warn">
      <div><strong>${text}</strong> ${todo}${commands && html`<pre>${commands.join('\n')}</pre>`}</div>
    </div>`;
}

/** @param {ClusterView} view */
function tiles({ keys, revision, bytes, quota, cluster: id, backup }) {
  /** @type {(name: import('../../components/html.js').Content, figure: string) => unknown} */
  const tile = (name, figure) =>
    html`<div class="card"><div class="muted">${name}</div><div class="figure">${figure}</div></div>`;
  const age = typeof backup?.age === 'number' ? `${showSeconds(backup.age)} ago` : 'none';
  return html`
    <div class="tiles">
      ${tile('Keys', showNumber(keys))}
      ${tile('Revision', showNumber(revision))}
      ${tile('Size', quota > 0 ? `${showBytes(bytes)} of ${showBytes(quota)}` : showBytes(bytes))}
      ${tile(html`Cluster <${CopyButton} label="Copy the cluster ID" text=${() => id} />`, id)}
      ${backup && tile('Latest restore point', age)}
    </div>`;
}

/** @param {ClusterView} view */
function members(view) {
  const rows = view.members.map(member => {
    const url = consoleOf(view, member);
    const known = currentFigures(member);
    const cells = [
      [url ? memberLink(url, nameOf(member)) : nameOf(member), member.id === view.self && muted(' (this member)')],
      ...statusCells(view, member),
      known ? showBytes(known.memory) : '–',
      known?.diskSize ? `${showBytes(known.diskFree)} of ${showBytes(known.diskSize)}` : '–',
      known ? showSeconds(Math.max(0, view.time - known.startedAt) / 1000) : '–',
    ];
    return { id: member.id, cells };
  });
  const headings = ['Member', ...statusHeadings, 'Memory', 'Free on disk', 'Uptime'];
  return html`<${Table} caption="Members" headings=${headings} rows=${rows} />`;
}
