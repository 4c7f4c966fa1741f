// The console of a single server.
import assert from 'node:assert/strict';
import {test} from 'node:test';
import {holdfast, open} from './support.js';

test('opens the buckets of a Spring Boot application', async () => {
  const server = holdfast(['server', '--data=holdfast-data', '--port=0', '--http=0']);
  const [, url, consoleUrl] = await server.prints(/listening on (\S+).*console on (\S+)\n/s);
  for (const bucket of ['jobs-orders', 'settings']) await holdfast(['kv', 'add', bucket], {HOLDFAST_URL: url}).exits(0);

  const page = await open(consoleUrl);
  await page.shows('No problems.');
  await page.follow('Jobs');
  await page.shows('No job is registered.');
  assert.equal(await page.locator('#bucket').inputValue(), '');
  await page.follow('Keys');
  await page.shows('This bucket is empty.');
  assert.equal(await page.locator('#bucket').inputValue(), 'settings');
  await page.follow('Locks');
  await page.shows('Bucket “locks” does not exist.');
  assert.deepEqual(page.problems, []);
});
