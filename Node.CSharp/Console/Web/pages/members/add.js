// Adds a member, and then shows the flags with which it must start.

import { readCluster } from '../../api/cluster.js';
import { changeDialog } from '../../components/change-dialog.js';
import { CopyButton } from '../../components/copy.js';
import { Dialog, openDialog } from '../../components/dialog.js';
import { checkBox, textField } from '../../components/fields.js';
import { html } from '../../components/html.js';
import { useState } from '../../lib/preact.hooks.js';
import { fromText } from '../../text/bytes.js';
import { kvctl, powershellText, shellWord } from '../../text/commands.js';
import { changeMember, findVoterProblem } from './quorum.js';

/** @import { ListedMember, MemberChange } from '../../api/types.js' */

export function addMember() {
  return openDialog(AddDialog, {}).then(readCluster);
}

function AddDialog() {
  const field = useState('');
  const [isVoter, setVoter] = useState(false);
  const url = field[0].trim();
  const effect = isVoter
    ? 'It counts towards the quorum immediately, so start it soon.'
    : 'It is a learner, which does not vote or count towards the quorum until you promote it.';
  const wayOut = html`<button type="button" onClick=${() => setVoter(false)}>Add it as a learner instead</button>`;
  return changeDialog({
    title: 'Add a member',
    fields: [
      textField('url', 'Peer URL', field, { type: 'url', required: true, placeholder: 'http://10.0.0.4:2380' }),
      checkBox('Add it as a voting member', [isVoter, setVoter]),
    ],
    results: isVoter && findVoterProblem() && wayOut,
    what() {
      const problem = isVoter && findVoterProblem();
      if (problem || !URL.canParse(url)) {
        throw new Error(problem || 'Enter the URL, including the port, where the other members can reach it.');
      }

      return `This adds a member at ${url} to the cluster. ${effect}`;
    },
    lines: () => ({
      kvctl: kvctl(`member add NAME --peer-urls=${shellWord(fromText(url))}${isVoter ? '' : ' --learner'}`),
      powershell: `Add-KvMember ${powershellText(fromText(url))}${isVoter ? '' : ' -Learner'}`,
    }),
    async act() {
      const added = await changeMember('/v3/cluster/member/add', { peerURLs: [url], isLearner: !isVoter });
      // This dialog must close first, so that it gives the focus back.
      setTimeout(() => openDialog(StartFlags, added));
      return 'Member added.';
    },
    button: 'Add',
    followsCluster: true,
  });
}

/** @param {MemberChange} added */
function StartFlags({ member, members }) {
  const [url] = member.peerURLs;
  /** A member has no name until it starts. @param {ListedMember} one */
  const nameOf = ({ ID, name }) => name || `member-${BigInt(ID).toString(16).slice(0, 4)}`;
  const flags = [
    `--name=${nameOf(member)}`,
    `--initial-cluster=${members.flatMap(one => one.peerURLs.map(peer => `${nameOf(one)}=${peer}`)).join(',')}`,
    '--initial-cluster-state=existing',
    `--initial-advertise-peer-urls=${url}`,
    `--listen-peer-urls=${listeningUrl(url)}`,
  ];
  const command = `kvnode ${flags.map(flag => shellWord(fromText(flag))).join(' ')}`;
  const steps =
    'Run this command on the new machine, with an empty data directory. Add its client URLs, and copy all other ' +
    'settings of the members, such as TLS and --auth-token. For another name, change it in both places.';
  return html`
    <${Dialog} title="Start the new member">
      <p>${steps}</p>
      ${member.isLearner && html`<p>Once it has caught up, select “Promote” in its menu to let it vote.</p>`}
      <div class="line">
        <span class="muted">Shell</span>
        <code tabindex="0" role="region" aria-label="Command to start the member">${command}</code>
        <${CopyButton} label="Copy the command" text=${() => command} />
      </div>
    <//>`;
}

/** A node listens on addresses, and not on host names. @param {string} url */
function listeningUrl(url) {
  const { hostname } = new URL(url);
  return /^([\d.]+|\[.*\]|localhost)$/.test(hostname) ? url : url.replace(/(?<=\/\/)[^:/]+/, '0.0.0.0');
}
