// Types the commands of docs/operations/security.md, as shipped in the archive.
import assert from 'node:assert/strict';
import {randomInt} from 'node:crypto';
import {readFileSync} from 'node:fs';
import {after, test} from 'node:test';
import {home, scratch, start, until} from './support.js';

const [init, nodes, lock, addApp, password, finish, renew, ...stages] = [...readFileSync(`${home}/docs/operations/security.md`, 'utf8').matchAll(/```sh\n(.*?)\n```/gs)]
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

test('renews the certificates while the nodes run', async () => {
  const before = certificate();

  await shell(renew).exits(0);
  assert.notEqual(certificate(), before);
  await cluster.prints(/(Reloaded users and certificates.*){3}/s);
  await shell('openssl verify -x509_strict -purpose sslserver -verify_ip 127.0.0.1 -CAfile secure/ca.pem secure/n?/node.pem').exits(0);
});

test('adds an application whose printed commands work in its own buckets', async () => {
  const [settings, command] = (await shell(addApp).exits(0)).match(/\. secure\/billing\.env .*/g);

  await until(() => settings, () => shell(settings).exits(0));
  assert.match(await until(() => command, () => shell(command).exits(0)), /^held$/m);
  assert.match(await shell('. secure/billing.env && holdfast lock a -- holdfast lock why a').exits(0), /^a in bucket locks-billing: /m);
  assert.doesNotMatch(await shell('. secure/billing.env && holdfast job status absent').exits(1), /denied/);
  // The application's buckets must not outlast its login.
  assert.match(await shell('. secure/billing.env && . secure/admin.env && holdfast lock a -- holdfast lock why a').exits(0), /^a: .* holds it/m);
});

test('replaces the CA while the nodes run', async () => {
  const reloads = () => cluster.output.match(/Reloaded users and certificates/g).length;
  await until(() => 'the earlier reloads', () => reloads() >= 6);
  await shell('cp secure/ca.pem leaked.pem').exits(0);

  for (const stage of stages.filter(block => block.includes('replace-ca'))) {
    const before = reloads();
    await shell(stage).exits(0);
    await until(() => `three reloads:\n${cluster.output}`, () => reloads() >= before + 3);
    assert.match(await shell(lock).exits(0), /^held$/m);
  }
  await shell('openssl verify -x509_strict -CAfile secure/ca.pem secure/n?/node.pem').exits(0);
  await shell('. secure/admin.env && holdfast kv ls --tls-ca leaked.pem').exits(3);
});

test('changes a password', async () => {
  await shell(`${password}\n${finish}`).exits(0);

  assert.match(await until(() => 'the new password', () => shell(lock).exits(0)), /^held$/m);
});
