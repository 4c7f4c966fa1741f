// Builds and formats page content. Strings always become text nodes, never markup.

// Control characters and those that change the direction of the text, which the commands escape too.
const UNSAFE = /[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu;
const ESCAPES = {'\n': '\\n', '\r': '\\r', '\t': '\\t'};
const KEEPS_LAYOUT = ['code', 'del', 'ins', 'div'];

const escaped = (text, layout) => text.replace(UNSAFE, each =>
  layout && '\n\t'.includes(each) ? each : ESCAPES[each] ?? `\\u${each.charCodeAt(0).toString(16).padStart(4, '0')}`);

function fill(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    element.setAttribute(name, name === 'title' ? escaped(String(value), true) : value);
  }
  element.append(...children.flat(Infinity).filter(child => child !== false && child != null)
    .map(child => typeof child === 'string' ? escaped(child, KEEPS_LAYOUT.includes(element.localName)) : child));
  return element;
}

export const h = (tag, attributes, ...children) => fill(document.createElement(tag), attributes, children);
export const svg = (tag, attributes, ...children) =>
  fill(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);

/** Updates only the nodes that changed, which preserves focus, selection and scroll position. */
export function patch(parent, children) {
  children.forEach((next, index) => {
    const current = parent.childNodes[index];
    if (!current) parent.append(next);
    else if (current.cloneNode(false).isEqualNode(next.cloneNode(false))) patch(current, [...next.childNodes]);
    else current.replaceWith(next);
  });
  while (parent.childNodes.length > children.length) parent.lastChild.remove();
}

export const href = route => '#' + new URLSearchParams(route);
export const link = (route, text) => h('a', {href: href(route)}, text);
export const muted = text => h('span', {class: 'muted'}, text);
export const badge = (tone, text) => h('span', {class: `badge ${tone}`}, text);
export const notice = (tone, text) => h('p', {class: `notice ${tone}`, role: tone === 'bad' ? 'alert' : 'status'}, text);
export const tile = (title, figure, detail) => h('section', {class: 'card'}, h('h2', {}, title), h('b', {}, figure), detail);
export const count = number => number.toLocaleString('en-US', {maximumFractionDigits: 2});
export const heading = (route, parent) =>
  h('h1', {}, link({view: route.view, bucket: route.bucket}, parent), muted(' / '), route.name);

/** Hides the padding of a fencing token. The tooltip has the whole token. */
export const token = text => text && h('code', {class: 'token', title: text}, text.replace(/(^|\.)0+(?=\d)/g, '$1'));

export function size(bytes) {
  const unit = Math.min(3, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return `${+(bytes / 1024 ** unit).toFixed(1)} ${['B', 'KiB', 'MiB', 'GiB'][unit]}`;
}

export function duration(millis) {
  const units = [[86400000, 'd'], [3600000, 'h'], [60000, 'min']];
  const [scale, name] = units.find(([each]) => millis >= 2 * each) ?? (millis >= 1000 ? [1000, 's'] : [1, 'ms']);
  return `${Math.max(0, Math.floor(millis / scale))} ${name}`;
}

/** Shows an age by the server's clock, with the exact time as a tooltip. */
export const age = (time, now, suffix = '') =>
  h('time', {title: new Date(time).toLocaleString()}, duration(now - time) + suffix);

export function value(preview) {
  if (preview.type === 'secret') return badge('', 'masked secret');
  if (preview.type === 'binary') return [badge('', `binary, ${size(preview.bytes)}`), ' ', h('code', {}, preview.text)];
  return [h('code', {}, preview.text), preview.truncated && [' ', badge('warn', `truncated, ${size(preview.bytes)}`)]];
}

/** Renders rows. `columns` maps each title to a function that returns the cell. */
export function table(rows, columns) {
  const entries = Object.entries(columns);
  return h('table', {class: 'card'},
    h('thead', {}, h('tr', {}, entries.map(([title]) => h('th', {scope: 'col'}, title)))),
    h('tbody', {}, rows.map(row =>
      h('tr', {}, entries.map(([title, cell]) => h('td', {'data-title': title}, h('span', {}, cell(row))))))));
}

export function paged(route, {rows, offset, total, pageSize}, empty, columns) {
  if (total === 0) return notice('', route.q ? `Nothing matches “${route.q}”.` : empty);
  const end = offset + rows.length;
  return [
    table(rows, columns),
    h('p', {class: 'pager'},
      muted(`${count(offset + 1)}–${count(end)} of ${count(total)}`),
      offset > 0 && link({...route, offset: Math.max(0, offset - pageSize)}, 'Previous'),
      end < total && link({...route, offset: end}, 'Next')),
  ];
}
