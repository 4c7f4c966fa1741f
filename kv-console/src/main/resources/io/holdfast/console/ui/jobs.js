// The jobs page.
import {age, badge, duration, h, muted, paged, value} from './dom.js';

const OUTCOMES = {
  SUCCEEDED: ['good', 'succeeded'],
  FAILED: ['bad', 'failed'],
  MISSED: ['warn', 'missed'],
  BEGUN: ['', 'running or interrupted'],
};

export async function jobs(route, load) {
  const page = await load('jobs');
  return paged(route, page, 'No job is registered.', {
    Job: job => [job.name, job.paused && [' ', badge('warn', 'paused')]],
    'Last run': job => job.started ? age(job.started, page.now, ' ago') : muted('never'),
    Outcome: job => job.started && [badge(...OUTCOMES[job.recent[0]]), ' ', value(job.value)],
    Took: job => 'millis' in job && duration(job.millis),
    By: job => job.by,
    'Recent runs': job => job.recent.toReversed().map(outcome => {
      const [tone, title] = OUTCOMES[outcome];
      return h('i', {class: `run ${tone}`, role: 'img', title});
    }),
  });
}
