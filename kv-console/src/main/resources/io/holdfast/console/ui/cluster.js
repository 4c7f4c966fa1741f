// The cluster page: health, members, quota and traffic.
import {badge, count, duration, h, muted, notice, size, svg, table, tile} from './dom.js';
import {tone} from './problems.js';

function health({nodes, problems}) {
  if (problems.length) return problems.map(problem => notice(tone(problem), `${problem.summary}.`));
  return notice('good', nodes ? 'All nodes are up.' : 'This standalone server is up.');
}

/** Plots reads and writes. `measure` turns the change between two samples into a point, or NaN for a gap. */
function chart(title, samples, measure) {
  const series = ['read', 'write'].map(kind => ({
    kind,
    points: samples.slice(1).map((sample, index) => {
      const change = field => Math.max(0, sample[field] - samples[index][field]);
      return {time: sample.time, y: measure(change(`${kind}s`), change(`${kind}Micros`), change('time'))};
    }),
  }));
  const peak = Math.max(0.01, ...series.flatMap(({points}) => points.map(point => point.y)).filter(Number.isFinite));
  const step = 10 ** Math.floor(Math.log10(peak));
  const top = (Math.floor(peak / step) + 1) * step;
  const end = samples.at(-1)?.time;
  const span = Math.max(10000, end - samples[1]?.time || 0);
  const path = points => points.map(({time, y}, index) => {
    const command = Number.isFinite(points[index - 1]?.y) ? 'L' : 'M';
    return Number.isFinite(y) ? `${command}${100 - 100 * (end - time) / span} ${100 - 100 * y / top}h0` : '';
  }).join('');
  return h('section', {class: 'card chart'},
    h('h2', {}, title),
    h('p', {}, series.map(({kind, points}) =>
      h('span', {class: kind}, `● ${kind}s ${Number.isFinite(points.at(-1)?.y) ? count(points.at(-1).y) : '–'}`))),
    h('div', {class: 'y-axis'}, [top, top / 2, 0].map(y => muted(count(y)))),
    svg('svg', {viewBox: '0 0 100 100', preserveAspectRatio: 'none', role: 'img', 'aria-label': title},
      svg('path', {class: 'grid', d: 'M0 0H100M0 50H100M0 100H100'}),
      series.map(({kind, points}) => svg('path', {class: kind, d: path(points)}))),
    h('div', {class: 'x-axis'}, muted(`${duration(span)} ago`), muted('now')));
}

export async function cluster(route, load) {
  const status = await load('cluster');
  const {nodes, self, used, quota, traffic} = status;
  const leader = nodes?.find(node => node.role === 'leader');
  return [
    health(status),
    h('div', {class: 'tiles'},
      nodes && tile('Leader', leader?.name ?? 'None', leader && muted(`Raft term ${status.term}`)),
      nodes && tile('Nodes up', `${nodes.filter(node => node.up).length} of ${nodes.length}`, muted(`as seen by ${self}`)),
      used === undefined ? tile('Stored data', 'Unknown', muted('until there is a leader')) : tile('Stored data', size(used), quota > 0
        ? [muted(`of a ${size(quota)} quota`), h('progress', {value: used, max: quota, 'aria-label': 'Quota used'})]
        : muted('no quota'))),
    nodes && table(nodes, {
      Node: node => node.name,
      Role: node => node.up ? badge(node === leader ? 'good' : '', node.role) : badge('bad', 'unreachable'),
      'Lag (entries)': node => node.up && leader ? count(node.lag) : '–',
      Clients: node => node.clients,
      Peers: node => node.address,
      Version: node => node.release,
    }),
    h('div', {class: 'tiles'},
      chart('Requests per second on this node', traffic, (requests, micros, millis) => 1000 * requests / millis),
      chart('Mean latency on this node (ms)', traffic, (requests, micros) => micros / requests / 1000)),
  ];
}
