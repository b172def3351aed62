// Manages the cluster: members, leadership, history and backup.

import { query } from '../../api/calls.js';
import { mayWrite, nameOf, readCluster, useCluster } from '../../api/cluster.js';
import { useRights } from '../../api/rights.js';
import { CopyButton } from '../../components/copy.js';
import { openDialog } from '../../components/dialog.js';
import { statusCells, statusHeadings } from '../../components/health.js';
import { html } from '../../components/html.js';
import { muted } from '../../components/labels.js';
import { loaded } from '../../components/loaded.js';
import { Menu } from '../../components/menu.js';
import { attempt } from '../../components/notices.js';
import { Table } from '../../components/table.js';
import { showCount } from '../../text/format.js';
import { addMember } from './add.js';
import { lead, promote, remove } from './changes.js';
import { CompactDialog, SnapshotDialog } from './store.js';

/** @import { ClusterView, Member } from '../../api/types.js' */

const headings = ['Member', ...statusHeadings, 'Leader priority', 'URLs', 'Actions'];

export function Page() {
  const data = useCluster();
  const isRoot = useRights().value?.isRoot;
  /** @param {typeof CompactDialog} dialog */
  const open = dialog =>
    attempt(async signal => openDialog(dialog, { status: await query('/v3/maintenance/status', {}, signal) }));
  // The permissions need a quorum. A member serves a snapshot without one, and then checks the permission itself.
  return loaded(
    data,
    { outdated: null },
    view => html`
    <div class="head">
      <span class="muted">${showCount(view.members.length, 'member')}</span>
      ${
        (isRoot ?? (mayWrite() && view.outage)) &&
        html`
        <button onClick=${() => open(SnapshotDialog)}>Download a snapshot</button>`
      }
      ${
        isRoot &&
        html`
        <span class="actions">
          <${Menu} label="More" items=${[['Compact the history …', () => open(CompactDialog)]]} />
          <button class="primary" onClick=${addMember}>Add a member</button>
        </span>`
      }
    </div>
    <${Table} caption="Members" headings=${headings}
      rows=${view.members.map(member => rowOf(view, member, isRoot))} />`,
  );
}

/** @type {(view: ClusterView, member: Member, isRoot?: boolean) => import('../../components/table.js').TableRow} */
function rowOf(view, member, isRoot) {
  const { id, isLearner, isConnected } = member;
  /** @type {(urls: string[], kind: string) => import('../../components/html.js').Content} */
  const list = (urls, kind) => urls.map(url => html`<div>${url}${muted(` (${kind})`)}</div>`);
  const items = [
    isLearner && isConnected && ['Promote …', () => promote(member).then(readCluster)],
    !isLearner && isConnected && id !== view.leader && ['Make leader …', () => lead(view, member).then(readCluster)],
    ['Remove …', () => remove(member).then(readCluster)],
  ];
  const cells = [
    html`
      ${member.name}${id === view.self && muted(' (this member)')}
      <div class="muted"><span class="mono">${id}</span> <${CopyButton} label="Copy the member ID ${id}"
        text=${() => id} /></div>`,
    ...statusCells(view, member),
    String(member.figures?.leaderPriority ?? 'unknown'),
    [list(member.peerUrls, 'peer'), list(member.clientUrls, 'client')],
    isRoot &&
      view.votersAfterRemoving[id]?.count !== 0 &&
      html`<${Menu} label="Change ${nameOf(member)}" items=${items} />`,
  ];
  return { id, cells };
}
