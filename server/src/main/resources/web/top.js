// Who causes load, on all masters, and the running work, which can be cancelled here.

import { get, post } from './api.js';
import { command, count, h, link, micros, short, span, table, visible } from './elements.js';

const ROWS = 10;
const MAX_ROWS = 100;
const ORDERS = [['rate', 'Calls per second'], ['time', 'Total time'], ['latency', 'Mean latency']];
const DEPTHS = [['1', '1'], ['2', '2'], ['3', '3'], ['4', '4'], ['5', '5'], ['0', 'Whole path']];
const EFFECTS = {
  list: 'Its client gets an error.',
  diff: 'Its client gets an error.',
  rename: 'A rename that is still copying is undone.',
  delete: 'What it has deleted stays deleted.',
};

const dialog = /** @type {HTMLDialogElement} */ (document.getElementById('cancel-work'));

/** The row that the dialog asks about. The table may change while the dialog is open. */
let chosen;

window.addEventListener('hashchange', () => dialog.close());

function askToCancel(work) {
  chosen = work;
  dialog.querySelector('p').textContent = `${work.operation} of ${visible(work.path)}, started by ${visible(work.user)}. `
    + (EFFECTS[work.operation] ?? 'Its changes so far are kept.');
  dialog.querySelector('[role=alert]').textContent = '';
  dialog.querySelector('.primary').removeAttribute('hidden');
  dialog.showModal();
}

async function cancelChosen() {
  const outcome = dialog.querySelector('[role=alert]');
  try {
    const { notice } = await post('/v1/cancel', { id: chosen.id });
    if (notice) {
      outcome.textContent = notice;
      dialog.querySelector('.primary').setAttribute('hidden', '');
    } else {
      dialog.close();
    }
  } catch (failure) {
    outcome.textContent = visible(failure.message);
  }
}

dialog.querySelector('.primary').addEventListener('click', cancelChosen);

function place(query, change) {
  return `#/top?${new URLSearchParams({ ...query, ...change })}`;
}

function choice(title, query, field, options) {
  return h('p', { class: 'choice small' }, h('span', { class: 'soft' }, title), options.map(([value, label]) =>
    h('a', { href: place(query, { [field]: value }), class: value === query[field] ? 'tag strong' : 'tag', 'aria-current': value === query[field] && 'true', 'data-key': field + value }, label)));
}

function summary(report, query) {
  const seconds = Math.floor(Math.max(...report.masters.map((master) => master.windowMillis)) / 1000);
  const shares = report.masters.filter((master) => master.windowMillis > 0).map((master) => `${visible(master.name)}: ${short(master.callsPerSecond)}/s`);
  const problems = report.masters.filter((master) => master.problem);
  return h('section', { class: 'card' }, h('h1', {}, `${short(report.total.callsPerSecond)} calls per second`),
    h('p', { class: 'soft small' }, `In the last ${seconds} s${report.masters.some((master) => master.sampled) ? ', estimated from a sample' : ''}. ${shares.join(', ')}`),
    problems.map((master) => h('p', { class: 'warn small' }, visible(`${master.name} ${master.problem}`))),
    choice('Sort by', query, 'sort', ORDERS));
}

function pathLink(path) {
  return h('a', { class: 'name', href: link('browse', path), 'data-key': `path${path}` }, visible(path));
}

function lastCall(row) {
  return h('td', { class: 'name soft wide', title: `From ${row.lastAddress}` }, visible(`${row.lastOperation} ${row.lastPath ?? ''}`));
}

function rate(value, kind) {
  return h('td', { class: `number wide ${value > 0 ? kind : 'soft'}` }, short(value));
}

