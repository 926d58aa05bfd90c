// The largest entries of a directory, as a bar chart. The chart is a table, so a screen reader reads it as one.

import { get } from './api.js';
import { ago, command, count, h, link, plural, quoted, size, svg, visible } from './elements.js';
import { crumbs } from './paths.js';

const BARS = 25;
const MAX_BARS = 1000;
const PERCENT = new Intl.NumberFormat('en', { style: 'percent', maximumFractionDigits: 1 });

function share(bytes, total) {
  const fraction = bytes > 0 ? bytes / total : 0;
  return fraction > 0 && fraction < 0.001 ? '<0.1%' : PERCENT.format(fraction);
}

function isIncomplete(part) {
  return part.partial || part.unreadable > 0;
}

/** An incomplete figure is a lower bound. */
function bounded(part, field, format) {
  if (!isIncomplete(part)) {
    return format(part[field]);
  }
  return part[field] > 0 ? `\u2265 ${format(part[field])}` : 'unknown';
}

/** The sum of the other entries has no bar: it could be so long that all other bars vanish. */
function row(label, part, totals, kind) {
  const length = part.bytes > 0 && kind !== 'others' ? Math.max(0.3, (100 * part.bytes) / totals.largest[0].bytes) : 0;
  return h('tr', { class: kind },
    h('th', { scope: 'row' }, label),
    h('td', { class: 'bar', 'aria-hidden': 'true' }, svg('svg', {}, svg('rect', { width: `${length}%`, height: '100%', rx: 3 }))),
    h('td', { class: 'number', title: bounded(part, 'bytes', (bytes) => plural(bytes, 'byte')) }, bounded(part, 'bytes', size)),
    h('td', { class: 'number' }, isIncomplete(totals) ? '\u2013' : share(part.bytes, totals.bytes)),
    h('td', { class: 'number wide' }, bounded(part, 'files', count)));
}

function gap({ unreadable, directories, files }) {
  if (unreadable > 0) {
    return directories === 1 ? 'no access' : 'partial access';
  }
  return directories + files === 1 ? 'not loaded' : 'partly loaded';
}

function entryRow(entry, totals) {
  const directory = entry.type === 'directory';
  const name = visible(entry.path.slice(entry.path.lastIndexOf('/') + 1));
  const label = [h('a', { class: 'name', href: link(directory ? 'sizes' : 'browse', entry.path) }, directory ? `${name}/` : name),
    isIncomplete(entry) && [' ', h('span', { class: 'tag' }, gap(entry))]];
  return row(label, entry, totals, directory ? 'directory' : 'file');
}

function chart(totals) {
  const sum = (field) => totals.largest.reduce((all, entry) => all + entry[field], 0);
  const others = totals.entries - totals.largest.length;
  const rest = { bytes: totals.bytes - sum('bytes'), files: totals.files - sum('files'), partial: totals.partial, unreadable: totals.unreadable - sum('unreadable') };
  return h('table', { class: 'sizes' },
    h('caption', {}, totals.partial ? 'Entries by loaded size. The largest one may not be loaded.' : 'Entries by size, largest first'),
    h('thead', {}, h('tr', {}, h('th', { scope: 'col' }, 'Name'), h('td', { class: 'bar', 'aria-hidden': 'true' }),
      h('th', { scope: 'col', class: 'number' }, 'Size'), h('th', { scope: 'col', class: 'number' }, 'Share'),
      h('th', { scope: 'col', class: 'number wide' }, 'Files'))),
    h('tbody', {}, totals.largest.map((entry) => entryRow(entry, totals)),
      others > 0 && row(plural(others, 'other entry', 'other entries'), rest, totals, 'others')));
}

function summary(path, totals) {
  const contents = `${plural(totals.files, 'file')} and ${plural(Math.max(0, totals.directories - 1), 'directory', 'directories')}`;
  return h('section', { class: 'card' }, crumbs('sizes', path),
    h('p', { class: 'total' }, h('b', {}, totals.partial ? 'Size unknown' : bounded(totals, 'bytes', size)),
      totals.partial ? `: only ${size(totals.bytes)} in ${contents} are loaded. ` : ` in ${contents}. `,
      h('a', { href: link('browse', path) }, 'Browse')),
    totals.unreadable > 0 && h('p', { class: 'warn small' },
      `The sizes leave out the contents of ${plural(totals.unreadable, 'directory', 'directories')} that you may not list.`),
    h('p', { class: 'soft small' }, totals.syncedMillis && !totals.partial ? ['The last full comparison with the store was ', ago(totals.syncedMillis), '.']
      : 'On a mount, these are the sizes as of the last sync.', ' Later outside changes may be missing. This command first syncs what is due or not loaded:'),
    command(`cadastre fs du -h ${quoted(path)}`));
}

/** The totals of a directory and its largest entries. Opening it sends no request to a store. */
export async function sizes({ path = '/', bars }) {
  const largest = Math.min(MAX_BARS, Math.max(1, Number.parseInt(bars, 10) || BARS));
  const totals = await get('/v1/count', { path, largest, skipUnreadable: true, skipSync: true, timeout: '25s' });
  const more = Math.min(MAX_BARS, largest * 4, totals.entries);
  return [summary(totals.path, totals), h('section', { class: 'card' },
    totals.entries > 0 ? chart(totals) : h('p', { class: 'soft' }, totals.partial ? 'No entries are loaded.' : 'There are no entries to show.'),
    more > largest && h('div', { class: 'more' }, h('a', { href: link('sizes', path, { bars: more }), 'data-key': 'more' }, `Show the ${count(more)} largest`)))];
}
