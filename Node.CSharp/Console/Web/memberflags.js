// Shows the flags with which a member that has just been added must start.

import { fromText } from './bytes.js';
import { shellWord } from './commands.js';
import { copyButton, make, openDialog } from './dom.js';

/** Takes the response to the addition. The window stays open until the user closes it. */
export function showStartFlags({ member, members }) {
  const [url] = member.peerURLs;
  // A member has no name until it starts.
  const nameOf = ({ ID, name }) => name || `member-${BigInt(ID).toString(16).slice(0, 4)}`;
  const cluster = members.flatMap(one => one.peerURLs.map(peer => `${nameOf(one)}=${peer}`));
  const command = 'kvnode ' + [
    `--name=${nameOf(member)}`,
    `--initial-cluster=${cluster.join(',')}`,
    '--initial-cluster-state=existing',
    `--initial-advertise-peer-urls=${url}`,
    `--listen-peer-urls=${listeningUrl(url)}`,
  ].map(flag => shellWord(fromText(flag))).join(' ');
  openDialog('Start the new member', [
    make('p', null, 'Run this command on the new machine, with an empty data directory. Add its client URLs, '
      + 'and copy all other settings of the members, such as TLS and --auth-token. '
      + 'For another name, change it in both places.'),
    member.isLearner && make('p', null, 'Once it has caught up, select “Promote” in its menu to let it vote.'),
    make('div', { class: 'line' },
      make('span', { class: 'muted' }, 'Shell'),
      make('code', { tabindex: 0, role: 'region', 'aria-label': 'Command to start the member' }, command),
      copyButton('Copy the command', () => command)),
  ], close => make('button', { onclick: close }, 'Close'));
}

/** A node listens on addresses, and not on host names. */
function listeningUrl(url) {
  const { hostname } = new URL(url);
  return /^([\d.]+|\[.*\]|localhost)$/.test(hostname) ? url : url.replace(/(?<=\/\/)[^:/]+/, '0.0.0.0');
}
