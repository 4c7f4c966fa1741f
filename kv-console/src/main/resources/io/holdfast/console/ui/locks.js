// The lock and election pages. An election is a mutex whose holder is the leader.
import {age, badge, count, h, heading, link, muted, notice, paged, token, value} from './dom.js';

const GRIPS = {RESTING: 'released; minimum hold time', FOREIGN: 'not written by a lock client'};

const lockLink = (route, {name, kind}) => link({view: route.view, bucket: route.bucket, name, kind}, name);
const who = party => [
  party.owner,
  party.host && muted(` on ${party.host}`),
  ['application', 'thread', 'trace'].filter(part => party[part]).map(part => muted(` · ${part} ${party[part]}`)),
  party.mode && [' ', badge('', party.mode)],
  party.permits > 1 && [' ', badge('', `${count(party.permits)} permits`)],
  GRIPS[party.grip] && [' ', badge('warn', GRIPS[party.grip])],
];

function deadlock(route, cycle) {
  const omitted = cycle.length - cycle.locks.length;
  return h('section', {class: 'card deadlock'},
    h('h2', {}, 'Deadlock'),
    muted('Each holder waits for the next lock. A timeout or “holdfast lock evict” ends it.'),
    h('ol', {},
      cycle.locks.map(lock => h('li', {}, lockLink(route, lock), h('div', {}, 'held by ', who(lock.holder)))),
      omitted > 0 && h('li', {}, `${count(omitted)} more locks`)));
}

function queue(route, page, title, holder, tokenName) {
  return [heading(route, title), paged(route, page, `There is no ${holder} and no waiter.`, {
    Position: party => party.place === 0 ? badge('good', holder) : count(party.place),
    Owner: who,
    For: party => age(party.since, page.now),
    [tokenName]: party => token(party.token),
    Value: party => value(party.value),
  })];
}

export async function locks(route, load) {
  if (route.name) return queue(route, await load('lock'), 'Locks', 'holder', 'Fencing token');
  const page = await load('locks');
  const omitted = page.deadlockCount - page.deadlocks.length;
  return [
    page.deadlocks.map(cycle => deadlock(route, cycle)),
    omitted > 0 && notice('bad', `${count(omitted)} more deadlocks are not shown.`),
    paged(route, page, 'No lock is held. Try “holdfast lock example -- sleep 60”.', {
      Lock: lock => [lockLink(route, lock), lock.kind !== 'mutex' && [' ', badge('', lock.kind)]],
      Holder: lock => lock.holder ? [who(lock.holder), lock.holders > 1 && ` and ${count(lock.holders - 1)} more`] : muted('free'),
      'Held for': lock => lock.holder && age(lock.holder.since, page.now),
      'Fencing token': lock => token(lock.holder?.token),
      Waiters: lock => count(lock.waiters),
    }),
  ];
}

export async function elections(route, load) {
  if (route.name) return queue(route, await load('lock'), 'Elections', 'leader', 'Epoch');
  const page = await load('locks');
  return paged(route, page, 'No election has a candidate.', {
    Election: election => lockLink(route, election),
    Leader: ({holder}) => holder ? who(holder) : badge('warn', 'none'),
    'Leading for': ({holder}) => holder && age(holder.since, page.now),
    Value: ({holder}) => holder && value(holder.value),
    Epoch: ({holder}) => token(holder?.token),
    Standbys: election => count(election.waiters),
  });
}
