// The largest entries of a directory, as a bar chart. The chart is a table, so a screen reader reads it as one.

import { get } from './api.js';
import { crumbs, link } from './browse.js';
import { command, count, h, quoted, size, svg, visible } from './elements.js';

const BARS = 25;
const MAX_BARS = 1000;
const PERCENT = new Intl.NumberFormat('en', { style: 'percent', maximumFractionDigits: 1 });

function plural(number, one, many) {
  return `${count(number)} ${number === 1 ? one : many}`;
}

/** @param scale the bytes of the directory, and of its longest bar */
function row(label, part, scale, kind) {
  const length = part.bytes > 0 ? Math.min(100, Math.max(0.3, (100 * part.bytes) / scale.longest)) : 0;
  return h('tr', { class: kind },
    h('th', { scope: 'row' }, label),
    h('td', { class: 'bar', 'aria-hidden': 'true' }, svg('svg', {}, svg('rect', { width: `${length}%`, height: '100%', rx: 3 }))),
    h('td', { class: 'number', title: `${count(part.bytes)} bytes` }, size(part.bytes)),
    h('td', { class: 'number' }, scale.total > 0 ? PERCENT.format(part.bytes / scale.total) : ''),
    h('td', { class: 'number wide' }, count(part.files)));
}

function entryRow(entry, scale) {
  const directory = entry.type === 'directory';
  const name = visible(entry.path.slice(entry.path.lastIndexOf('/') + 1));
  const label = [h('a', { class: 'name', href: link(directory ? 'sizes' : 'browse', entry.path) }, directory ? `${name}/` : name),
    entry.unreadable > 0 && [' ', h('span', { class: 'tag' }, entry.directories === 1 ? 'no access' : 'partial')]];
  return row(label, entry, scale, directory ? 'directory' : 'file');
}

function chart(totals) {
  const sum = (field) => totals.largest.reduce((all, entry) => all + entry[field], 0);
  const others = totals.entries - totals.largest.length;
  const rest = { bytes: totals.bytes - sum('bytes'), files: totals.files - sum('files') };
  const scale = { total: totals.bytes, longest: Math.max(totals.largest[0].bytes, rest.bytes) };
  return h('table', { class: 'sizes' },
    h('caption', {}, 'Entries by size, largest first'),
    h('thead', {}, h('tr', {}, h('th', { scope: 'col' }, 'Name'), h('td', { class: 'bar', 'aria-hidden': 'true' }),
      h('th', { scope: 'col', class: 'number' }, 'Size'), h('th', { scope: 'col', class: 'number' }, 'Share'),
      h('th', { scope: 'col', class: 'number wide' }, 'Files'))),
    h('tbody', {}, totals.largest.map((entry) => entryRow(entry, scale)),
      others > 0 && row(plural(others, 'other entry', 'other entries'), rest, scale, 'others')));
}

function summary(path, totals) {
  const below = Math.max(0, totals.directories - 1);
  return h('section', { class: 'card' }, crumbs('sizes', path),
    h('p', { class: 'total' }, h('b', {}, size(totals.bytes)),
      ` in ${plural(totals.files, 'file', 'files')} and ${plural(below, 'directory', 'directories')}. `,
      h('a', { href: link('browse', path) }, 'Browse')),
    totals.unreadable > 0 && h('p', { class: 'warn small' },
      `The sizes leave out the contents of ${plural(totals.unreadable, 'directory', 'directories')} that you may not list.`),
    totals.staleReason && h('p', { class: 'warn small' }, `The sizes may be stale: ${visible(totals.staleReason)}`),
    h('p', { class: 'soft small' }, 'On a mount, only loaded entries count. This command loads the rest first:'),
    command(`cadastre fs du -h ${quoted(path)}`));
}

/** The totals of a directory and its largest entries. Opening it never starts the load of a mount. */
export async function sizes(main, { path = '/', bars }, isShown) {
  const largest = Math.min(MAX_BARS, Math.max(1, Number.parseInt(bars, 10) || BARS));
  const totals = await get('/v1/count',
    { path, largest, skipUnreadable: true, loadType: 'NEVER', syncInterval: -1, allowStale: true, timeout: '25s' });
  const more = Math.min(MAX_BARS, largest * 4, totals.entries);
  if (isShown()) {
    main.replaceChildren(summary(totals.path, totals), h('section', { class: 'card' },
      totals.entries > 0 ? chart(totals) : h('p', { class: 'soft' }, 'There are no entries to show.'),
      more > largest && h('div', { class: 'more' }, h('a', { href: link('sizes', path, { bars: more }) }, `Show the ${count(more)} largest`))));
  }
  return false;
}
