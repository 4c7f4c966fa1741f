// Runs the overlay's preStop hook, by default as holdfast-2, against stand-ins for the other pods, DNS and the clock.
import assert from 'node:assert/strict';
import {randomInt} from 'node:crypto';
import {once} from 'node:events';
import {chmodSync, mkdirSync, readFileSync, renameSync, writeFileSync} from 'node:fs';
import {createServer} from 'node:http';
import {after, test} from 'node:test';
import {parse} from 'yaml';
import {home, scratch, start} from './support.js';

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

// The hook passes each host name to timeout, so this stand-in resolves it. That for grep replaces resolv.conf, and that for sleep advances the clock of date.
mkdirSync(`${scratch}/bin`);
writeFileSync(`${scratch}/bin/timeout`, `#!/bin/bash
  answer="$(sed -n "s/^\${!#} //p" "$NAMES")"
  [[ $answer = 127.* ]] || { echo "bash: \${!#}: \${answer:-${NO_NAME}}" >&2; exit 1; }
  PATH="\${PATH#*:}" exec timeout "\${@:1:$#-1}" "$answer"`, {mode: 0o755});
writeFileSync(`${scratch}/bin/grep`, `#!/bin/bash
  PATH="\${PATH#*:}" exec grep "\${@:1:$#-1}" <<<"search $SEARCH"`, {mode: 0o755});
writeFileSync(`${scratch}/bin/sleep`, `#!/bin/bash
  echo $(($(<"$CLOCK") + $1)) >"$CLOCK"
  echo "at $(<"$CLOCK")."
  PATH="\${PATH#*:}" exec sleep 0.01`, {mode: 0o755});
writeFileSync(`${scratch}/bin/date`, `#!/bin/bash
  cat "$CLOCK"
  echo $(($(<"$CLOCK") + TICK)) >"$CLOCK"`, {mode: 0o755});

/** Sets what the other two pods and the service of the ready pods resolve to. By default, holdfast-2 does not resolve. */
function resolve(first, second, ready, third = NO_NAME) {
  // A relative name that the cluster does not know goes to an outside server, which fails.
  const relative = ready.startsWith(subnet) ? ready : NO_DNS;
  writeFileSync(`${scratch}/draft`,
    `holdfast-0.holdfast-peers ${first}\nholdfast-1.holdfast-peers ${second}\nholdfast-2.holdfast-peers ${third}\n${service}.${DOMAIN}. ${ready}\n${service} ${relative}\n`);
  renameSync(`${scratch}/draft`, `${scratch}/names`);
}

/** Starts the hook at the second `now`; the turn of holdfast-2 begins at 8. Each reading of the clock takes `tick` seconds. */
function hook(answers, {search = `${DOMAIN} svc.cluster.local cluster.local`, pod = 'holdfast-2', now = 8, tick = 0} = {}) {
  resolve(...answers);
  writeFileSync(`${scratch}/clock`, `${now}\n`);
  chmodSync(`${scratch}/clock`, 0o666);
  return start(program, args, {
    POD: pod, SEARCH: search, NAMES: `${scratch}/names`, CLOCK: `${scratch}/clock`, TICK: `${tick}`, PATH: `${scratch}/bin:${process.env.PATH}`,
  });
}

const clock = () => Number(readFileSync(`${scratch}/clock`, 'utf8'));

for (const [situation, ...answers] of [
  ['the other pods are ready', READY, READY, READY],
  ['all pods are being deleted while one is down', STOPPED, READY, NO_NAME],
  ['the services have been deleted', NO_NAME, NO_NAME, NO_NAME],
  ['the majority is lost', NOT_READY, STOPPED, NO_ADDRESS],
]) {
  test(`lets the server stop if ${situation}`, async () => {
    const child = hook(answers);
    await child.exits(0);
    assert.equal(clock(), 8);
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
    await child.prints(/at 9[.]/);
    resolve(READY, READY, READY);
    await child.exits(0);
  });
}

for (const search of [`${DOMAIN}. svc.cluster.local.`, `example.org ${DOMAIN}`, 'example.org']) {
  test(`waits for a stopped pod with the search list ${search}`, async () => {
    const child = hook([READY, STOPPED, READY], {search});
    await child.prints(/at 9[.]/);
    resolve(READY, READY, READY);
    await child.exits(0);
  });
}

for (const [pod, turn] of [['holdfast-0', 12], ['holdfast-1', 16], ['holdfast-2', 20]]) {
  test(`lets ${pod} stop only in its own turn`, async () => {
    await hook([READY, READY, READY, READY], {pod, now: 10}).exits(0);
    assert.equal(clock(), turn);
  });
}

test('does not trust a check that ends after the first half of the turn', async () => {
  await hook([READY, READY, READY], {now: 9, tick: 1}).exits(0);
  assert.ok(clock() > 20, `stopped at ${clock()}`);
});
