// Runs the StatefulSet's command line as three processes, monitored by Prometheus with the shipped rules.
import assert from 'node:assert/strict';
import {randomInt} from 'node:crypto';
import {mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync} from 'node:fs';
import {test} from 'node:test';
import {parseAllDocuments, stringify} from 'yaml';
import {holdfast, home, open, scratch, start, until} from './support.js';

const read = path => readFileSync(path, 'utf8');
const [container] = parseAllDocuments(read(`${home}/deploy/kubernetes/holdfast.yaml`))
  .map(document => document.toJS()).find(({kind}) => kind === 'StatefulSet').spec.template.spec.containers;
const [backupJob] = parseAllDocuments(read(`${home}/deploy/kubernetes/backup.yaml`))
  .map(document => document.toJS()).find(({kind}) => kind === 'CronJob').spec.jobTemplate.spec.template.spec.containers;
const PODS = [0, 1, 2];
// Each pod gets a loopback address of its own, so the manifest's ports need no change.
const subnet = `127.${randomInt(1, 255)}.${randomInt(256)}`;
const address = pod => `${subnet}.${pod + 1}`;
const java = {HOLDFAST_JAVA_OPTS: `-XX:TieredStopAtLevel=1 -Djdk.net.hosts.file=${scratch}/hosts`};
// For commands that are not repeated: a cold JVM's TLS handshake is slow on a busy machine.
const TIMEOUT = '--timeout=30s';
let pods;

const startPod = pod => holdfast(container.args.map(argument => argument
  .replace('$(POD)', `holdfast-${pod}`)
  .replace('$(NAMESPACE)', 'test')
  .replace('0.0.0.0', address(pod))
  .replace('/etc/holdfast', `${scratch}/secrets/server`)
  .replace('/var/lib/holdfast', `${scratch}/data-holdfast-${pod}`)), java);

const as = (user, ...args) => holdfast(args, {
  ...java,
  HOLDFAST_URL: 'tls://holdfast:4222',
  HOLDFAST_TLS_CA: `${scratch}/secrets/server/ca.pem`,
  HOLDFAST_USER: user,
  HOLDFAST_PASSWORD: user === 'admin' ? read(`${scratch}/secrets/admin.password`).trim() : 'pässword',
});

const shell = script => start('bash', ['-ec', script], {...java, PATH: `${scratch}/bin:${home}/bin:${process.env.PATH}`});

const probe = (pod, name) => until(() => `${name} of pod ${pod}:\n${pods[pod].output}`,
  async () => (await fetch(`http://${address(pod)}:8222${container[name].httpGet.path}`)).ok);
const healthy = () => until(() => 'a healthy cluster', () => as('ops', 'cluster', 'status', '--check').exits(0));
const series = query => until(() => query, async () => {
  const response = await fetch(`http://${address(0)}:9090/api/v1/query?${new URLSearchParams({query})}`);
  return (await response.json()).data.result.length;
});

test('forms a cluster although names resolve late', async () => {
  await start(`${home}/deploy/kubernetes/make-secrets`, ['test', 'secrets']).exits(0);
  const config = `${scratch}/secrets/server/holdfast.conf`;
  writeFileSync(config, read(config).replace('users [', 'users [\n{ user: ops, password: "pässword", monitor: true }'));
  writeFileSync(`${scratch}/hosts`, '127.0.0.1 localhost\n');
  pods = PODS.map(startPod);
  await Promise.all(pods.map(pod => pod.prints(/resolve/)));
  writeFileSync(`${scratch}/hosts`, `${address(0)} holdfast\n` +
    PODS.map(pod => `${address(pod)} holdfast-${pod}.holdfast-peers holdfast-${pod}.holdfast-peers.test.svc\n`).join(''));
  for (const name of ['startupProbe', 'livenessProbe', 'readinessProbe']) await Promise.all(PODS.map(pod => probe(pod, name)));
  await healthy();
  await as('admin', 'kv', 'add', TIMEOUT, 'settings').exits(0);
  await as('admin', 'kv', 'put', TIMEOUT, 'settings', 'colour', 'green').exits(0);
});

test('has data for every dashboard query and alert rule', async () => {
  const rules = `${home}/deploy/monitoring/alerts.yml`;
  writeFileSync(`${scratch}/prometheus.yml`, stringify({
    global: {scrape_interval: '2s', evaluation_interval: '1s'},
    rule_files: [rules],
    scrape_configs: [{job_name: 'holdfast', static_configs: [{targets: PODS.map(pod => `${address(pod)}:8222`)}]}],
  }));
  start('prometheus', ['--config.file=prometheus.yml', '--storage.tsdb.path=tsdb', `--web.listen-address=${address(0)}:9090`]);
  for (const {expr} of JSON.parse(read(`${home}/deploy/monitoring/dashboard.json`)).panels.flatMap(panel => panel.targets)) {
    await series(expr.replaceAll('$job', 'holdfast').replaceAll('$__rate_interval', '1m'));
  }
  for (const meter of read(rules).match(/holdfast_\w+/g)) await series(meter);
  await series('absent(ALERTS)');
});

