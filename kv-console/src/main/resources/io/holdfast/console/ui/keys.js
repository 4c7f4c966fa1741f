// The key browser, and the history of one key.
import {diff} from './diff.js';
import {age, badge, count, h, heading, link, muted, notice, paged, size, table, value} from './dom.js';

const CONTEXT_LINES = 2;
const TAGS = {'-': 'del', '+': 'ins', ' ': 'div'};

const content = entry => entry.deleted ? badge('bad', 'deleted') : value(entry.value);
const comparable = entry => entry && !entry.deleted && entry.value.type === 'text' && !entry.value.truncated;

function change(previous, entry) {
  if (entry.value.truncated) return muted('too large to compare');
  if (!comparable(previous) || !comparable(entry)) return content(entry);
  if (previous.value.text === entry.value.text) return muted('unchanged');
  const lines = diff(previous.value.text, entry.value.text);
  const shown = index =>
    lines.slice(Math.max(0, index - CONTEXT_LINES), index + CONTEXT_LINES + 1).some(([sign]) => sign !== ' ');
  return h('code', {}, lines.map(([sign, line], index) =>
    shown(index) ? h(TAGS[sign], {}, `${sign} ${line}`) : shown(index - 1) && h('div', {}, '  …')));
}

function history({rows, now}) {
  if (rows.length === 0) return notice('', 'This key does not exist.');
  return [
    h('section', {class: 'card'}, h('h2', {}, 'Current value'), h('div', {class: 'current'}, content(rows.at(-1)))),
    table(rows.map((entry, index) => ({entry, previous: rows[index - 1]})).reverse(), {
      Revision: ({entry}) => entry.revision,
      Written: ({entry}) => age(entry.time, now, ' ago'),
      ...rows.some(entry => entry.author) && {Author: ({entry}) => entry.author ?? muted('not recorded')},
      Change: ({previous, entry}) => change(previous, entry),
      ...rows.some(entry => entry.message) && {Message: ({entry}) => entry.message},
    }),
  ];
}

function toolbar(route, {folders, moreFolders, entries, bytes}) {
  const go = (change, text) => link({...route, offset: 0, ...change}, text);
  return h('p', {class: 'toolbar'},
    route.folder && [go({folder: ''}, 'All keys'), h('b', {}, route.folder)],
    folders.map(({name, keys}) => h('span', {}, go({folder: name}, name), muted(` ${count(keys)}`))),
    moreFolders && muted('and more folders; search to find them'),
    h('span', {class: 'end'}, muted(`${count(entries)} entries, ${size(bytes)} · `),
      route.order === 'recent' ? go({order: ''}, 'Sort by key') : go({order: 'recent'}, 'Recent changes')));
}

export async function keys(route, load) {
  if (route.name) return [heading(route, 'Keys'), history(await load('key'))];
  const page = await load('keys');
  return [toolbar(route, page), paged(route, page, route.folder ? 'This folder is empty.' : 'This bucket is empty.', {
    Key: entry => link({view: 'keys', bucket: route.bucket, name: entry.key}, entry.key),
    Value: content,
    Revision: entry => entry.revision,
    Written: entry => age(entry.time, page.now, ' ago'),
  })];
}