/** @param {(row: any) => Node[]} cells the name of a row, and optionally one more cell */
function ranking(id, title, heads, rows, cells, extra) {
  const figures = ['Errors/s', 'Busy/s', 'Mean', 'Max', 'Time/s'];
  return h('section', { class: 'card top', id }, h('div', { class: 'row' }, h('h2', {}, title), extra),
    rows.length === 0 ? h('p', { class: 'soft' }, 'No calls.') : h('table', {},
      h('thead', {}, h('tr', {}, heads.map((head, i) => h('th', { scope: 'col', class: i > 0 && 'wide' }, head)), h('th', { scope: 'col', class: 'number' }, 'Calls/s'),
        figures.map((head) => h('th', { scope: 'col', class: head === 'Mean' ? 'number' : 'number wide' }, head)))),
      h('tbody', {}, rows.map((row) => h('tr', {}, cells(row), h('td', { class: 'number' }, short(row.callsPerSecond)),
        rate(row.errorsPerSecond, 'warn'), rate(row.refusedPerSecond, 'bad'), h('td', { class: 'number' }, micros(row.meanMicros)),
        h('td', { class: 'number wide' }, micros(row.maxMicros)), h('td', { class: 'number wide' }, micros(1e6 * row.secondsPerSecond)))))));
}

function workRow(work) {
  return h('tr', {},
    h('td', {}, work.operation, work.state !== 'RUNNING' && [' ', h('span', { class: 'tag' }, work.state.toLowerCase())]),
    h('td', {}, pathLink(work.path), work.destination && [' to ', h('span', { class: 'name' }, visible(work.destination))]),
    h('td', { class: 'name' }, work.user ? visible(work.user) : h('span', { class: 'soft' }, 'schedule')),
    h('td', { class: 'wide soft' }, work.address ?? ''),
    h('td', { class: 'wide' }, visible(work.master)),
    h('td', { class: 'number wide' }, count(work.entries)),
    h('td', { class: 'number' }, span(work.elapsedMillis)),
    h('td', { class: 'number' }, work.id && work.state !== 'CANCELLING'
      && h('button', { type: 'button', click: () => askToCancel(work), 'data-key': work.id, 'aria-label': `Cancel the ${work.operation} of ${visible(work.path)}` }, 'Cancel')));
}

function running(report) {
  const heads = [['Operation'], ['Path'], ['User'], ['Client', 'wide'], ['Master', 'wide'], ['Entries', 'number wide'], ['Elapsed', 'number'], ['Action', 'number']];
  const more = report.runningTotal > report.running.length ? ` (the oldest ${report.running.length} of ${count(report.runningTotal)})` : '';
  return h('section', { class: 'card', id: 'running' }, h('h2', {}, `Running${more}`),
    report.running.length === 0 ? h('p', { class: 'soft' }, 'No listing, diff, load or large change is running.')
      : table(heads, report.running.map(workRow)));
}

/** The heaviest users, clients, operations and paths. */
export async function top({ sort = 'rate', depth = '3', limit = String(ROWS) }) {
  const query = { sort, depth, limit };
  const report = await get('/v1/top', query);
  const name = (text) => h('td', { class: 'name' }, text);
  const full = [report.users, report.clients, report.paths, report.running].some((rows) => rows.length === Number(limit));
  return [
    summary(report, query),
    running(report),
    ranking('users', 'Users', ['User', 'Last call'], report.users, (row) => [name(visible(row.user)), lastCall(row)]),
    ranking('clients', 'Clients', ['Host and user', 'Last call'], report.clients, (row) => [name(`${row.host} ${visible(row.user)}`), lastCall(row)]),
    ranking('operations', 'Operations', ['Operation'], report.operations, (row) => [name(row.operation)]),
    ranking('paths', 'Paths', ['Path'], report.paths, (row) => [name(pathLink(row.path))], choice('Depth', query, 'depth', DEPTHS)),
    h('div', { class: 'row' }, command('cadastre top'),
      full && Number(limit) < MAX_ROWS && h('a', { href: place(query, { limit: MAX_ROWS }), 'data-key': 'more' }, `Show up to ${MAX_ROWS} rows`)),
  ];
}
