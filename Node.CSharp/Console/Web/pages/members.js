// Manages the cluster: members, leadership, history and backup.

import { call, stream } from '../api.js';
import { fromText, toArray } from '../bytes.js';
import { proposeChange } from '../change.js';
import { byName, cluster } from '../cluster.js';
import { hex, kvctl, powershellText, shellWord } from '../commands.js';
import { copyButton, fill, make, menu, notify, showBytes, table } from '../dom.js';
import { loadRights } from '../rights.js';
import { save } from '../value.js';

export const title = 'Members';

export async function show(element, parameters, signal) {
  const { isRoot } = await loadRights(signal);
  let drawn = '';
  await read();
  let known = keyOf(cluster.view);
  addEventListener('cluster', () => {
    if (cluster.isLive && keyOf(cluster.view) !== known) {
      known = keyOf(cluster.view);
      read().catch(error => signal.aborted || notify(error.message, true));
    }
  }, { signal });

  async function read() {
    const [{ members }, status] = await Promise.all([
      call('/v3/cluster/member/list', {}, signal), call('/v3/maintenance/status', {}, signal),
    ]);
    // Do not replace the buttons while the user may be about to click one.
    const key = JSON.stringify([members, status.leader]);
    if (key === drawn) {
      return;
    }

    drawn = key;
    members.sort((one, other) => byName.compare(one.name, other.name));
    const leader = members.find(({ ID }) => ID === status.leader);
    const act = change => change.then(isDone => isDone && read()).catch(error => signal.aborted || notify(error.message, true));
    fill(element,
      make('div', { class: 'head' },
        make('span', { class: 'muted' }, members.length === 1 ? '1 member' : `${members.length} members`),
        isRoot && [
          make('button', { onclick: () => act(download()) }, 'Download a snapshot'),
          menu('More', [['Compact the history …', () => act(compact())]]),
          make('button', { class: 'primary', onclick: () => act(add()) }, 'Add a member'),
        ]),
      table('Members', ['Name', 'ID', 'Role', 'Peer URLs', 'Client URLs', ...isRoot ? ['Actions'] : []], members.map((member, at) => [
        [make('i', { class: `dot series-${at % 7}` }), member.name ? member.name : make('span', { class: 'muted' }, 'not started yet')],
        [make('span', { class: 'mono' }, hex(member.ID)), ' ', copyButton(`Copy the member ID ${hex(member.ID)}`, () => hex(member.ID))],
        make('span', { class: member === leader ? 'badge leader' : 'badge' }, member === leader ? 'leader' : member.isLearner ? 'learner' : 'follower'),
        (member.peerURLs ?? []).join(', '),
        (member.clientURLs ?? []).join(', '),
        ...isRoot ? [menu(`Change ${member.name || hex(member.ID)}`, [
          member.isLearner && ['Promote …', () => act(promote(member))],
          !member.isLearner && member !== leader && ['Make leader …', () => act(lead(member, leader))],
          ['Remove …', () => act(remove(member))],
        ])] : [],
      ])));
  }

  function add() {
    const url = make('input', { id: 'url', type: 'url', required: true, placeholder: 'http://10.0.0.4:2380' });
    const isVoter = make('input', { type: 'checkbox' });
    const address = () => {
      if (!url.validity.valid) {
        throw new Error('The URL, including the port, where the other members can reach it.');
      }

      return url.value;
    };
    return proposeChange('Add a member', {
      fields: [make('label', { for: 'url' }, 'Peer URL'), url, make('label', { class: 'check' }, isVoter, 'Add it as a voting member')],
      what: () => `This adds a member at ${address()} to the cluster. ${isVoter.checked
        ? 'It counts towards the quorum immediately, so start it soon.'
        : 'It does not vote or count towards the quorum until you promote it.'}`,
      lines: () => ({
        kvctl: kvctl(`member add NAME --peer-urls=${shellWord(fromText(address()))}${isVoter.checked ? '' : ' --learner'}`),
        powershell: `Add-KvMember ${powershellText(fromText(address()))}${isVoter.checked ? '' : ' -Learner'}`,
      }),
      act: () => call('/v3/cluster/member/add', { peerURLs: [url.value], isLearner: !isVoter.checked }),
      done: 'Member added. Start it with --initial-cluster-state existing.',
      button: 'Add',
    }, signal);
  }

  function promote({ ID: id, name }) {
    return proposeChange('Promote a member', {
      what: () => `This makes ${name || hex(id)} a voting member. The cluster rejects this while the member is far behind.`,
      // Use decimal IDs for PowerShell, which treats large hexadecimal numbers as negative.
      lines: () => ({ kvctl: kvctl(`member promote ${hex(id)}`), powershell: `Set-KvMember -Id ${BigInt(id)} -Promote` }),
      act: () => call('/v3/cluster/member/promote', { ID: id }),
      done: 'Member promoted. It now votes.',
      button: 'Promote',
    }, signal);
  }

  function remove({ ID: id, name }) {
    return proposeChange('Remove a member', {
      what: () => `This permanently removes ${name || hex(id)}. It shuts down, and its data directory cannot rejoin.`,
      lines: () => ({ kvctl: kvctl(`member remove ${hex(id)}`), powershell: `Remove-KvMember -Id ${BigInt(id)}` }),
      act: () => call('/v3/cluster/member/remove', { ID: id }),
      done: 'Member removed.',
      button: 'Remove',
      isDangerous: true,
    }, signal);
  }

  function lead({ ID: id, name }, leader) {
    return proposeChange('Make a member the leader', {
      what: () => `This makes ${name} the leader${leader ? ` instead of ${leader.name}` : ''}. Writes pause briefly.`,
      lines: () => ({
        kvctl: kvctl(`move-leader ${hex(id)}`, leader?.clientURLs?.[0]),
        powershell: `Move-KvLeader -Id ${BigInt(id)}`,
      }),
      // The API accepts this only on the leader.
      act: () => call(`/console/api/leader?member=${hex(id)}`),
      done: `${name} is now the leader.`,
      button: 'Make leader',
    }, signal);
  }

  async function compact() {
    const newest = Number((await call('/v3/maintenance/status', {}, signal)).header.revision);
    const revision = make('input', { id: 'revision', type: 'number', min: 1, max: newest, value: newest, required: true });
    return proposeChange('Compact the history', {
      fields: [make('label', { for: 'revision' }, 'Up to revision'), revision],
      what: () => `This permanently deletes history older than revision ${Number(revision.value)}. Current values are kept.`,
      lines: () => ({ kvctl: kvctl(`compaction ${Number(revision.value)}`), powershell: `Compress-KvHistory ${Number(revision.value)}` }),
      act: () => call('/v3/kv/compaction', { revision: revision.value }),
      done: 'History compacted.',
      button: 'Compact',
      isDangerous: true,
    }, signal);
  }

  async function download() {
    const size = Number((await call('/v3/maintenance/status', {}, signal)).dbSize ?? 0);
    const progress = make('progress', { 'aria-label': 'Download progress', hidden: true });
    return proposeChange('Download a snapshot', {
      fields: progress,
      what: () => `This saves all keys and their history as a file in etcd’s format. The database size is ${showBytes(size)}.`,
      lines: () => ({ kvctl: kvctl('snapshot save snapshot.db'), powershell: 'Save-KvSnapshot snapshot.db' }),
      async act() {
        const parts = [];
        let length = 0;
        let isChecksumNext = false;
        const done = new AbortController();
        progress.hidden = false;
        await stream('/v3/maintenance/snapshot', [{}], ({ blob = '', remaining_bytes: left = '0' }) => {
          const part = toArray(atob(blob));
          // Create a separate blob for each part, because browsers can store blobs on disk.
          parts.push(new Blob([part]));
          length += part.length;
          [progress.max, progress.value] = [length + Number(left), length];
          if (isChecksumNext) {
            done.abort();
          }

          // The checksum follows in a message of its own, and does not count as remaining.
          isChecksumNext = left === '0';
        }, AbortSignal.any([signal, done.signal]));
        save(new Blob(parts), 'snapshot.db');
        return length;
      },
      done: length => `Snapshot saved (${showBytes(length)}).`,
      button: 'Download',
    }, signal);
  }
}

/** What the page shows of the cluster's state. */
function keyOf(view) {
  return view && JSON.stringify([view.leader, view.members.map(({ id, name, isLearner, clientUrls }) => [id, name, isLearner, clientUrls])]);
}
