// Makes a thousand mixed calls over one channel of grpc-js, while the server restarts.
// usage: node mixed.js HOST:PORT [CA_FILE]      prints "half" and continues when the server has been restarted
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { setTimeout } from 'node:timers/promises';

const require = createRequire(import.meta.url);
const grpc = require('@grpc/grpc-js');

const [address, authority] = process.argv.slice(2);
const client = new grpc.Client(
  address,
  authority ? grpc.credentials.createSsl(readFileSync(authority)) : grpc.credentials.createInsecure(),
  { 'grpc.initial_reconnect_backoff_ms': 100 });
const same = (bytes) => bytes;

/** Builds a protobuf message from alternating field numbers and values, which are bytes or messages. */
function message(...fields) {
  const size = (count) => (count < 128 ? [count] : [(count & 127) | 128, ...size(count >> 7)]);
  const pieces = [];
  for (let i = 0; i < fields.length; i += 2) {
    const content = Buffer.from(fields[i + 1]);
    pieces.push(Buffer.from([(fields[i] << 3) | 2, ...size(content.length)]), content);
  }
  return Buffer.concat(pieces);
}

/** Starts a call, and returns it with the promise of its response. */
function start(method, request, options = {}) {
  let call;
  const answer = new Promise((resolve, reject) => {
    call = client.makeUnaryRequest(`/etcdserverpb.KV/${method}`, same, same, request, new grpc.Metadata(), options,
      (error, bytes) => (error ? reject(error) : resolve(bytes)));
  });
  return { call, answer };
}

const ask = (method, request, options) => start(method, request, options).answer;

async function callOften() {
  const metadata = new grpc.Metadata({ waitForReady: true });
  const watch = client.makeBidiStreamRequest('/etcdserverpb.Watch/Watch', same, same, metadata);
  watch.on('error', (error) => assert.equal(error.code, grpc.status.CANCELLED));
  watch.write(message(1, message(1, 'js/', 2, 'js0')));
  await once(watch, 'data');
  for (let i = 0; i < 125; i++) {
    const key = `js/${i % 50}`;
    const value = `${i},`.repeat(i % 50 === 7 ? 30_000 : 1);
    const change = once(watch, 'data');
    await ask('Put', message(1, key, 2, value));
    assert((await change)[0].includes(value), `change ${i}`);
    assert((await ask('Range', message(1, key), { deadline: Date.now() + 30_000 })).includes(value), `value ${i}`);
    const givenUp = start('Put', message(1, 'given up', 2, value), i % 2 ? {} : { deadline: Date.now() + 1 });
    givenUp.answer.catch(() => {});
    if (i % 2) {
      givenUp.call.cancel();
    }
    const operations = message(2, message(2, message(1, 'txn', 2, value)), 2, message(1, message(1, 'txn')));
    assert((await ask('Txn', operations)).includes(value), `transaction ${i}`);
  }
  watch.cancel();
}

async function answers() {
  try {
    await ask('Range', message(1, 'js/1'));
    return true;
  } catch (error) {
    assert.equal(error.code, grpc.status.UNAVAILABLE);
    return false;
  }
}

await callOften();
console.log('half');
while (await answers());
while (!await answers()) {
  await setTimeout(100);
}
await callOften();
console.log('done');
client.close();
