// The view of the cluster itself: its masters, its problems and its request rates.

import { get, poll } from './api.js';
import { caresCard } from './cares.js';
import { chart } from './charts.js';
import { h, micros, plural, short, size, table, visible } from './elements.js';
import { activeTasks } from './loads.js';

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

/** Without a leader, the request would only wait. */
export async function pollLeader(quorum, place, fields, pauseMillis) {
  return quorum.leader ? poll(place, fields, pauseMillis) : {};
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
  if (behind.some((member) => member.name === quorum.leader)) {
    return ['warn', `${quorum.leader} was elected leader, but is not serving`];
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
    table([['Name'], ['Role'], ['State'], ['Disk', 'wide number'], ['Version', 'wide']], quorum.members.map(row)));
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
      .map(([name, title, format]) => chart(title, recent[name], recent, format)))];
}

/** The leader, the problems, the running tasks and the request rates. */
export async function cluster(_fields, pendingQuorum) {
  const quorum = await pendingQuorum;
  const [warnings, mounts, loads, recent] = await Promise.all([
    poll('/v1/warnings'), pollLeader(quorum, '/v1/mounts'), pollLeader(quorum, '/v1/loads', { ended: 1 }), get('/v1/recent')]);
  const [kind, text] = headline(quorum);
  return [
    h('section', { class: 'card state', role: 'status' }, h('span', { class: `dot ${kind}` }),
      h('div', {}, h('h1', {}, visible(text)), h('p', { class: 'soft small' }, `Cluster ${quorum.clusterId}, term ${quorum.term}. Served by ${quorum.answeredBy}.`))),
    caresCard({ quorum, warnings: warnings.value, mounts: mounts.value?.mounts, loads: loads.value }),
    h('div', { class: 'pair' }, members(quorum), loads.value && activeTasks(loads.value)),
    h('div', { id: 'charts' }, charts(quorum, recent))];
}
