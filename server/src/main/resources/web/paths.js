// The controls that lead from one path to another.

import { h, link, visible } from './elements.js';

/** The heading of a view: a path with a link to each of its ancestors. */
export function crumbs(view, path) {
  const names = path.split('/').filter(Boolean);
  return h('h1', { class: 'crumbs' },
    h('a', { href: link(view, '/'), 'aria-label': 'Root' }, '/'),
    names.map((name, i) => [i > 0 && h('span', { class: 'soft' }, '/'),
      i === names.length - 1 ? h('span', { class: 'name' }, visible(name)) : h('a', { class: 'name', href: link(view, `/${names.slice(0, i + 1).join('/')}`) }, visible(name))]));
}

/**
 * Goes to another path, or narrows the entries of this one.
 * @param {any} [choice] the `filter`, `from` and `sort` of a directory's entries
 */
export function pathForm(view, path, choice) {
  const field = (label, name, value, placeholder) =>
    h('label', {}, label, h('input', { name, value, placeholder, spellcheck: 'false', autocomplete: 'off', 'data-key': `field ${name}` }));
  const go = (event) => {
    event.preventDefault();
    const typed = Object.fromEntries(new FormData(event.currentTarget));
    const narrowed = Object.entries({ ...choice, filter: String(typed.filter ?? '').trim(), from: typed.from }).filter(([, value]) => value);
    // A name may end in a space, and a text field drops the line breaks of its value.
    location.hash = typed.path === path.replace(/[\r\n]/g, '') ? link(view, path, Object.fromEntries(narrowed)) : link(view, String(typed.path).trimStart() || '/');
  };
  return h('form', { class: 'find', submit: go },
    field('Path', 'path', path),
    choice && [field('Filter', 'filter', choice.filter, 'text, or *.parquet'), field('Start at name', 'from', choice.from)],
    h('button', { 'data-key': 'go' }, 'Go'));
}
