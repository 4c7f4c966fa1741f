// The console's lists of leases and groups.
import assert from 'node:assert/strict';
import {test} from 'node:test';
import {checkLayout, holdfast, open} from './support.js';

test('lists a lease with its owner and keys until it is revoked, and a group', async () => {
  const server = holdfast(['server', '--memory', '--port', '0', '--http', '0']);
  const [, url] = await server.prints(/listening on (\S+)\n/);
  const [, pages] = await server.prints(/pages on (http:\S+:\d+)/);
  const holder = holdfast(['lock', 'deploy', '--bucket', 'leases', '--url', url, '--', 'sleep', '600']);
  const page = await open(`${pages}/ui`);

  await page.follow('Leases');
  await page.shows(`pid-${holder.pid} on `);
  await page.shows('lock.deploy');
  await checkLayout(page, 'leases');

  await holdfast(['kv', 'put', '--url', url, 'leases', 'member.eu=2Eweb.1', '10.0.0.1:80']).exits(0);
  await page.follow('Groups');
  await page.shows('eu.web');
  await checkLayout(page, 'groups');
  await page.follow('eu.web');
  await page.shows('10.0.0.1:80');
  await page.follow('Leases');

  await holder.stop('SIGTERM');
  await page.shows('There is no lease');
  assert.deepEqual(page.problems, []);
});
