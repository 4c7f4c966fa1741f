// Runs the overlay's preStop hook as holdfast-2, against stand-ins for the other pods and for DNS.
import assert from 'node:assert/strict';
import {randomInt} from 'node:crypto';
import {once} from 'node:events';
import {mkdirSync, readFileSync, renameSync, writeFileSync} from 'node:fs';
import {createServer} from 'node:http';
import {after, test} from 'node:test';
import {parse} from 'yaml';
import {home, scratch, start, until} from './support.js';

const [program, ...args] = parse(readFileSync(`${home}/deploy/kubernetes-ha/statefulset.yaml`, 'utf8'))
  .spec.template.spec.containers[0].lifecycle.preStop.exec.command;
const service = parse(readFileSync(`${home}/deploy/kubernetes-ha/ready-service.yaml`, 'utf8')).metadata.name;
const subnet = `127.${randomInt(1, 255)}.${randomInt(256)}`;
const [READY, NOT_READY, FROZEN, STOPPED] = [1, 2, 3, 4].map(host => `${subnet}.${host}`);
const DOMAIN = 'test.svc.cluster.local';
// The messages of glibc.
const [NO_NAME, NO_ADDRESS, NO_DNS] =
  ['Name or service not known', 'No address associated with hostname', 'Temporary failure in name resolution'];

for (const [address, status] of [[READY, 200], [NOT_READY, 503], [FROZEN]]) {
  const server = createServer((request, response) => status && response.writeHead(request.url === '/readyz' ? status : 404).end());
  await once(server.listen(8222, address).unref(), 'listening');
  after(() => server.closeAllConnections());
}

// The hook passes each host name to timeout, so this stand-in resolves it. That for grep replaces resolv.conf, and that for sleep records the pauses.
mkdirSync(`${scratch}/bin`);
writeFileSync(`${scratch}/bin/timeout`, `#!/bin/bash
  answer="$(sed -n "s/^\${!#} //p" "$NAMES")"
  [[ $answer = 127.* ]] || { echo "bash: \${!#}: \${answer:-${NO_NAME}}" >&2; exit 1; }
  PATH="\${PATH#*:}" exec timeout "\${@:1:$#-1}" "$answer"`, {mode: 0o755});
writeFileSync(`${scratch}/bin/grep`, `#!/bin/bash
  PATH="\${PATH#*:}" exec grep "\${@:1:$#-1}" <<<"search $SEARCH"`, {mode: 0o755});
writeFileSync(`${scratch}/bin/sleep`, `#!/bin/bash
  echo "sleep $1"
  PATH="\${PATH#*:}" exec sleep 0.1`, {mode: 0o755});

/** Sets what the other two pods and the service of the ready pods resolve to. The pod itself does not resolve. */
function resolve(first, second, ready) {
  // A relative name that the cluster does not know goes to an outside server, which fails.
  const relative = ready.startsWith(subnet) ? ready : NO_DNS;
  writeFileSync(`${scratch}/draft`,
    `holdfast-0.holdfast-peers ${first}\nholdfast-1.holdfast-peers ${second}\n${service}.${DOMAIN}. ${ready}\n${service} ${relative}\n`);
  renameSync(`${scratch}/draft`, `${scratch}/names`);
}

function hook(answers, search = `${DOMAIN} svc.cluster.local cluster.local`) {
  resolve(...answers);
  return start(program, args, {POD: 'holdfast-2', SEARCH: search, NAMES: `${scratch}/names`, PATH: `${scratch}/bin:${process.env.PATH}`});
}

const decision = child => until(() => 'the first pause', () => child.output.match(/sleep (\d)/)?.[1])
  .then(seconds => seconds === '1' ? 'waits' : 'stops');

for (const [situation, ...answers] of [
  ['the other pods are ready', READY, READY, READY],
  ['all pods are being deleted while one is down', STOPPED, READY, NO_NAME],
  ['the services have been deleted', NO_NAME, NO_NAME, NO_NAME],
  ['the majority is lost', NOT_READY, STOPPED, NO_ADDRESS],
]) {
  test(`lets the server stop if ${situation}`, async () => {
    const child = hook(answers);
    assert.equal(await decision(child), 'stops');
    await child.exits(0);
  });
}

for (const [situation, ...answers] of [
  ['the first pod is not ready', NOT_READY, READY, READY],
  ['the second pod has stopped', READY, STOPPED, READY],
  ['a pod is frozen', FROZEN, READY, READY],
  ['a pod is pending', NO_NAME, READY, READY],
  ['the other pods are electing a leader', NOT_READY, NOT_READY, NOT_READY],
  ['DNS is down', NO_DNS, NO_DNS, NO_DNS],
]) {
  test(`waits while ${situation}`, async () => {
    const child = hook(answers);
    assert.equal(await decision(child), 'waits');
    resolve(READY, READY, READY);
    await child.prints(/sleep 2/);
    await child.exits(0);
  });
}

for (const search of [`${DOMAIN}. svc.cluster.local.`, `example.org ${DOMAIN}`, 'example.org']) {
  test(`waits for a stopped pod with the search list ${search}`, async () => {
    const child = hook([READY, STOPPED, READY], search);
    assert.equal(await decision(child), 'waits');
    resolve(READY, READY, READY);
    await child.exits(0);
  });
}
