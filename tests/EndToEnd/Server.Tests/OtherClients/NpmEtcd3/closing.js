// Clients that close and restart while watches, leases, locks and elections are open. In close(), grpc-js sends GOAWAY, but the
// open streams of the connection must continue.
// usage: node closing.js HOST:PORT
import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { once } from 'node:events';
import { dirname, join } from 'node:path';
import { Etcd3, EtcdLockFailedError } from 'etcd3';

const require = createRequire(import.meta.url);
const grpc = require('@grpc/grpc-js');
const loader = require('@grpc/proto-loader');

const address = process.argv[2];
// Use separate connections, so that closing a client does not wait for the others.
const grpcOptions = { 'grpc.use_local_subchannel_pool': 1 };
const connect = () => new Etcd3({ hosts: `http://${address}`, grpcOptions });

/** Fails if one of these events occurs before it is stopped. */
function refuse(emitter, ...events) {
  const listeners = events.map((event) => [event, (error) => assert.fail(`${event}: ${error?.message}`)]);
  listeners.forEach(([event, listener]) => emitter.on(event, listener));
  return () => listeners.forEach(([event, listener]) => emitter.removeListener(event, listener));
}

/** After a client closes, its open streams and leases remain valid until another client takes over. */
async function closing(round) {
  const name = (part) => `closing/${round}/${part}`;
  const keeper = connect();
  const rival = connect();
  const watcher = await keeper.watch().prefix(name('watch')).create();
  const lease = keeper.lease(5);
  await lease.put(name('lease')).value('kept');
  const lock = await keeper.lock(name('lock')).ttl(30).acquire();
  const leader = keeper.election(name('seat'), 30).campaign('keeper');
  await leader.wait();
  const candidate = rival.election(name('seat'), 30).campaign('rival');
  const waiting = once(candidate, '_isWaiting');
  const elected = once(candidate, 'elected');
  await waiting;
  const allow = [
    refuse(watcher, 'disconnected', 'error', 'end'),
    refuse(lease, 'keepaliveFailed', 'lost'),
    refuse(leader, 'error'),
    refuse(candidate, 'error'),
  ];

  keeper.close();
  const put = once(watcher, 'put');
  await rival.put(name('watch')).value('1');
  assert.equal((await put)[0].value.toString(), '1');
  await once(lease, 'keepaliveSucceeded');
  await once(lease, 'keepaliveSucceeded');
  assert.equal(await rival.get(name('lease')).string(), 'kept');
  await assert.rejects(rival.lock(name('lock')).ttl(30).acquire(), EtcdLockFailedError);
  assert.equal(await rival.election(name('seat')).leader(), 'keeper');

  // The client restarts and releases everything.
  const restarted = connect();
  allow.forEach((stop) => stop());
  leader.on('error', () => {});
  await restarted.leaseClient.leaseRevoke({ ID: await lock.leaseId() });
  await (await restarted.lock(name('lock')).ttl(30).acquire()).release();
  const seats = await restarted.getAll().prefix(`election/${name('seat')}/`).sort('Create', 'Ascend').limit(1).exec();
  await restarted.leaseClient.leaseRevoke({ ID: seats.kvs[0].lease });
  await elected;
  await watcher.cancel();
  lease.release();
  await candidate.resign();
  rival.close();
  restarted.close();
}

/** After a plain client closes, its streams continue until it ends them. */
async function streams() {
  const proto = join(dirname(require.resolve('etcd3')), '../proto/rpc.proto');
  const { etcdserverpb } = grpc.loadPackageDefinition(loader.loadSync(proto, { keepCase: true, longs: String }));
  const client = (service) => new etcdserverpb[service](address, grpc.credentials.createInsecure(), grpcOptions);
  for (const [service, method, request, end, status] of [
    // A watch only ends when it is canceled.
    ['Watch', 'watch', { create_request: { key: Buffer.from('streams') } }, 'cancel', grpc.status.CANCELLED],
    ['Lease', 'leaseKeepAlive', { ID: '1' }, 'end', grpc.status.OK],
  ]) {
    const caller = client(service);
    const stream = caller[method]();
    const ended = new Promise((resolve) => {
      stream.on('error', () => {}).on('status', resolve);
    });
    stream.write(request);
    await once(stream, 'data');
    caller.close();
    stream.write(request);
    await once(stream, 'data');
    stream.on('data', () => {});
    stream[end]();
    assert.equal((await ended).code, status);
  }
}

const times = (count, run) => Promise.all(Array.from({ length: count }, (_, i) => run(i)));
await times(10, closing);
console.log(closing.name);
await times(20, streams);
console.log(streams.name);
// The keep-alive timers would run for some more seconds.
process.exit(0);
