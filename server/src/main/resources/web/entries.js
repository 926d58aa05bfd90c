// The table of a directory's entries. Masters list by name only, so filtering and sorting read the entries into the page.

import { Refused, get, list } from './api.js';
import { ago, command, count, h, link, plural, quoted, size, visible } from './elements.js';
import { remember } from './position.js';

const PAGE = 200;
const SCAN = 20000;
const FIELDS = 'type,size,childCount,modifiedMillis,owner,group,mode,acl,aclUnreadable,mountPoint,incomplete';
const KINDS = { directory: '\u25b8', symlink: '\u21aa', file: '' };

/** A directory has no size of its own, so directories form a group that is sorted by their number of entries, if that is known. */
const ORDERS = {
  size: (one, other) => Number(one.type !== 'directory') - Number(other.type !== 'directory') || (one.childCount ?? one.size) - (other.childCount ?? other.size),
  modified: (one, other) => (one.modifiedMillis ?? 0) - (other.modifiedMillis ?? 0),
};

function nameOf(entry) {
  return entry.path.slice(entry.path.lastIndexOf('/') + 1);
}

/** Ignores case. A filter with * or ? must match the whole name, and any other a part of it. */
function matcher(filter) {
  const parts = filter.normalize().split('*').map((part) => part.replace(/[$()+./[\\\]^{|}]/g, '\\$&').replaceAll('?', '.'));
  // Each lookahead fixes the first match of a middle part, so that many stars cannot make the search exponential.
  const middle = parts.slice(1, -1).map((part, i) => `(?=(.*?${part}))(?:\\${i + 1})`).join('');
  const whole = parts.length === 1 ? parts[0] : `${parts[0]}${middle}.*${parts.at(-1)}`;
  const pattern = new RegExp(/[*?]/.test(filter) ? `^${whole}$` : whole, 'isu');
  return (entry) => pattern.test(nameOf(entry).normalize());
}

function row(entry) {
  return h('tr', {},
    h('td', {}, h('span', { class: 'kind', 'aria-hidden': 'true' }, KINDS[entry.type] ?? ''), h('a', { class: 'name', href: link('browse', entry.path), 'data-key': entry.path }, visible(nameOf(entry))),
      entry.mountPoint && [' ', h('span', { class: 'tag strong' }, 'mount')], entry.incomplete && [' ', h('span', { class: 'tag' }, 'incomplete')]),
    h('td', { class: 'number' }, entry.type === 'directory' ? h('span', { class: 'soft' }, entry.childCount === null ? 'not counted' : plural(entry.childCount, 'entry', 'entries')) : size(entry.size)),
    h('td', { class: 'number' }, ago(entry.modifiedMillis, '')),
    h('td', { class: 'wide' }, visible(`${entry.owner}:${entry.group}`)),
    h('td', { class: 'wide' }, h('code', {}, entry.mode + (entry.acl || entry.aclUnreadable ? '+' : ''))));
}

/** The first click shows the largest or the newest first, and the next one reverses that. */
function heading(path, choice, key, title) {
  const { sort = 'name' } = choice;
  const current = sort.replace('-', '') === key;
  const descending = sort.startsWith('-');
  const next = (current ? descending : key === 'name') ? key : `-${key}`;
  return h('th', { class: key !== 'name' && 'number', 'aria-sort': current && (descending ? 'descending' : 'ascending') },
    h('a', { href: link('browse', path, { ...choice, sort: next }), 'data-key': `sort ${key}` }, title), current && (descending ? ' \u2193' : ' \u2191'));
}

async function entryAt(path, name) {
  try {
    return [await get('/v1/status', { path: `${path === '/' ? '' : path}/${name}` })];
  } catch (failure) {
    if (!(failure instanceof Refused)) {
      throw failure;
    }
    return [];
  }
}

function sorted(found, sort) {
  const order = ORDERS[sort.replace('-', '')];
  const ascending = order ? [...found].sort(order) : [...found];
  return sort.startsWith('-') ? ascending.reverse() : ascending;
}

/** The entries of a directory, by the `filter`, `from` and `sort` of the address. */
export async function entries({ path, childCount }, choice) {
  const { filter = '', from = '', sort = 'name' } = choice;
  const scans = filter !== '' || sort !== 'name';
  const matches = matcher(filter);
  const body = h('tbody', {});
  const notes = h('div', { class: 'small', role: 'status' });
  const more = h('div', { class: 'more' });
  const found = from ? (await entryAt(path, from)).filter(matches) : [];
  let [after, read, ended, shown] = [from, 0, false, history.state?.shown ?? PAGE];

  const step = scans ? SCAN : PAGE;
  const readMore = async (limit = step) => {
    const page = await list(path, { limit, fields: FIELDS, ...(after && { after }) });
    found.push(...page.filter(matches));
    [after, read, ended] = [page.at(-1)?.path ?? after, read + page.length, page.length < limit];
    shown = scans ? shown : found.length;
  };
  const button = (text, action) => h('button', { type: 'button', click: async (event) => {
    event.currentTarget.disabled = true;
    const [rows, address] = [body.rows.length, location.hash];
    const failure = await action().catch((caught) => caught);
    if (location.hash !== address) {
      return;
    }
    remember({ read, shown });
    draw();
    notes.append(failure ? h('p', { class: 'bad' }, visible(failure.message)) : '');
    // The pressed button is gone, and Tab must continue with the new rows.
    (body.rows[rows]?.querySelector('a') ?? more.querySelector('button') ?? body.querySelector('tr:last-child a'))?.focus();
  } }, text);
  const draw = () => {
    body.replaceChildren(...sorted(found, sort).slice(0, shown).map(row));
    more.replaceChildren(...[
      found.length > shown && button(`Show ${PAGE} more`, async () => { shown += PAGE; }),
      !ended && button(scans ? `Read ${count(SCAN)} more` : `Show ${PAGE} more`, readMore)].filter(Boolean));
    notes.replaceChildren(...[
      scans && !ended && h('div', { class: 'warn' }, `This covers only the ${from ? 'next' : 'first'} ${count(read)} entries by name${childCount > read ? `, of ${count(childCount)}` : ''}.`,
        command(`cadastre fs ls -l ${quoted(path)}`)),
      filter && h('p', { class: 'soft' }, `${plural(found.length, 'name matches', 'names match')}.`),
      !filter && found.length === 0 && h('p', { class: 'soft' }, from ? 'No entries at or after that name.' : 'This directory is empty.')].filter(Boolean));
  };
  await readMore(Math.max(step, history.state?.read ?? 0));
  draw();
  return h('section', { id: 'entries', class: 'card' }, notes,
    h('table', {}, h('thead', {}, h('tr', {}, heading(path, choice, 'name', 'Name'), heading(path, choice, 'size', 'Size'), heading(path, choice, 'modified', 'Modified'),
      h('th', { class: 'wide' }, 'Owner'), h('th', { class: 'wide' }, 'Mode'))), body), more);
}
