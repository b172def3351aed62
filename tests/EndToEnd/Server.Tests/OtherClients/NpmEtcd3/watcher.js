// Watches a folder with previous values from a revision on, and prints each key until the key "end".
// usage: node watcher.js HOST:PORT FOLDER REVISION
import { Etcd3 } from 'etcd3';

const [hosts, folder, revision] = process.argv.slice(2);
const client = new Etcd3({ hosts });
const watcher = client.watch().prefix(folder).withPreviousKV().startRevision(revision).watcher();
watcher.on('disconnected', error => {
  throw error;
});
watcher.on('put', ({ key }) => {
  const isLast = key.toString() === `${folder}end`;
  process.stdout.write(`${key}\n`, () => isLast && process.exit(0));
});