test('fails the status check when a node is killed', async () => {
  await pods[2].stop('SIGKILL');
  assert.match(await until(() => 'exit code 1', () => as('ops', 'cluster', 'status', '--check').exits(1)), /holdfast-2 is unreachable/);
});

test('audits evictions and denials', async () => {
  const holder = as('admin', 'lock', TIMEOUT, '--bucket=team', 'deploy', '--', 'sh', '-c', 'echo held; exec sleep 600');
  await holder.prints(/held\n/);
  await as('admin', 'lock', 'evict', TIMEOUT, '--bucket=team', 'deploy').exits(0);
  await holder.exits(5);
  await pods[0].prints(/audit - user 'admin' at \S+ evicted the holder of lock.deploy in bucket team/);
  await as('ops', 'cluster', 'heal', TIMEOUT, 'holdfast-2').exits(4);
  await pods[0].prints(/audit - user 'ops' at \S+ was denied: .*HEAL/);
});

test('applies users and permissions in the console', async () => {
  const page = await open(`http://${address(0)}:8222/ui#view=keys&bucket=settings`);
  for (const [password, result] of [['wrong', 'Wrong user name'], ['pässword', "needs the read right on bucket 'settings'"]]) {
    await page.getByLabel('User').fill('ops');
    await page.getByLabel('Password').fill(password);
    await page.getByRole('button', {name: 'Sign in'}).click();
    await page.shows(result);
  }
  await page.follow('Cluster');
  await page.shows('holdfast-2 is unreachable');
  assert.deepEqual(page.problems, []);
  await page.close();
});

test('fires the alert for the killed node', async () => {
  await series('count(ALERTS{alertname="HoldfastErrors", kind="node-down", alertstate="firing"}) == 1');
});

test('readmits a pod that lost its volume after one heal', async () => {
  rmSync(`${scratch}/data-holdfast-2`, {recursive: true});
  assert.match(await startPod(2).exits(7), /cluster heal/);
  await as('admin', 'cluster', 'heal', TIMEOUT, 'holdfast-2').exits(0);
  await pods[0].prints(/audit - user 'admin' .*HEAL for node holdfast-2/);
  pods[2] = startPod(2);
  await probe(2, 'readinessProbe');
  await healthy();
  assert.equal(await as('admin', 'kv', 'get', TIMEOUT, '--url=tls://holdfast-2.holdfast-peers.test.svc:4222', 'settings', 'colour').exits(0), 'green\n');
  await series('absent(ALERTS{kind="node-down"})');
});

test('backs up with the CronJob and restores as the manual says', async () => {
  await shell('mkdir holdfast-backups tmp; touch holdfast-backups/{2001..2014}.backup').exits(0);
  const script = backupJob.command.at(-1).replaceAll('/etc/holdfast', `${scratch}/secrets/server`);
  await shell(`cd holdfast-backups\n${script}`).exits(0);
  const kept = readdirSync(`${scratch}/holdfast-backups`).sort();
  assert.deepEqual([kept.length, kept[0]], [14, '2002.backup']);
  await as('admin', 'kv', 'put', TIMEOUT, 'settings', 'colour', 'red').exits(0);

  // The stand-in keeps each claim in a directory, and leaves scaling to this test.
  mkdirSync(`${scratch}/bin`);
  writeFileSync(`${scratch}/bin/kubectl`, `#!/bin/bash -e
    case "$3 $4" in
      'get statefulset') echo image ;;
      'create -f') sed -n 's/.*claimName: \\(.*\\)}/\\1/p' >claim ;;
      'exec -i') cd "$(cat claim)"; exec bash -ec "\${9//\\/tmp/../tmp}" ;;
      'delete pod') rm claim ;;
    esac`, {mode: 0o755});
  const [fetchBackup, restore] = [...read(`${home}/docs/operations/kubernetes.md`).split('## Restoring')[1].matchAll(/```sh\n(.*?)\n```/gs)]
    .map(([, block]) => block.replaceAll('deploy/', '"$HOLDFAST_HOME"/deploy/'));
  await shell(fetchBackup).exits(0);
  await Promise.all(pods.map(pod => pod.stop('SIGTERM')));
  await shell(restore).exits(0);
  pods = [startPod(0)];
  await probe(0, 'readinessProbe');
  pods.push(startPod(1), startPod(2));

  await healthy();
  await Promise.all(PODS.map(pod => probe(pod, 'readinessProbe')));
  assert.equal(await as('admin', 'kv', 'get', TIMEOUT, 'settings', 'colour').exits(0), 'green\n');
});
