// The view of the running tasks, the schedules and the finished tasks.

import { get } from './api.js';
import { ago, count, h, link, short, span, table, visible } from './elements.js';

function taskName({ operation, taskId }) {
  return `${{ restore: 'Restore', change_tree: 'Permission change' }[operation] ?? 'Load'}${taskId ? ` ${taskId}` : ''}`;
}

function title(load) {
  return `${taskName(load)}${load.user ? ` by ${visible(load.user)}` : ''}`;
}

function running(load) {
  const seconds = Math.max(1, load.elapsedMillis / 1000);
  const expected = load.expectedDirectories > load.directories ? load.expectedDirectories : undefined;
  const known = typeof load.percent === 'number';
  return h('div', { class: 'load' },
    h('div', { class: 'row' }, h('a', { class: 'name', href: link('browse', load.path), 'data-key': `load${load.path}` }, visible(load.path)),
      h('span', { class: 'soft small' }, `${title(load)}, `, load.state === 'RUNNING' ? `${short(load.files / seconds)} files/s` : load.state.toLowerCase())),
    h('progress', known ? { max: 100, value: load.percent, 'aria-label': `${taskName(load)} of ${load.path}` } : { 'aria-label': `${taskName(load)} of ${load.path}` }),
    h('div', { class: 'soft small' }, known && `${load.percent}%: `, `${count(load.directories)}${expected ? ` of ${count(expected)}` : ''} directories, ${count(load.files)} files`,
      load.failed > 0 && h('span', { class: 'bad' }, `, ${count(load.failed)} failed`), load.remainingMillis > 0 && `, about ${span(load.remainingMillis)} left`),
    load.retryReason && h('div', { class: 'bad small' }, 'Retrying: ', visible(load.retryReason)));
}

export function activeTasks({ loads }) {
  const open = loads.filter((load) => !load.endedMillis);
  return h('section', { class: 'card' }, h('h2', {}, 'Active tasks'),
    open.length ? open.map(running) : h('p', { class: 'soft' }, 'No active tasks that you may see.'));
}

function ended(load) {
  const good = load.state === 'DONE' && load.failed === 0;
  const reason = load.error?.message ?? load.condition ?? (load.cancelledBy && `by ${load.cancelledBy}`);
  return h('tr', {},
    h('td', { class: 'name' }, visible(load.path), h('div', { class: 'soft small' }, title(load))),
    h('td', { class: good ? '' : 'warn' }, load.state.toLowerCase(), load.failed > 0 && `, ${count(load.failed)} failed`,
      reason && h('div', { class: 'name small' }, visible(reason)),
      !good && h('div', { class: 'soft' }, h('code', {}, `cadastre fs sync-status ${load.taskId}`))),
    h('td', { class: 'number wide' }, count(load.files)),
    h('td', { class: 'number wide' }, count(load.created + load.updated + load.replaced + load.deleted)),
    h('td', { class: 'number' }, ago(load.endedMillis)));
}

function scheduled(schedule) {
  return h('tr', {}, h('td', { class: 'name' }, visible(schedule.path)), h('td', {}, span(schedule.intervalMillis)), h('td', {}, ago(schedule.comparedMillis)),
    h('td', { class: 'wide' }, schedule.nextMillis ? ago(schedule.nextMillis) : 'now'), h('td', { class: 'name' }, visible(schedule.lastResult ?? '')));
}

function card(heading, heads, rows) {
  return rows.length > 0 && h('section', { class: 'card' }, h('h2', {}, heading), table(heads, rows));
}

export async function loads() {
  const [all, me] = await Promise.all([get('/v1/loads', { ended: 50 }), get('/v1/whoami')]);
  return [
    h('section', { class: 'card' }, h('h1', {}, 'Loads'),
      !me.superuser && h('p', {}, `You see only the tasks of the user '${visible(me.user)}'. Sign in as the user who started a task, or as a superuser to see all tasks and schedules.`)),
    activeTasks(all),
    card('Scheduled syncs', [['Path'], ['Interval'], ['Last run'], ['Next run', 'wide'], ['Result']], all.schedules.map(scheduled)),
    card('Finished tasks', [['Task'], ['Result'], ['Files', 'number wide'], ['Changed', 'number wide'], ['Finished', 'number']],
      all.loads.filter((load) => load.endedMillis).sort((one, other) => other.endedMillis - one.endedMillis).map(ended))];
}
