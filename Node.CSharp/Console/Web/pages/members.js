// Manages the cluster: members, leadership, history and backup.

import { call, mayWrite, stream } from '../api.js';
import { fromText, toArray } from '../bytes.js';
import { notifyFailure, proposeChange } from '../change.js';
import { cluster, otherConsoles, readCluster } from '../cluster.js';
import { kvctl, powershellText, shellWord } from '../commands.js';
import { copyButton, fill, make, menu, setText, showBytes, table, updateTable } from '../dom.js';
import { statusCells, statusHeadings } from '../health.js';
import { showStartFlags } from '../memberflags.js';
import { changeMember, findVoterProblem, previewRemoval } from '../quorum.js';
import { followRights, waitForRights } from '../rights.js';
import { save } from '../value.js';

export const title = 'Members';

/** Parts of 32 KiB in each blob of a snapshot. Browsers can store blobs on disk, but each costs a call to another process. */
const partsPerBlob = 64;

export async function show(element, parameters, signal) {
  /** Null until the permissions are known, which needs a quorum. */
  let isRoot = null;
  const said = make('span', { class: 'muted' });
  const snapshot = make('button', { hidden: true, onclick: () => act(download()) }, 'Download a snapshot');
  const management = make('span', { class: 'actions', hidden: true },
    menu('More', [['Compact the history …', () => act(compact())]]),
    make('button', { class: 'primary', onclick: () => act(add()) }, 'Add a member'));
  const head = make('div', { class: 'head' }, said, snapshot, management);
  const list = table('Members', ['Member', ...statusHeadings, 'Leader priority', 'URLs', 'Actions'], []);
  const act = change => change.then(isDone => isDone && readCluster()).catch(error => notifyFailure(error, signal));
  fill(element, head, list);
  addEventListener('cluster', draw, { signal });
  draw();
  const rights = await waitForRights(signal);
  useRights(rights);
  followRights(rights, useRights, signal);
  await readCluster();

  function useRights(loaded) {
    ({ isRoot } = loaded);
    management.hidden = !isRoot;
    draw();
  }

  function draw() {
    const { view } = cluster;
    // A member serves a snapshot without a quorum, and then checks the permission itself.
    snapshot.hidden = !(isRoot ?? (mayWrite() && Boolean(view?.outage)));
    if (view === null) {
      return;
    }

    setText(said, view.members.length === 1 ? '1 member' : `${view.members.length} members`);
    updateTable(list, view.members.map(member => ({
      id: member.id,
      cells: [
        [
          member.name, member.id === view.self && make('span', { class: 'muted' }, ' (this member)'),
          make('div', { class: 'muted' }, make('span', { class: 'mono' }, member.id), ' ', copyButton(`Copy the member ID ${member.id}`, () => member.id)),
        ],
        ...statusCells(view, member),
        String(member.figures?.leaderPriority ?? 'unknown'),
        [['peer', member.peerUrls], ['client', member.clientUrls]].map(([kind, urls]) =>
          urls.map(url => make('div', null, url, make('span', { class: 'muted' }, ` (${kind})`)))),
        isRoot && view.votersAfterRemoving[member.id].count > 0 && menu(`Change ${member.name || member.id}`, [
          member.isLearner && member.isConnected && ['Promote …', () => act(promote(member))],
          !member.isLearner && member.isConnected && member.id !== view.leader && ['Make leader …', () => act(lead(member))],
          ['Remove …', () => act(remove(member))],
        ]),
      ],
    })));
  }

  function add() {
    const url = make('input', { id: 'url', type: 'url', required: true, placeholder: 'http://10.0.0.4:2380' });
    const isVoter = make('input', { type: 'checkbox' });
    const asLearner = make('button', { type: 'button', hidden: true, onclick: () => isVoter.click() }, 'Add it as a learner instead');
    const address = () => {
      if (!url.validity.valid) {
        throw new Error('Enter the URL, including the port, where the other members can reach it.');
      }

      return url.value;
    };
    return proposeChange('Add a member', {
      fields: [make('label', { for: 'url' }, 'Peer URL'), url, make('label', { class: 'check' }, isVoter, 'Add it as a voting member')],
      results: asLearner,
      what() {
        const problem = isVoter.checked && findVoterProblem();
        asLearner.hidden = !problem;
        if (problem) {
          throw new Error(problem);
        }

        return `This adds a member at ${address()} to the cluster. ${isVoter.checked
          ? 'It counts towards the quorum immediately, so start it soon.'
          : 'It is a learner, which does not vote or count towards the quorum until you promote it.'}`;
      },
      lines: () => ({
        kvctl: kvctl(`member add NAME --peer-urls=${shellWord(fromText(address()))}${isVoter.checked ? '' : ' --learner'}`),
        powershell: `Add-KvMember ${powershellText(fromText(address()))}${isVoter.checked ? '' : ' -Learner'}`,
      }),
      act: async () =>
        showStartFlags(await changeMember('add', { peerURLs: [url.value], isLearner: !isVoter.checked })),
      done: 'Member added.',
      button: 'Add',
      followsCluster: true,
    }, signal);
  }

  function promote({ id, name }) {
    return proposeChange('Promote a member', {
      what: () => `This makes ${name || id} a voting member. The cluster rejects this while the member is far behind.`,
      lines: () => ({ kvctl: kvctl(`member promote ${id}`), powershell: `Set-KvMember -Id ${decimal(id)} -Promote` }),
      act: () => changeMember('promote', { ID: decimal(id) }),
      done: 'Member promoted. It now votes.',
      button: 'Promote',
    }, signal);
  }

  function remove(member) {
    const { id, name } = member;
    const others = () => otherConsoles(cluster.view).map(other => other.name).join(', ');
    const own = () => id === cluster.view.self
      && `${name} serves this page, so the page stops working. Continue in the console of another member: ${others()}.`;
    return proposeChange('Remove a member', {
      what: () => `This permanently removes ${name || id}. It shuts down, and its data directory cannot rejoin. ${previewRemoval(member).effect}`,
      warning: () => [own(), previewRemoval(member).warning].filter(Boolean).join(' ') || null,
      lines: () => ({ kvctl: kvctl(`member remove ${id}`), powershell: `Remove-KvMember -Id ${decimal(id)}` }),
      act: () => changeMember('remove', { ID: decimal(id) }, id),
      done: 'Member removed.',
      button: 'Remove',
      followsCluster: true,
      isDangerous: true,
    }, signal);
  }

  function lead({ id, name }) {
    const leader = cluster.view.members.find(member => member.id === cluster.view.leader);
    const priorityOf = member => member.figures?.leaderPriority ?? 0;
    const voters = cluster.view.members.filter(member => !member.isLearner);
    const own = priorityOf(voters.find(member => member.id === id));
    const preferred = voters.filter(member => priorityOf(member) > own).map(member => member.name);
    return proposeChange('Make a member the leader', {
      what: () => `This makes ${name} the leader${leader ? ` instead of ${leader.name}` : ''}. `
        + 'Writes pause briefly.'
        + (preferred.length === 0 ? '' : ' After 5 minutes, the leadership moves to a member with a higher '
          + `leader priority: ${preferred.join(', ')}.`),
      lines: () => ({
        kvctl: kvctl(`move-leader ${id}`, leader?.clientUrls[0]),
        powershell: `Move-KvLeader -Id ${decimal(id)}`,
      }),
      // The API accepts this only on the leader.
      act: () => call(`/console/api/leader?member=${id}`),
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
    let secrets = '';
    return proposeChange('Download a snapshot', {
      fields: progress,
      what: () => `This saves all keys and their history as a file in etcd’s format. The database size is ${showBytes(size)}.`,
      lines: () => ({ kvctl: kvctl('snapshot save snapshot.db'), powershell: 'Save-KvSnapshot snapshot.db' }),
      async act(closed) {
        const [blobs, parts] = [[], []];
        let length = 0;
        let isChecksumNext = false;
        const done = new AbortController();
        progress.hidden = false;
        await stream('/v3/maintenance/snapshot', [{}], ({ blob = '', remaining_bytes: left = '0', data_keys: keys }) => {
          if (keys) {
            secrets = ' A restore of its secrets on other machines also needs the file from “kvctl data-key save”.';
          }

          const part = toArray(atob(blob));
          length += part.length;
          if (parts.push(part) === partsPerBlob) {
            blobs.push(new Blob(parts.splice(0)));
            [progress.max, progress.value] = [length + Number(left), length];
          }

          if (isChecksumNext) {
            done.abort();
          }

          // The checksum follows in a message of its own, and does not count as remaining.
          isChecksumNext = left === '0';
        }, AbortSignal.any([closed, done.signal]));
        // Closing the dialog also ends the stream, and the snapshot is then incomplete.
        closed.throwIfAborted();
        save(new Blob([...blobs, ...parts]), 'snapshot.db');
        return length;
      },
      done: length => `Snapshot saved (${showBytes(length)}).${secrets}`,
      button: 'Download',
      isDownload: true,
    }, signal);
  }
}

/** Converts a member ID for the API, and for PowerShell, which treats large hexadecimal numbers as negative. */
function decimal(id) {
  return BigInt(`0x${id}`).toString();
}
