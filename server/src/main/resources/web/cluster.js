// The views that show the cluster itself: its masters and its tasks. Each keeps itself up to date.

import { get } from './api.js';
import { cares } from './cares.js';
import { chart } from './charts.js';
import { ago, command, count, h, micros, plural, short, show, size, span, taskName, visible } from './elements.js';

const LEADER_MILLIS = 2000;
const WARNINGS_MILLIS = 500;

/**
 * Name in the answer, title, format, whether only the leader does it.
 * @type {[string, string, (value: number) => string, boolean?][]}
 */
const FIGURES = [
  ['readsPerSecond', 'reads per second', short],
  ['changesPerSecond', 'writes per second', short, true],
  ['listedEntriesPerSecond', 'listed entries per second', short],
  ['readMicrosP99', 'read latency, p99', micros],
  ['changeMicrosP99', 'write latency, p99', micros, true],
  ['comparedEntriesPerSecond', 'synced entries per second', short, true],
];

/** Places on the page by name, made once. */
export function places(main, names) {
  if (main.dataset.shows !== names.join()) {
    show(main, names.join(), () => names.map((name) => h('div', { id: `part-${name}` })));
  }
  return Object.fromEntries(names.map((name) => [name, document.getElementById(`part-${name}`)]));
}

/** What needs a leader. It is left out if this caller is refused, and never holds up the news that nobody leads. */
export async function perhaps(quorum, place, fields) {
  if (!quorum.leader) {
    return undefined;
  }
  try {
    return await Promise.race([get(place, fields), new Promise((resume) => setTimeout(resume, LEADER_MILLIS))]);
  } catch (failure) {
    if (failure.status) {
      return undefined;
    }
    throw failure;
  }
}

let lastWarnings;
let warningsRequest;

/** The warnings of all masters. A frozen member delays them by seconds, so the page shows the last ones meanwhile. */
export async function warningsOfAll() {
  warningsRequest ??= get('/v1/warnings')
    .then((answer) => {
      lastWarnings = answer;
    })
    .finally(() => {
      warningsRequest = undefined;
    });
  await Promise.race([warningsRequest, new Promise((resume) => setTimeout(resume, WARNINGS_MILLIS))]);
  return lastWarnings;
}

/** The API calls an unreachable member "away". */
function stateText(member) {
  return member.state === 'away' ? 'unreachable' : member.state;
}

export function headline(quorum) {
  const behind = quorum.members.filter((member) => member.state !== 'serving');
  const size = quorum.members.length;
  if (!quorum.leader) {
    return ['bad', 'No leader'];
  }
  if (behind.length === 0) {
    return ['good', size === 1 ? `${quorum.leader} is the leader and the only master` : `${quorum.leader} is the leader; all ${size} masters are healthy`];
  }
  return ['warn', `${quorum.leader} is the leader; ${behind.map((member) => `${member.name} is ${stateText(member)}`).join(', ')}`];
}

function members(quorum) {
  const row = (member) => {
    const good = member.state === 'serving';
    const page = quorum.pages?.[member.name];
    return h('tr', {},
      h('td', {}, h('span', { class: `dot ${good ? 'good' : member.state === 'away' ? 'bad' : 'warn'}` }), ' ',
        page && page !== location.host ? h('a', { href: `${location.protocol}//${page}/#/cluster`, 'data-key': member.name }, visible(member.name)) : h('b', {}, visible(member.name))),
      h('td', {}, member.name === quorum.leader ? h('span', { class: 'tag strong' }, 'leader') : h('span', { class: 'tag' }, member.voter ? 'follower' : 'reader')),
      h('td', { class: good ? '' : 'warn' }, visible(stateText(member)), !good && member.behindEntries > 0 && h('span', { class: 'soft' }, `, ${plural(member.behindEntries, 'entry', 'entries')} behind`)),
      h('td', { class: 'wide number' }, member.diskFreeBytes ? `${size(member.diskFreeBytes)} free` : ''),
      h('td', { class: 'wide soft' }, visible(member.version ?? '')));
  };
  return h('section', { class: 'card' }, h('h2', {}, 'Masters'),
    h('table', {}, h('thead', {}, h('tr', {}, h('th', {}, 'Name'), h('th', {}, 'Role'), h('th', {}, 'State'), h('th', { class: 'wide number' }, 'Disk'), h('th', { class: 'wide' }, 'Version'))),
      h('tbody', {}, quorum.members.map(row))));
}

function care(list) {
  return h('section', { class: 'card' }, h('h2', {}, 'Needs attention'),
    h('ul', { class: 'cares' }, list.map((item) => h('li', { class: item.bad ? 'bad' : '' }, visible(item.text), command(item.command)))));
}

function running(load) {
  const seconds = Math.max(1, load.elapsedMillis / 1000);
  const expected = load.expectedDirectories > load.directories ? load.expectedDirectories : undefined;
  const known = typeof load.percent === 'number';
  return h('div', { class: 'load' },
    h('div', { class: 'row' }, h('a', { class: 'name', href: `#/browse?${new URLSearchParams({ path: load.path })}`, 'data-key': `load${load.path}` }, visible(load.path)),
      h('span', { class: 'soft small' }, `${taskName(load)}, `, load.state === 'RUNNING' ? `${short(load.files / seconds)} files/s` : load.state.toLowerCase())),
    h('progress', known ? { max: 100, value: load.percent, 'aria-label': `${taskName(load)} of ${load.path}` } : { 'aria-label': `${taskName(load)} of ${load.path}` }),
    h('div', { class: 'soft small' }, known && `${load.percent}%: `, `${count(load.directories)}${expected ? ` of ${count(expected)}` : ''} directories, ${count(load.files)} files`,
      load.failed > 0 && h('span', { class: 'bad' }, `, ${count(load.failed)} failed`), load.remainingMillis > 0 && `, about ${span(load.remainingMillis)} left`),
    load.retryReason && h('div', { class: 'bad small' }, 'Retrying: ', visible(load.retryReason)));
}

