// The first page: everything that needs attention, with a link to its details and the command that repairs it.
import {badge, count, h, link, muted, notice} from './dom.js';

export const tone = problem => problem.severity === 'error' ? 'bad' : 'warn';

const entry = problem => h('section', {class: `card problem ${tone(problem)}`, 'data-kind': problem.kind},
  h('p', {}, badge(tone(problem), problem.severity), ' ', h('b', {}, problem.summary)),
  h('p', {}, muted(`${problem.remedy}: `), h('code', {class: 'command'}, problem.command)),
  h('p', {}, link(problem.details, 'Details'), problem.bucket && muted(` in bucket ${problem.bucket}`),
    problem.since && muted(`, since ${new Date(problem.since).toLocaleString()}`)));

export async function problems(route, load) {
  const {problems, omitted, unchecked} = await load('problems');
  const total = problems.length + omitted;
  return [
    total > 0
      ? h('h1', {}, total === 1 ? '1 problem' : `${count(total)} problems`)
      : notice(unchecked.length ? '' : 'good', unchecked.length ? 'No problems in the parts that were checked.' : 'No problems.'),
    problems.map(entry),
    omitted > 0 && notice('warn', `${count(omitted)} more problems of these kinds are not shown.`),
    unchecked.map(what => notice('', `Not checked: ${what}.`)),
  ];
}
