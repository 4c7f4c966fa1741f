// The partitions of all buckets, and their owners.
import {badge, h, muted, paged} from './dom.js';

const STATES = {
  owned: ['good', 'owned'],
  moving: ['warn', 'moving'],
  reserved: ['warn', 'waiting for a restart'],
  unowned: ['bad', 'no owner'],
};

export async function partitions(route, load) {
  return paged(route, await load('partitions'), 'No partition is assigned.', {
    Partition: row => [row.name, !route.bucket && muted(` in ${row.bucket}`)],
    State: row => badge(...STATES[row.state]),
    Owner: row => row.member && [row.member, muted(` ${row.owner}`)],
    'Assigned to': row => row.assignee,
    Token: row => row.token && h('code', {}, row.token),
  });
}
