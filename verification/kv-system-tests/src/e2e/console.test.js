// The console's flows against `holdfast demo --console`.
import assert from 'node:assert/strict';
import {get} from 'node:http';
import {before, test} from 'node:test';
import {checkLayout, holdfast, open} from './support.js';

const MARKUP = '<img/src=x/onerror=alert(1)>';
let nodes;
let client;
let page;

before(async () => {
  const demo = holdfast(['demo', '--console']);
  await demo.prints(/Open a console/);
  nodes = [...demo.output.matchAll(/pid (\d+)\): console on (\S+)/g)].map(([, pid, url]) => ({pid: +pid, url}));
  client = (...args) => holdfast(args, {HOLDFAST_URL: demo.output.match(/nats:[^,\s]+/)[0]});
  page = await open(nodes[0].url);
});

test('draws a deadlock', async () => {
  await page.follow('Locks');
  await page.shows('Deadlock');
  assert.deepEqual(await page.locator('.deadlock a').allTextContents(), ['ledger', 'stock']);
  await checkLayout(page, 'locks');
});

test('follows a lock from the command line, and shows its name as text', async () => {
  const command = ['lock', MARKUP, '--', 'sh', '-c', 'echo token $HOLDFAST_FENCING_TOKEN; exec sleep 600'];
  const holder = client(...command);
  const [, token] = await holder.prints(/token (\S+)\n/);
  const waiter = client(...command);
  await page.follow(MARKUP);
  assert.equal(await page.getByTitle(token).textContent(), token.split('.').map(Number).join('.'));
  await page.shows(`pid-${waiter.pid}`);
  assert.equal(await page.locator('#content img').count(), 0);
  assert.match(await client('lock', 'ls', '--bucket=locks').exits(0), new RegExp(`pid-${waiter.pid} on \\S+ has waited for`));
  await Promise.all([holder.stop('SIGTERM'), waiter.stop('SIGTERM')]);
  await page.shows('There is no holder');
});

test('shows no table of the previous page while the next one loads', async () => {
  await page.follow('Locks');
  await page.shows('Deadlock');
  await page.route('**/ui/api/*', () => {}); // Never answers.
  await page.follow('Elections');
  await page.getByText('Waiting for the server').waitFor();
  assert.equal(await page.locator('#content').textContent(), '');
  await page.unroute('**/ui/api/*');
  await page.shows(/orders-\d:8080/);
});

test('escapes direction overrides and control characters', async () => {
  const holder = client('lock', 'rtl\u202egnp.exe', '--', 'sleep', '600');
  await client('kv', 'put', 'settings', 'banner', 'one\r\ntwo\u202e').exits(0);
  await page.follow('Locks');
  await page.shows('rtl\\u202egnp.exe');
  await holder.stop('SIGTERM');
  await page.follow('Keys');
  await page.shows('two\\u202e');
  assert.equal(await page.locator('code', {hasText: 'two\\u202e'}).textContent(), 'one\\r\ntwo\\u202e');
});

test('shows leaders and job runs', async () => {
  await page.follow('Elections');
  await page.shows(/orders-\d:8080/);
  await checkLayout(page, 'elections');
  await page.follow('Jobs');
  await page.shows('send-reminders');
  await page.shows('every 5s');
  await checkLayout(page, 'jobs');
});

test('has data on the other pages too', async () => {
  for (const [tab, text] of [['Leases', /orders-\d/], ['Groups', 'orders'], ['Partitions', 'outbox'], ['Configuration', 'orders-4']]) {
    await page.follow(tab);
    await page.locator('nav [aria-current=page]', {hasText: tab}).waitFor();
    await page.locator('table').getByText(text).first().waitFor();
  }
});

test('browses, searches and compares keys', async () => {
  await page.follow('Keys');
  await page.shows('masked secret');
  const put = (key, value) => {
    const command = client('kv', 'put', 'settings', key, '-');
    command.stdin.end(value);
    return command.exits(0);
  };
  await Promise.all([put('logo', Buffer.from([0, 1, 255])), put('terms', 'x'.repeat(1000000)), put('mail.host', MARKUP)]);
  await page.shows('binary, 3 B');
  await page.shows('truncated, 976.6 KiB');
  await checkLayout(page, 'keys');
  await page.follow('mail.');
  await page.shows('1–2 of 2');
  await page.follow('Recent changes');
  await page.shows('Sort by key');
  await page.getByRole('searchbox').fill('HOST');
  await page.shows('1–1 of 1');
  await page.follow('mail.host');
  assert.equal(await page.locator('del').textContent(), '- mail.example.com');
  assert.equal(await page.locator('ins').textContent(), `+ ${MARKUP}`);
  await checkLayout(page, 'history');
});

test('rejects a foreign Host header and sets a content security policy', async () => {
  const response = await new Promise(resolve => get(`${nodes[0].url}/api/buckets`, {headers: {host: 'other.example'}}, resolve));
  response.resume();
  assert.equal(response.statusCode, 403);
  assert.match(response.headers['content-security-policy'], /default-src 'self'/);
});

test('reports each stage of an outage instead of old data', async () => {
  await page.follow('Cluster');
  await page.shows('All nodes are up');
  assert.match(await page.locator('path.write').first().getAttribute('d'), /^M[\d. ]+/);
  await checkLayout(page, 'cluster');
  process.kill(nodes[2].pid, 'SIGKILL');
  await page.shows('Node n3 is unreachable');

  await page.follow('Keys');
  await page.shows('mail.host');
  process.kill(nodes[1].pid, 'SIGKILL');
  await page.shows('cannot read current data');
  assert.equal(await page.locator('table').count(), 0);
  await page.follow('Cluster');
  await page.shows('The cluster has no leader');
  await page.shows('until there is a leader');
  assert.doesNotMatch(await page.locator('#content').textContent(), /no quota|Raft term/);
  await page.follow('Problems');
  await page.shows('Not checked: buckets');
  await page.shows('The cluster has no leader');
  assert.match(await client('status').exits(3), /no leader/);

  process.kill(nodes[0].pid, 'SIGKILL');
  await page.shows('connection to this node is lost');
  assert.equal(await page.locator('table').count(), 0);
  assert.deepEqual(page.problems, []);
});
