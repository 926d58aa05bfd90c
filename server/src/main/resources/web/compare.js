// Compares a path with its store, like `fs diff`. It changes nothing.

import { stream } from './api.js';
import { command, count, h, plural, quoted, visible } from './elements.js';

const MAX_DIFFERENCES = 500;
const KINDS = { ONLY_IN_STORE: 'only in the store', ONLY_IN_NAMESPACE: 'only in Cadastre' };

let running = new AbortController();
window.addEventListener('hashchange', () => running.abort());

function change({ name, inNamespace, inStore }) {
  const text = (value) => (name === 'modified' ? new Date(Number(value)).toJSON() : value || 'none');
  return `${name} is ${text(inNamespace)} in Cadastre, ${text(inStore)} in the store`;
}

function row(difference, top) {
  const name = difference.path === top ? top : difference.path.slice(top.length + (top === '/' ? 0 : 1));
  const type = `${difference.inNamespace} in Cadastre, ${difference.inStore} in the store`;
  const kind = KINDS[difference.difference];
  return h('tr', {}, h('td', { class: 'name' }, visible(name)), h('td', {}, h('span', { class: 'tag' }, kind ?? 'differs'), ' ',
    h('span', { class: 'soft name' }, visible(kind ? difference.inStore ?? difference.inNamespace : difference.fields.map(change).join('; ') || type))));
}

/** A directory's time changes with its entries, so it would count their differences again. */
function isDirectoryTime({ difference, inStore, fields }) {
  return difference === 'CHANGED' && inStore === 'directory' && fields.every(({ name }) => name === 'modified' || name === 'fingerprint');
}

function verdict(end, found) {
  return [h('p', { class: found === 0 && end.failed === 0 ? 'good' : '' }, `Found ${plural(found, 'difference')}`,
    end.differences > found && `, apart from the time of ${plural(end.differences - found, 'directory', 'directories')}`, '.'),
    end.failed > 0 && h('p', { class: 'bad' }, `${plural(end.failed, 'path')} could not be compared.`),
    ...end.failures.slice(0, 5).map((failure) => h('p', { class: 'bad name' }, visible(`${failure.path}: ${failure.message}`)))];
}

async function compare(path, recursive, place) {
  running.abort();
  const own = new AbortController();
  running = own;
  const options = `${recursive ? '-R ' : ''}${quoted(path)}`;
  const body = h('tbody', {});
  const state = h('div', { class: 'small', role: 'status' }, 'Comparing\u2026 ', h('button', { type: 'button', click: () => own.abort() }, 'Stop'));
  place.replaceChildren(h('section', { class: 'card' }, h('h2', {}, 'Differences from the store'), state, h('table', {}, body)));
  place.hidden = false;
  let result;
  try {
    await stream('/v1/diff', { path, recursive }, own.signal, (line) => {
      if (line.error) {
        throw new Error(line.error.message);
      } else if (line.end) {
        result = verdict(line, body.childElementCount);
      } else if (isDirectoryTime(line)) {
        return;
      } else if (body.childElementCount < MAX_DIFFERENCES) {
        body.append(row(line, path));
      } else {
        own.abort();
      }
    });
  } catch (failure) {
    result = own.signal.aborted ? undefined : [h('p', { class: 'bad name' }, visible(failure.message))];
  }
  result ??= [h('p', { class: 'warn' }, `The comparison has stopped after ${count(body.childElementCount)} differences. For all of them, run:`), command(`cadastre fs diff ${options}`)];
  const remedy = body.childElementCount > 0 ? [h('p', { class: 'soft' }, 'To apply the differences, run:'), command(`cadastre fs load-metadata ${options}`)] : [];
  state.replaceChildren(...[...result, ...remedy].filter(Boolean));
}

/** The buttons that show the differences of an entry on a mount in a place. Only a superuser may compare a subtree. */
export function compareButtons({ path, type }, { superuser }, place) {
  return [h('button', { type: 'button', click: () => compare(path, false, place) }, 'Compare with the store'),
    type === 'directory' && superuser && h('button', { type: 'button', click: () => compare(path, true, place) }, 'Compare the subtree')];
}
