// The leases of one bucket.
import {count, duration, h, link, muted, paged} from './dom.js';

export async function leases(route, load) {
  return paged(route, await load('leases'), 'There is no lease in this bucket.', {
    Lease: lease => h('code', {}, lease.key),
    Owner: lease => lease.owner,
    Remaining: lease => [duration(lease.remaining), muted(` of ${duration(lease.ttl)}`)],
    Keys: lease => [
      ...lease.keys.map(name => h('div', {}, link({view: 'keys', bucket: route.bucket, name}, name))),
      lease.keyCount > lease.keys.length && muted(`and ${count(lease.keyCount - lease.keys.length)} more`),
    ],
  });
}
