// Types the commands of docs/security.md, as shipped in the archive.
import assert from 'node:assert/strict';
import {randomInt} from 'node:crypto';
import {readFileSync} from 'node:fs';
import {after, test} from 'node:test';
import {home, scratch, start, until} from './support.js';

const [init, nodes, lock, renew] = [...readFileSync(`${home}/docs/security.md`, 'utf8').matchAll(/```sh\n(.*?)\n```/gs)]
  .map(([, block]) => block);
const shell = script => start('bash', ['-ec', script], {PATH: `${home}/bin:${process.env.PATH}`});
const certificate = () => readFileSync(`${scratch}/secure/n1/node.pem`, 'utf8');
let cluster;

after(() => cluster?.stop('SIGTERM'));

test('takes a lock over TLS on three nodes', async () => {
  // Other tests use the default ports, and those from 12000. The nodes also take port + 2000 and port + 4000.
  const port = randomInt(7200, 7900);
  await shell(`${init} ${[0, 1, 2].map(node => `127.0.0.1:${port + node}`).join(' ')}`).exits(0);
  cluster = shell(`trap 'kill $(jobs -p); wait' TERM\n${nodes}\nwait`);
  await cluster.prints(/(listening on .*){3}/s);

  assert.match(await until(() => `the lock:\n${cluster.output}`, () => shell(lock).exits(0)), /^held$/m);
  await until(() => 'three nodes', () => shell('. secure/admin.env && holdfast cluster status --check').exits(0));
  await shell(`holdfast kv ls --url nats://127.0.0.1:${port} --tls-ca secure/ca.pem`).exits(4);
});

test('renews and checks a certificate while its node runs', async () => {
  const before = certificate();

  assert.match(await shell(renew).exits(0), /the configuration is valid/);
  assert.notEqual(certificate(), before);
  await shell('openssl verify -x509_strict -purpose sslserver -verify_ip 127.0.0.1 -CAfile secure/ca.pem secure/n?/node.pem').exits(0);
});
