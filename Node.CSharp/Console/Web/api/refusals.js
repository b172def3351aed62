// Translates the node's errors. Its API must use etcd's words, which do not tell a user what to do.

/** A text that begins in lower case is a reason that other sentences can include. @type {[RegExp, string][]} */
const translations = [
  [
    /revision has been compacted/,
    'That revision is no longer in the history, which has been compacted. Choose a later one.',
  ],
  [/is a future revision/, 'That revision does not exist yet. Choose an earlier one.'],
  [/database space exceeded/, 'The store is out of space. The Overview shows how to make room.'],
  [
    /^etcdserver: request is too large/,
    'This is larger than the node accepts. Make it smaller, or raise --max-request-bytes.',
  ],
  [/requested lease not found/, 'The lease has ended, or has never existed. Choose another one.'],
  [/too large lease TTL/, 'That time to live is too long. Enter at most 9,000,000,000 seconds.'],
  [/invalid auth management/, 'While authentication is enabled, the user root must exist and have the role root.'],
  [/root user does not/, 'Add the user root and grant it the role root first.'],
  [/(user|role) name already exists/, 'A $1 with this name already exists. Choose another name.'],
  [/(user|role) name not found/, 'That $1 no longer exists. Close this window to see the current ones.'],
  [/is not granted to the/, 'Someone else has already revoked it. Close this window to see the current state.'],
  [/password length exceeds/, 'A password can have at most 72 bytes. Choose a shorter one.'],
  [/invalid user ID or password/, 'The sign-in has failed: invalid user ID or password. Check both, and try again.'],
  [/member URLs are invalid/, 'Enter a peer URL with http or https, a host and a port, and without a path.'],
  [/Peer URLs already exists/, 'A member already has this peer URL. Enter another one, or remove that member first.'],
  [/too many learner members/, 'The cluster has its maximum number of learners. Promote or remove one first.'],
  [/member not found/, 'That member has been removed. Close this window to see the current members.'],
  [/bad leader transferee/, 'That member cannot become the leader now. Choose a healthy voting member.'],
  [/not supported for learner/, 'This member is a learner, and cannot serve this. Use the console of a voting member.'],
  [/^etcdserver: no leader/, 'the cluster has no leader'],
  [/^etcdserver: leader changed/, 'the leader has changed'],
  [/^etcdserver: (request timed out|context deadline)/, 'the request has timed out'],
];

/** @param {string} reason */
export function translate(reason) {
  for (const [pattern, text] of translations) {
    // The quoted names of keys can contain any text.
    const match = pattern.exec(reason.split("'")[0]);
    if (match) {
      return text.replace('$1', match[1]);
    }
  }

  return reason.replace(/^((etcdserver|mvcc|auth|membership): )+/, '');
}
