// The change feeds, and the recent changes of one of them.

import { KNOWN, Refused, get } from './api.js';
import { ago, command, count, h, quoted, size, span, table, visible } from './elements.js';

const RECENT = 50;

function sources(mount) {
  return h('div', { class: mount.sources.length === 0 && 'warn' }, `${visible(mount.path)}: ${mount.sources.join(', ') || 'manual syncs only'}`);
}

function feedRow(feed) {
  return h('tr', {},
    h('td', {}, h('a', { class: 'name', href: `#/feeds?${new URLSearchParams({ path: feed.path })}`, 'data-key': feed.path }, visible(feed.path))),
    h('td', {}, count(feed.changes)),
    h('td', {}, ago(feed.lastChangeMillis)),
    h('td', { class: 'wide' }, `${span(feed.maxAgeMillis)}; ${size(feed.bytes)} of ${size(feed.maxBytes)}`),
    h('td', { class: 'name wide' }, feed.mounts.map(sources)));
}

function changeRow(change) {
  return h('tr', {},
    h('td', {}, ago(change.timeMillis)),
    h('td', {}, h('span', { class: 'tag' }, change.change)),
    h('td', { class: 'name' }, visible(change.oldPath ? `${change.oldPath} \u2192 ${change.path}` : change.path)),
    h('td', { class: 'wide' }, change.type === 'file' ? size(change.size) : change.type));
}

/** A feed that the user may not read must not hide the list of feeds. */
async function recent(path) {
  let content;
  try {
    // On an exact mount, each poll would otherwise list the whole subtree in the store.
    const { changes } = await get('/v1/changes', { path, recent: RECENT, limit: RECENT, allowStale: true, ...KNOWN });
    const rows = changes.filter((change) => change.change !== 'existing').reverse().map(changeRow);
    content = rows.length === 0 ? h('p', { class: 'soft' }, 'No changes are recorded.') : table([['Time'], ['Change'], ['Path'], ['Size', 'wide']], rows);
  } catch (failure) {
    if (!(failure instanceof Refused)) {
      throw failure;
    }
    content = h('p', { class: 'warn' }, visible(failure.message));
  }
  return h('section', { class: 'card', id: 'changes' }, h('h2', { class: 'name' }, `Recent changes in ${visible(path)}`), content,
    h('p', { class: 'soft small' }, 'This page starts no sync, so it shows an outside change only after a sync or an event has found it. This command also syncs what is due:'),
    command(`cadastre fs watch ${quoted(path)}`));
}

export async function feeds({ path }) {
  const all = (await get('/v1/feeds')).feeds;
  return [
    h('section', { class: 'card' }, h('h1', {}, 'Feeds'), all.length === 0
      ? [h('p', { class: 'soft' }, 'A feed records the changes below a directory. To create one:'), command('cadastre fs feed create PATH')]
      : table([['Directory'], ['Changes'], ['Last change'], ['Retention', 'wide'], ['Outside changes', 'wide']], all.map(feedRow))),
    all.length > 0 && await recent(path ?? all[0].path)];
}
