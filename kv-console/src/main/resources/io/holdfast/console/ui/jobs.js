// The jobs of all buckets, and the runs of one job.
import {age, badge, count, duration, h, heading, link, muted, notice, paged, table, tile} from './dom.js';

const STATES = {
  ok: ['good', 'ok'],
  paused: ['warn', 'paused'],
  'no-process': ['bad', 'no process is running this job'],
  overdue: ['bad', 'overdue'],
  'over-limit': ['bad', 'over its time limit'],
  overrunning: ['warn', 'overrunning'],
  failing: ['bad', 'failing'],
  missed: ['warn', 'missed a tick'],
  interrupted: ['warn', 'interrupted'],
};
const OUTCOMES = {
  SUCCEEDED: ['good', 'succeeded'],
  FAILED: ['bad', 'failed'],
  MISSED: ['warn', 'missed'],
  BEGUN: ['warn', 'interrupted'],
};
const CAUSES = {TICK: 'schedule', RERUN: 'retry', TRIGGER: 'trigger'};

const outcome = (job, index, name) => job.running && index === 0 ? ['', 'running'] : OUTCOMES[name];
const state = job => badge(...STATES[job.state]);

function nextTick(job, now) {
  if (!('next' in job)) return muted('none');
  const time = text => h('time', {title: new Date(job.next).toLocaleString()}, text);
  if (job.next >= now) return time(`in ${duration(job.next - now)}`);
  return time(['no-process', 'overdue'].includes(job.state) ? `overdue by ${duration(now - job.next)}` : 'due');
}

function due(job, next, now) {
  if (next.requested) return 'requested';
  if (job.state === 'paused') return 'after the pause';
  return next.due > now ? `in ${duration(next.due - now)}` : 'due';
}

const pending = (job, now) => job.pending.length > 0 && [h('h2', {}, 'Pending attempts'), table(job.pending, {
  Tick: next => next.tick,
  Attempt: next => count(next.attempt),
  Starts: next => due(job, next, now),
}), h('h2', {}, 'Runs')];

function details(route, {rows: [job], now}) {
  if (!job) return notice('', 'This job is not registered.');
  return [
    h('p', {}, state(job), job.leader && muted(` The leader is ${job.leader}.`)),
    h('div', {class: 'tiles'}, tile('Schedule', job.schedule || 'unknown'), tile('Next tick', nextTick(job, now))),
    pending(job, now),
    job.runs.length === 0 ? notice('', 'It has not run yet.') : table(job.runs, {
      Run: run => [count(run.number), muted(` by ${CAUSES[run.cause]}`)],
      Tick: run => run.tick,
      Attempt: run => run.attempt > 0 && count(run.attempt),
      Started: run => [age(run.started, now, ' ago'), ' ', muted(new Date(run.started).toLocaleString())],
      Outcome: run => badge(...outcome(job, job.runs.indexOf(run), run.outcome)),
      Took: run => 'millis' in run && duration(run.millis),
      By: run => run.by,
      Error: run => run.error && h('code', {}, run.error),
    }),
  ];
}

export async function jobs(route, load) {
  if (route.name) return [heading(route, 'Jobs'), details(route, await load('job'))];
  const page = await load('jobs');
  return paged(route, page, 'No job is registered.', {
    Job: job => [link({view: 'jobs', bucket: job.bucket, name: job.name}, job.name), !route.bucket && muted(` in ${job.bucket}`)],
    State: job => [state(job), job.pending.map(next => muted(` attempt ${next.attempt} ${due(job, next, page.now)}`))],
    Schedule: job => job.schedule,
    'Next tick': job => nextTick(job, page.now),
    'Last run': job => job.runs.length ? age(job.runs[0].started, page.now, ' ago') : muted('never'),
    'Recent runs': job => h('span', {class: 'runs'}, job.recent.map((name, index) => {
      const [tone, title] = outcome(job, index, name);
      return h('i', {class: `run ${tone}`, role: 'img', title});
    }).reverse()),
    'Last error': ({failure}) => failure && [h('code', {}, failure.error), ' ', muted(age(failure.started, page.now, ' ago'))],
  });
}