function activeLoads(all) {
  const open = all.loads.filter((load) => !load.endedMillis);
  return h('section', { class: 'card' }, h('h2', {}, 'Active tasks'),
    open.length ? open.map(running) : h('p', { class: 'soft' }, 'No active tasks. Only superusers see the tasks of other users.'));
}

/** What the master did that serves the page; a call that it passed on to the leader is in the leader's charts. */
function charts(quorum, recent) {
  const leads = quorum.answeredBy === quorum.leader;
  const page = quorum.pages[quorum.leader];
  return [
    h('h2', {}, leads ? `Activity of ${quorum.answeredBy} (the leader) in the last hour` : `Activity of ${quorum.answeredBy} in the last hour`),
    !leads && page && h('p', { class: 'soft small' }, 'The leader handles all writes and syncs: see the ',
      h('a', { href: `${location.protocol}//${page}/#/cluster`, 'data-key': 'leader' }, `charts of ${visible(quorum.leader)}`)),
    h('div', { class: 'charts' }, FIGURES.filter(([, , , leader]) => leads || !leader)
      .map(([name, title, format]) => chart(title, recent[name], recent.periodMillis, format)))].filter(Boolean);
}

/** Shows the problems in these responses, or hides the place. */
export function showCares(place, known) {
  const list = cares(known);
  place.hidden = list.length === 0;
  show(place, JSON.stringify(list.map((item) => item.text.replace(/\d+ s ago/, ''))), () => (list.length ? care(list) : []));
}

/** The leader, the problems, the running tasks and the request rates. */
export async function cluster(main, _fields, isShown) {
  const quorum = await get('/v1/quorum');
  const [warnings, table, all, recent] = await Promise.all([
    warningsOfAll(), perhaps(quorum, '/v1/mounts'), perhaps(quorum, '/v1/loads', { ended: 20 }), get('/v1/recent')]);
  if (!isShown()) {
    return false;
  }
  const part = places(main, ['state', 'care', 'now', 'charts']);
  const [kind, text] = headline(quorum);
  show(part.state, kind + text + quorum.term, () =>
    h('section', { class: 'card state', role: 'status' }, h('span', { class: `dot ${kind}` }),
      h('div', {}, h('h1', {}, visible(text)), h('p', { class: 'soft small' }, `Cluster ${quorum.clusterId}, term ${quorum.term}. Served by ${quorum.answeredBy}.`))));
  showCares(part.care, { quorum, warnings, mounts: table?.mounts, loads: all });
  show(part.now, JSON.stringify([quorum.members.map((member) => [member.state, member.role, member.state === 'serving' || member.behindEntries]), all?.loads]), () =>
    h('div', { class: 'pair' }, members(quorum), all && activeLoads(all)));
  show(part.charts, recent.newestMillis + quorum.leader, () => charts(quorum, recent));
  return true;
}

function ended(load) {
  const good = load.state === 'DONE' && load.failed === 0;
  return h('tr', {},
    h('td', { class: 'name' }, visible(load.path)),
    h('td', {}, taskName(load)),
    h('td', { class: good ? '' : 'warn' }, load.state.toLowerCase(), load.failed > 0 && `, ${count(load.failed)} failed`),
    h('td', { class: 'number wide' }, count(load.files)),
    h('td', { class: 'number wide' }, count(load.created + load.updated + load.replaced + load.deleted)),
    h('td', { class: 'number' }, ago(load.endedMillis)));
}

function scheduled(schedule) {
  return h('tr', {}, h('td', { class: 'name' }, visible(schedule.path)), h('td', {}, span(schedule.intervalMillis)), h('td', {}, ago(schedule.comparedMillis)),
    h('td', { class: 'wide' }, schedule.nextMillis ? ago(schedule.nextMillis) : 'now'), h('td', {}, visible(schedule.lastResult ?? '')));
}

function table(title, heads, rows) {
  return rows.length > 0 && h('section', { class: 'card' }, h('h2', {}, title),
    h('table', {}, h('thead', {}, h('tr', {}, heads.map(([name, kind]) => h('th', { class: kind }, name)))), h('tbody', {}, rows)));
}

/** Loads that run, schedules, loads that have ended. */
export async function loads(main, _fields, isShown) {
  const all = await get('/v1/loads', { ended: 50 });
  if (isShown()) {
    show(main, JSON.stringify(all) + Math.floor(Date.now() / 10000), () => [
      activeLoads(all),
      table('Scheduled syncs', [['Path'], ['Interval'], ['Last run'], ['Next run', 'wide'], ['Result']], all.schedules.map(scheduled)),
      table('Finished tasks', [['Path'], ['Task'], ['Result'], ['Files', 'number wide'], ['Changed', 'number wide'], ['Finished', 'number']],
        all.loads.filter((load) => load.endedMillis).sort((one, other) => other.endedMillis - one.endedMillis).map(ended)),
    ].filter(Boolean));
  }
  return isShown();
}
