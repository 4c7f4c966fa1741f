// Plants four problems in a cluster, and repairs them with the commands that the console gives.
import assert from 'node:assert/strict';
import {copyFileSync} from 'node:fs';
import {test} from 'node:test';
import {checkLayout, holdfast, home, open, scratch, start, until} from './support.js';

test('names every problem, and none after the repairs', async t => {
  const local = (...args) => holdfast(['cluster', ...args, '--dir=cluster', '--json']).exits(0);
  t.after(() => local('stop'));
  const n1 = (await local('start', '--local=3', '--port=0')).match(/^{.*/gm).map(JSON.parse).find(({node}) => node === 'n1');
  const env = {HOLDFAST_URL: n1.url, PATH: `${home}/bin:${process.env.PATH}`};
  const shell = command => start('sh', ['-c', command], env);
  const run = command => shell(command).exits(0);

  await run('holdfast kv add settings --history 10 && holdfast config set settings limits.parallel=8');
  // The source launcher needs a JDK, so this one program runs on the java in PATH.
  copyFileSync(new URL('Workload.java', import.meta.url), `${scratch}/Workload.java`);
  const application = start('java', ['-XX:TieredStopAtLevel=1', '-cp', `${home}/lib/*`, 'Workload.java', n1.url]);
  const send = command => application.stdin.write(`${command}\n`);
  send('start jobs');

  const page = await open(`${n1.pages}/ui`);
  await page.follow('Jobs');
  await page.shows('every 2s');
  await page.shows('the mail server is busy');
  await page.locator('.run.good').first().waitFor();
  await page.follow('Problems');
  await page.shows('No problems.');

  send('stop jobs');
  send('deadlock');
  await run('holdfast config set settings limits.parallel=many');
  await local('kill', 'n3');

  const planted = ['node-down', 'deadlock', 'job-no-process', 'setting-rejected'];
  const shown = () => page.locator('.problem').evaluateAll(all => all.map(each => each.dataset.kind));
  await page.shows('rejected by 2 of 2 instances');
  await until(() => `${planted}:\n${application.output}`, async () => `${await shown()}` === `${planted}`);
  const {problems} = JSON.parse((await shell('holdfast status --json').exits(1)).match(/^{.*/m)[0]);
  assert.deepEqual(problems.map(({kind, name}) => `${kind} ${name}`),
    ['node-down n3', 'deadlock ledger', 'job-no-process send-reminders', 'setting-rejected limits.parallel']);
  assert.deepEqual(await page.locator('.problem b').allTextContents(), problems.map(({summary}) => summary));
  const commands = await page.locator('.command').allTextContents();
  await checkLayout(page, 'problems');

  for (const [index, text] of ['unreachable', 'Each holder waits', 'the mail server is busy', /is 'many'/].entries()) {
    await page.locator(`[data-kind=${planted[index]}] a`).click();
    await page.locator('.problem').first().waitFor({state: 'detached'});
    await page.shows(text);
    await checkLayout(page, planted[index]);
    await page.follow('Problems');
  }

  await page.follow('Configuration');
  await page.shows('0 of 2');
  assert.equal(await page.locator('.badge', {hasText: 'rejects a value'}).count(), 2);
  await page.follow('Problems');

  await local('restart', 'n3');
  await run(commands[1]);
  send('start jobs');
  await run(commands[3]);
  await page.shows('No problems.');
  assert.equal(await run('holdfast status'), 'no problems\n');

  await run('holdfast config stage settings limits.parallel=16 --label zone=eu');
  await page.follow('Configuration');
  await page.shows(/staged for 100% of the instances with zone=eu, and seen by 2/);
  await run('holdfast config set settings limits.parallel=4');
  await page.shows('hides a newer change of limits.parallel');
  await checkLayout(page, 'rollout');
  assert.deepEqual(page.problems, []);
});
