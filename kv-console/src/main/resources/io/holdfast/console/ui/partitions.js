// The partitions of all buckets, and their owners.
import {badge, count, h, muted, paged, token} from './dom.js';

const STATES = {
  owned: ['good', 'owned'],
  moving: ['warn', 'moving'],
  reserved: ['warn', 'waiting for a restart'],
  unowned: ['bad', 'no owner'],
  stalled: ['warn', 'stalled'],
};

const state = id => badge(...STATES[id] ?? ['bad', id]);
const isElsewhere = row => Boolean(row.assignee) && row.assignee !== row.member;
// A random ID is long, and its beginning tells the workers of one process apart.
const worker = (owner, id) => [owner, ' ', h('span', {class: 'muted id', title: id}, id.replace(/^([0-9a-f]{8})[0-9a-f]{8,}$/, '$1…'))];
const summary = (title, counts, label, omitted) => h('section', {class: 'card'}, h('h2', {}, title),
  h('p', {class: 'counts'},
    counts.map(each => h('span', {}, label(each.name), ` ${count(each.partitions)}`)),
    omitted > 0 && muted(`and ${count(omitted)} more`)));

export async function partitions(route, load) {
  const page = await load('partitions');
  return [
    page.total > 0 && h('div', {class: 'tiles'},
      summary('By state', page.states, state),
      summary('By owner', page.owners, muted, page.ownerCount - page.owners.length)),
    paged(route, page, 'No partition is assigned.', {
      Partition: row => [h('span', {}, row.name), !route.bucket && muted(` in ${row.bucket}`)],
      State: row => [state(row.problem ?? row.state), row.reason && h('div', {}, muted(row.reason))],
      Owner: row => row.member && worker(row.owner, row.member),
      ...page.rows.some(isElsewhere) && {'Assigned to': row => isElsewhere(row) && worker(row.assigneeOwner, row.assignee)},
      Token: row => token(row.token),
    }),
  ];
}
