// Routing, sign-in and polling. The URL fragment holds the state, so every page can be linked.
import {cluster} from './cluster.js';
import {config} from './config.js';
import {h, href, notice, patch} from './dom.js';
import {groups} from './groups.js';
import {jobs} from './jobs.js';
import {partitions} from './partitions.js';
import {keys} from './keys.js';
import {leases} from './leases.js';
import {elections, locks} from './locks.js';
import {problems} from './problems.js';

const VIEWS = new Map(Object.entries({problems, cluster, locks, elections, leases, groups, partitions, jobs, config, keys}));
const WITHOUT_BUCKET = ['problems', 'cluster'];
const POLL_MILLIS = 1500;
const REFUSED_MILLIS = 30000; // Each refusal is a line in the audit log.
const SLOW_MILLIS = 2000;
const TIMEOUT_MILLIS = 8000;
const SEARCH_DELAY_MILLIS = 200;

const byId = id => document.getElementById(id);
let authorization = ''; // Kept in memory only, so the password never reaches browser storage.
let route;
let timer;
let searchTimer;
let pending = new AbortController();

async function request(name, parameters, signal) {
  const response = await fetch(`/ui/api/${name}?${new URLSearchParams(parameters)}`,
    {signal, headers: authorization ? {authorization} : {}});
  if (!response.ok) throw Object.assign(new Error((await response.text()).trim()), {status: response.status});
  return response.json();
}

function freshness(tone, text) {
  byId('freshness').className = `badge ${tone}`;
  byId('freshness').textContent = text;
  byId('content').classList.toggle('stale', tone === 'warn');
}

/** Updates the page. If that replaces the focused link, the focus moves to its successor. */
function show(content) {
  const focused = document.activeElement;
  patch(byId('content'), [h('div', {}, content)]);
  if (focused.isConnected) return;
  const links = [...byId('content').querySelectorAll('a')];
  const successor = links.find(each => each.href === focused.href) ?? links.find(each => each.textContent === focused.textContent);
  (successor ?? byId('content')).focus({preventScroll: true});
}

/** Picks a bucket by its name. The instances of a configuration report to `<bucket>-instances`. */
function defaultBucket(view, names) {
  if (view === 'groups') return defaultBucket('leases', names);
  const viewOf = name => name.match(/^(locks|elections|leases|partitions|jobs)(-|$)/)?.[1] ?? (name.endsWith('-instances') ? '' : 'keys');
  const first = wanted => names.find(name => viewOf(name) === wanted);
  if (view === 'config') return names.find(name => names.includes(`${name}-instances`)) ?? first('keys') ?? names[0];
  if (names.includes(view)) return view;
  return first(view) ?? (view === 'keys' ? names[0] : view);
}

async function render(signal) {
  const load = name => request(name, route, signal);
  if (!WITHOUT_BUCKET.includes(route.view)) {
    const {names} = await load('buckets');
    const all = ['partitions', 'jobs'].includes(route.view);
    route.bucket ||= all ? '' : defaultBucket(route.view, names);
    if (!route.bucket && !all) return notice('', 'There is no bucket that you can read. Create one with “holdfast kv add”.');
    patch(byId('bucket'), [...new Set([...all ? [''] : [], ...names, route.bucket])]
      .map(name => h('option', {value: name}, name || 'All buckets')));
    byId('bucket').value = route.bucket;
    byId('filters').hidden = false;
  }
  return VIEWS.get(route.view)(route, load);
}

/** Replaces the data with the reason, so that old data is never mistaken for current. */
function showError(error) {
  if (error.status === 401) {
    show(authorization && notice('bad', 'Wrong user name, password or token.'));
    byId('sign-in').hidden = false;
    if (authorization) byId('sign-in').elements.password.focus();
    authorization = '';
    byId('filters').hidden = byId('sign-out').hidden = true;
    freshness('', 'Signed out');
  } else if (error.status === 404 && error.message.startsWith('bucket ')) {
    show(notice('', `Bucket “${route.bucket}” does not exist. Clients create it on first use; you can also select another.`));
    freshness('good', 'Live');
  } else {
    show(notice('bad', error.status ? error.message : 'The connection to this node is lost. Retrying.'));
    freshness('bad', error.status ? 'No data' : 'Disconnected');
  }
}

async function poll() {
  clearTimeout(timer);
  pending.abort();
  const {signal} = pending = new AbortController();
  const started = performance.now();
  let least = 0;
  const slow = setTimeout(() => signal.aborted || freshness('warn', 'Waiting for the server'), SLOW_MILLIS);
  try {
    const content = await render(AbortSignal.any([signal, AbortSignal.timeout(TIMEOUT_MILLIS)]));
    if (signal.aborted) return;
    show(content);
    freshness('good', `Live · ${new Date().toLocaleTimeString()}`);
  } catch (error) {
    if (signal.aborted) return;
    showError(error);
    if ([400, 401].includes(error.status)) return;
    if (error.status === 403) least = REFUSED_MILLIS;
  } finally {
    clearTimeout(slow);
  }
  // Poll less often when a view is expensive for the server.
  const delay = Math.min(TIMEOUT_MILLIS, Math.max(POLL_MILLIS, 4 * (performance.now() - started)));
  if (!document.hidden) timer = setTimeout(poll, Math.max(least, delay));
}

function navigate() {
  clearTimeout(searchTimer);
  const before = route;
  route = Object.fromEntries(new URLSearchParams(location.hash.slice(1)));
  if (!VIEWS.has(route.view)) route.view = 'problems';
  // A search or the next page of rows keeps the table, so that the page does not jump.
  if (route.view !== before?.view || route.name !== before.name) show([]);
  for (const tab of document.querySelectorAll('nav a')) {
    tab.setAttribute('aria-current', tab.hash === href({view: route.view}) ? 'page' : 'false');
  }
  byId('filters').hidden ||= WITHOUT_BUCKET.includes(route.view);
  byId('sign-in').hidden = true;
  byId('sign-out').hidden = !authorization;
  Object.assign(byId('search'), {
    value: route.q ?? '',
    hidden: ['keys', 'jobs'].includes(route.view) && 'name' in route,
    placeholder: route.name ? 'Search owners and hosts' : `Search ${route.view === 'config' ? 'instances' : route.view}`,
  });
  freshness('warn', 'Loading');
  poll();
}

byId('bucket').onchange = event => location.assign(href({view: route.view, bucket: event.target.value}));
byId('search').oninput = event => {
  clearTimeout(searchTimer);
  searchTimer = setTimeout(() => {
    history.replaceState(null, '', href({...route, q: event.target.value, offset: 0}));
    navigate();
  }, SEARCH_DELAY_MILLIS);
};
byId('sign-in').onsubmit = event => {
  event.preventDefault();
  const {user, password} = event.target.elements;
  authorization = 'Basic ' + btoa(String.fromCharCode(...new TextEncoder().encode(`${user.value}:${password.value}`)));
  password.value = '';
  navigate();
};
byId('sign-out').onclick = () => location.reload();
document.onvisibilitychange = () => document.hidden || navigate();
window.onhashchange = navigate;
navigate();
