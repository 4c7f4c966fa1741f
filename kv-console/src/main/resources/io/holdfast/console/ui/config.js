// The configuration page: the staged change, and what each instance runs and rejects.
import {badge, count, h, link, muted, notice, paged, table, tile, value} from './dom.js';

const tone = each => each.current ? 'good' : each.rejected.length || each.failedBeans?.length ? 'bad' : 'warn';

function rollout(staged) {
  const audience = `${staged.percent}% of the instances${staged.labels.length ? ` with ${staged.labels.join(', ')}` : ''}`;
  return [
    staged.withdrawn
      ? notice('warn', `The change staged at revision ${staged.revision} was withdrawn because ${staged.withdrawn}.`)
      : notice('', `Revision ${staged.revision} is staged for ${audience}, and seen by ${count(staged.seenBy)}.`),
    staged.hidden.length > 0 && notice('warn',
      `The staged change hides a newer change of ${staged.hidden.join(', ')} from its instances.`),
    table(staged.changes, {
      'Staged key': change => change.key,
      'Staged value': change => change.value ? value(change.value) : badge('bad', 'deleted'),
    }),
  ];
}

export async function config(route, load) {
  const page = await load('config');
  return [
    h('div', {class: 'tiles'},
      tile('Revision', page.revision, link({view: 'keys', bucket: route.bucket}, 'Browse the settings')),
      tile('Instances up to date', `${count(page.current)} of ${count(page.instances)}`),
      tile('Instances that reject a value', count(page.rejecting))),
    page.malformed > 0 && notice('warn', `Entries that cannot be parsed: ${count(page.malformed)}.`),
    page.staged && rollout(page.staged),
    paged(route, page, 'No named instance follows this bucket.', {
      Instance: each => [each.name, each.labels.map(label => [' ', badge('', label)])],
      Revision: each => [each.revision, each.staged && [' ', badge('', 'staged')]],
      State: each => badge(tone(each), each.verdict),
      Details: each => [
        each.rejected.map(({revision, reason}) => h('div', {}, badge('bad', `revision ${revision}`), ' ', h('code', {}, reason))),
        each.failedBeans?.length > 0 && h('div', {}, 'failed to refresh ', h('code', {}, each.failedBeans.join(', '))),
        each.needsRestart?.length > 0 && h('div', {}, 'needs a restart to apply ', h('code', {}, each.needsRestart.join(', '))),
      ],
    }),
  ];
}
