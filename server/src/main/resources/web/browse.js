// The view of one directory or file.

import { get } from './api.js';
import { compareButtons } from './compare.js';
import { ago, command, count, h, link, quoted, size, visible } from './elements.js';
import { entries } from './entries.js';

/** A path with a link to each of its ancestors in a view. */
export function crumbs(view, path) {
  const names = path.split('/').filter(Boolean);
  return h('nav', { class: 'crumbs', 'aria-label': 'Path' },
    h('a', { href: link(view, '/') }, '/'),
    names.map((name, i) => [i > 0 && h('span', { class: 'soft' }, '/'),
      i === names.length - 1 ? h('span', { class: 'name' }, visible(name)) : h('a', { class: 'name', href: link(view, `/${names.slice(0, i + 1).join('/')}`) }, visible(name))]));
}

/** Goes to another path, or narrows the entries of this one. */
function finder(path, choice, directory) {
  const field = (label, name, value, placeholder) => h('label', {}, label, h('input', { name, value, placeholder, spellcheck: 'false', autocomplete: 'off' }));
  const go = (event) => {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    const wanted = String(form.get('path')).trim() || '/';
    const typed = { ...choice, filter: String(form.get('filter') ?? '').trim(), from: String(form.get('from') ?? '').trim() };
    location.hash = link('browse', wanted, wanted === path ? Object.fromEntries(Object.entries(typed).filter(([, value]) => value)) : {});
  };
  return h('form', { class: 'find', submit: go },
    field('Path', 'path', path),
    directory && [field('Filter', 'filter', choice.filter, 'text, or *.parquet'), field('Start at name', 'from', choice.from)],
    h('button', {}, 'Go'));
}

function synced(status) {
  if (!status.storeUri) {
    return h('p', { class: 'soft small' }, 'Not under a mount: this path exists only in Cadastre.');
  }
  const directory = status.type === 'directory';
  const due = visible(status.syncDue ?? '');
  return h('p', { class: 'soft small' }, directory ? 'Entries last synced with the store: ' : 'Last synced with the store: ',
    ago(directory ? status.childrenSyncedMillis : status.syncedMillis), due && `. A sync is ${due}.`);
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
    ...Object.fromEntries(status.xattrs.map((xattr) => [xattr.name, xattr.text ?? `base64:${xattr.base64}`])),
  };
  return h('section', { class: 'card' },
    h('dl', {}, Object.entries(rows).filter(([, value]) => value).map(([name, value]) => [h('dt', {}, visible(name)), h('dd', {}, value instanceof Node ? value : visible(value))])),
    command(`cadastre fs stat ${quoted(status.path)}`));
}

/** A directory with its entries, or a file with its attributes. */
export async function browse(main, { path = '/', ...choice }, isShown) {
  const status = await get('/v1/status', { path });
  const directory = status.type === 'directory';
  const below = directory ? await entries(status, choice) : details(status);
  if (isShown()) {
    const differences = h('div', { id: 'differences', hidden: true });
    main.replaceChildren(h('section', { class: 'card' }, crumbs('browse', path), synced(status),
      h('div', { class: 'choice small' }, directory && h('a', { href: link('sizes', path) }, 'Show sizes'), status.storeUri && compareButtons(status, differences)),
      finder(path, choice, directory)), differences, below);
  }
  return false;
}
