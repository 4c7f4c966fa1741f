// The groups of one bucket, and the members of one group.
import {age, count, h, heading, link, muted, paged, value} from './dom.js';

async function members(route, load) {
  const page = await load('group');
  return [heading(route, 'Groups'), paged(route, page, 'This group has no member.', {
    Member: member => h('code', {}, member.id),
    Owner: member => member.owner,
    For: member => age(member.since, page.now),
    Value: member => value(member.value),
  })];
}

export async function groups(route, load) {
  if (route.name) return members(route, load);
  return paged(route, await load('groups'), 'No group in this bucket has a member.', {
    Group: ({name}) => link({view: 'groups', bucket: route.bucket, name}, name),
    Members: group => count(group.members),
    Owners: group => [
      group.owners.join(', '),
      group.members > group.owners.length && muted(` and ${count(group.members - group.owners.length)} more`),
    ],
  });
}
