// The view of one directory or file.

import { KNOWN, get } from './api.js';
import { compareButtons } from './compare.js';
import { ago, command, count, h, link, quoted, show, size, visible } from './elements.js';
import { entries } from './entries.js';
import { crumbs, pathForm } from './paths.js';

const MARK_RETRIES = 6;
const MARK_PAUSE_MILLIS = 500;

function freshness(status) {
  if (!status.storeUri) {
    return 'Not under a mount: this path exists only in Cadastre.';
  }
  if (status.exact) {
    return ['Exact: compared with the store ', ago(Date.now()), '.'];
  }
  return ['Cached: compared with the store ', ago(status.type === 'directory' ? status.childrenSyncedMillis : status.syncedMillis, 'at an unknown time'), '.',
    status.syncDue && ` A sync is ${visible(status.syncDue)}.`];
}

function looksUnsynced(status) {
  return !status.childrenSyncedMillis || status.syncDue?.startsWith('due');
}

/** The listing may have synced a cached directory. A follower learns the time of that sync up to a few seconds later. */
async function listedFreshness(path) {
  const line = h('p', { class: 'soft small' });
  const update = async (retries) => {
    const status = await get('/v1/status', { path, ...KNOWN });
    const early = retries > 0 && looksUnsynced(status);
    show(line, [early ? 'Cached: reading the time of the last comparison\u2026' : freshness(status)]);
    if (early) {
      setTimeout(() => update(retries - 1).catch(() => show(line, ['Cached: compared with the store at an unknown time.'])), MARK_PAUSE_MILLIS);
    }
  };
  await update(MARK_RETRIES);
  return line;
}

function pairs(rows) {
  return h('dl', {}, rows.map(([name, value]) => [h('dt', { class: 'name' }, visible(name)), h('dd', {}, value instanceof Node ? value : visible(value))]));
}

function details(status) {
  const rows = {
    Size: `${size(status.size)} (${count(status.size)} bytes)`,
    Owner: `${status.owner}, group ${status.group}`,
    Mode: status.mode,
    ACL: status.acl?.join(', ') ?? (status.aclUnreadable && `unreadable: ${status.aclUnreadable}`),
    Modified: ago(status.modifiedMillis, 'unknown'),
    Created: ago(status.createdMillis),
    State: status.incomplete ? 'incomplete (the writer has not finished)' : 'complete',
    'Link target': status.linkTarget,
    'Store URI': status.storeUri,
    Fingerprint: status.fingerprint,
    'Inode id, change index': `${status.id}, ${status.changeIndex}`,
  };
  return h('section', { class: 'card' }, pairs(Object.entries(rows).filter(([, value]) => value)),
    status.xattrs.length > 0 && [h('h2', {}, 'Extended attributes'), pairs(status.xattrs.map((xattr) => [xattr.name, xattr.text ?? `base64:${xattr.base64}`]))],
    command(`cadastre fs stat ${quoted(status.path)}`));
}

/** A directory with its entries, or a file with its attributes. */
export async function browse({ path = '/', ...choice }) {
  // With confirmAbsence, the response says whether the path is exact.
  const [status, me] = await Promise.all([get('/v1/status', { path, confirmAbsence: true }), get('/v1/whoami')]);
  const directory = status.type === 'directory';
  const below = directory ? await entries(status, choice) : details(status);
  const age = directory && status.storeUri && !status.exact ? await listedFreshness(path) : h('p', { class: 'soft small' }, freshness(status));
  const differences = h('div', { id: 'differences', hidden: true });
  return [h('section', { class: 'card' }, crumbs('browse', path), age,
    h('div', { class: 'choice small' }, directory && h('a', { href: link('sizes', path) }, 'Show sizes'), status.storeUri && compareButtons(status, me, differences)),
    pathForm('browse', path, directory && choice)), differences, below];
}
