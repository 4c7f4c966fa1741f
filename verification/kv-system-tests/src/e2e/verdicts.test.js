// The console claims nothing that it does not know, and works with a keyboard.
import assert from 'node:assert/strict';
import {writeFileSync} from 'node:fs';
import {before, test} from 'node:test';
import {checkLayout, holdfast, open, scratch, until} from './support.js';

const users = rights => writeFileSync(`${scratch}/server.conf`, `authorization { users [
  { user: admin, password: admin-pass, monitor: true, buckets { "*": manage } }
  { user: watcher, password: watcher-pass, monitor: true, buckets { ${rights} } }
] }`);
let server;
let url;
let consoleUrl;
let page;

const client = (...args) => holdfast(args, {HOLDFAST_URL: url.replace('://', '://admin:admin-pass@')});
const report = fields => client('kv', 'put', 'settings-instances', 'web-1', `revision=999\nstate=CURRENT\n${fields}`).exits(0);
const focused = target => target.evaluate(() => document.activeElement.name || document.activeElement.textContent);

async function serve(port, http) {
  server = holdfast(['server', '--config=server.conf', '--data=data', `--port=${port}`, `--http=${http}`]);
  [, url, consoleUrl] = await server.prints(/listening on (\S+).*console on (\S+)\n/s);
}

async function signIn(target, user, password) {
  await target.getByLabel('User').fill(user);
  await target.getByLabel('Password').fill(password);
  await target.keyboard.press('Enter');
}

before(async () => {
  users('');
  await serve(0, 0);
  await Promise.all([client('kv', 'add', 'settings').exits(0), client('kv', 'add', 'settings-instances', '--ttl=1h').exits(0)]);
  const folders = Array.from({length: 120}, (_, index) => `f${index}.key=1`);
  await client('config', 'set', 'settings', ...folders, `a=${'x'.repeat(119)}é`, 'b=mysql --password hunter2').exits(0);
  page = await open(consoleUrl);
});

test('keeps the focus after a wrong password and on the next page', async () => {
  await signIn(page, 'admin', 'wrong');
  await page.shows('Wrong user name, password or token.');
  assert.equal(await focused(page), 'password');

  await signIn(page, 'admin', 'admin-pass');
  await page.shows('No problems.');
  await page.follow('Keys');
  await page.getByRole('link', {name: 'Next'}).press('Enter');
  await page.shows('51–100 of 122');
  assert.equal(await focused(page), 'Next');
});

test('says what it leaves out of a list of keys', async () => {
  await page.follow('Previous');
  await page.shows('and more folders');
  await page.shows('masked secret');
  assert.doesNotMatch(await page.locator('#content').textContent(), /hunter2|\ufffd/);
});

test('agrees with the commands on instances that have not applied a setting', async () => {
  await report('restart=pool.max');
  await page.follow('Configuration');
  await page.shows('needs a restart to apply pool.max');
  await page.shows('0 of 1');
  await checkLayout(page, 'restart');
  assert.match(await client('config', 'status', 'settings', '--check').exits(1), /0 of 1 .*needs a restart to apply pool.max/s);

  await report('failed=pool');
  await page.follow('Problems');
  await page.shows('The refresh of pool failed on 1 of 1 instances');
  assert.match(await client('status').exits(1), /The refresh of pool failed on 1 of 1 instances/);
});

test('tells a user without rights what was not checked, and notices a new right', async () => {
  const limited = await open(consoleUrl);
  await limited.clock.install();
  await signIn(limited, 'watcher', 'watcher-pass');
  await limited.shows('Not checked: buckets');
  assert.equal(await limited.getByText('No problems.', {exact: true}).count(), 0);

  await limited.evaluate(() => location.hash = 'view=keys&bucket=settings');
  await limited.shows('needs the read right');
  users('settings: read');
  server.kill('SIGHUP');
  await server.prints(/Reloaded users/);
  await limited.clock.fastForward('01:00');
  await limited.shows('masked secret');
  await limited.close();
});

test('never calls a bucket missing while the server starts', async () => {
  await page.follow('Keys');
  await page.shows('masked secret');
  await server.stop('SIGTERM');
  await page.shows('connection to this node is lost');

  const restarted = serve(new URL(url).port, new URL(consoleUrl).port);
  const seen = new Set();
  await until(() => `the keys after ${[...seen]}`, async () => {
    await page.evaluate(() => document.dispatchEvent(new Event('visibilitychange'))); // Polls at once.
    await page.waitForFunction(() => document.getElementById('freshness').textContent !== 'Loading');
    seen.add(await page.locator('#content').textContent());
    return [...seen].some(text => text.includes('masked secret'));
  });
  await restarted;
  assert.deepEqual([...seen].filter(text => /does not exist|not found/.test(text)), []);
  assert.deepEqual(page.problems, []);
});
