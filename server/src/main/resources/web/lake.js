// The first view: the mounts with their freshness and their balance of requests, and the gateways.

import { poll } from './api.js';
import { caresCard } from './cares.js';
import { balanceChart } from './charts.js';
import { headline, pollLeader } from './cluster.js';
import { ago, command, count, h, link, plural, quoted, size, span, table, visible } from './elements.js';

const MAX_CARDS = 20;
const REFRESH_MILLIS = 3000;

/** A gateway announces itself every 5 seconds. */
const SILENT_MILLIS = 20000;

const EVENT_STATES = { failing: 'The source is failing.', unproven: 'No event has arrived yet.' };
const CAUSES = { read: 'reads', open: 'opens in Python', change: 'changes', event: 'events', schedule: 'schedules', audit: 'audits', command: 'commands', probe: 'probes' };

function net(balance) {
  return balance.saved - balance.cost;
}

function comparison(requests) {
  return requests === 0 ? 'No more requests' : `${plural(Math.abs(requests), 'request')} ${requests < 0 ? 'more' : 'fewer'}`;
}

/** The leader has nearly all costs, so without the counts of one master, the rest could show a loss as a gain. */
function reportedMounts(known) {
  const uncounted = (mount) => ({ ...mount, state: mount.state && { ...mount.state, balance: undefined, comparisons: undefined } });
  return known?.missingMasters?.length > 0 ? known.mounts.map(uncounted) : known?.mounts ?? [];
}

function summary(quorum, { value: known, failure }) {
  const [kind, text] = headline(quorum);
  const balances = reportedMounts(known).map((mount) => mount.state?.balance).filter(Boolean);
  const total = balances.reduce((sum, balance) => sum + net(balance), 0);
  let title = quorum.leader ? 'Reading the mounts\u2026' : 'No leader';
  if (failure) {
    title = 'The mounts are unknown';
  } else if (known) {
    title = known.mounts.length === 0 ? 'No store is mounted' : plural(known.mounts.length, 'mount');
    title += balances.some((balance) => balance.saved + balance.cost > 0) ? `: ${comparison(total).toLowerCase()} than with the bare ${balances.length === 1 ? 'store' : 'stores'}` : '';
  }
  return h('section', { class: 'card', role: 'status' }, h('h1', {}, title),
    h('p', { class: 'small' }, h('span', { class: `dot ${kind}` }), ' ', h('a', { href: '#/cluster', 'data-key': 'cluster' }, visible(text))),
    failure && h('p', { class: 'bad small' }, `Cannot read the mounts: ${visible(failure.message)}`),
    known?.missingMasters?.length > 0 && h('p', { class: 'warn small' }, `The balances are unknown without the counts of ${visible(known.missingMasters.join(', '))}.`),
    known?.mounts.length === 0 && command('cadastre fs mount --check /lake s3://BUCKET/'));
}

function intervalCommand(path, interval) {
  return `cadastre fs update-mount --sync-interval ${interval} ${quoted(path)}`;
}

function facts({ path, events, options, state }) {
  const { balance, comparisons } = state;
  const sent = Object.entries(balance?.sent ?? {}).sort(([, one], [, other]) => other - one);
  return {
    Sync: [state.exact ? 'exact: ' : 'cached: ', state.sources.length > 0 ? visible(state.sources.join(', '))
      : [h('span', { class: 'warn' }, 'outside changes need a manual sync'), command(intervalCommand(path, '0'))]],
    Changes: comparisons && `${count(comparisons.changed)} of ${plural(comparisons.total, 'comparison')} found an ${events ? 'unreported ' : ''}outside change`
      + ` in the last ${span(Date.now() - comparisons.sinceMillis)}`,
    'A cache': state.exact && comparisons?.avoidableRequests > 0
      && [`would have saved up to ${plural(comparisons.avoidableRequests, 'request')} for listings and lookups`, command(intervalCommand(path, '1m'))],
    'Last full sync': ago(state.syncedMillis, state.loaded ? 'unknown' : 'never'),
    Events: events && [`${count(events.changes)} received, ${count(events.missed)} missed`,
      state.lagMillis !== undefined && events.state !== 'failing' && h('span', { class: state.lagMillis > 60000 && 'warn' }, `; lag ${span(state.lagMillis)}`),
      EVENT_STATES[events.state] && h('div', { class: 'warn' }, EVENT_STATES[events.state]),
      h('div', { class: 'soft' }, visible(events.source), ', read ', ago(events.readMillis),
        events.deliveredMillis ? [', last event ', ago(events.deliveredMillis)] : '')],
    Size: state.files !== undefined && (state.loaded ? `${plural(state.files, 'file')}, ${size(state.bytes)} at the last sync`
      : `unknown; ${plural(state.files, 'file')} and ${size(state.bytes)} are loaded so far`),
    Served: balance && `${plural(balance.listings, 'listing')}, ${plural(balance.lookups, 'lookup')}`,
    Saved: balance && `${plural(balance.saved, 'request')} (estimated)`,
    Sent: balance && (sent.map(([cause, number]) => `${count(number)} for ${CAUSES[cause] ?? visible(cause)}`).join(', ') || 'no requests'),
    Options: Object.entries(options).map(([name, value]) => visible(`${name}=${value}`)).join(', '),
  };
}

function card(mount) {
  const balance = mount.state?.balance;
  return h('section', { class: 'card mount' },
    h('div', { class: 'row' }, h('h2', {}, h('a', { class: 'name', href: link('browse', mount.path), 'data-key': mount.path }, visible(mount.path)), ' ',
      h('span', { class: 'soft small name' }, visible(mount.storeUri))),
    h('span', {}, mount.condition && [h('span', { class: 'tag bad' }, visible(mount.condition.split(':')[0].toLowerCase())), ' '],
      h('span', { class: mount.writable ? 'tag strong' : 'tag' }, mount.writable ? 'writable' : 'read-only'))),
    h('div', { class: 'halves' },
      h('dl', { class: 'small' }, Object.entries(mount.state ? facts(mount) : {}).filter(([, value]) => value).map(([name, value]) => [h('dt', {}, name), h('dd', {}, value)])),
      balance && h('div', {},
        h('p', { class: 'total' }, h('b', { class: net(balance) < 0 && !mount.state.exact && 'warn' }, comparison(net(balance))),
          h('span', { class: 'soft small' }, ` than with the bare store, in the last ${span(Date.now() - balance.sinceMillis)}`)),
        balanceChart(balance))));
}

/** Mounts with a problem come first. */
function cards(mounts, all) {
  const troubled = (mount) => Number(Boolean(mount.condition || mount.state?.balance?.warning));
  const ordered = [...mounts].sort((one, other) => troubled(other) - troubled(one));
  const shown = all ? ordered : ordered.slice(0, MAX_CARDS);
  return [...shown.map(card), shown.length < mounts.length && h('p', {}, h('a', { href: '#/?all=1' }, `Show all ${count(mounts.length)} mounts`))];
}

function gateways(list) {
  const row = (gateway) => {
    const silent = Date.now() - gateway.seenMillis > SILENT_MILLIS;
    return h('tr', {},
      h('td', { class: 'name' }, h('span', { class: `dot ${silent ? 'bad' : 'good'}` }), ' ', visible(gateway.url), silent && h('span', { class: 'bad' }, ', last seen ', ago(gateway.seenMillis))),
      [gateway.store, gateway.user, gateway.version].map((text) => h('td', { class: 'wide name' }, visible(text))),
      [gateway.requests, gateway.pagesServed, gateway.pagesForwarded].map((number, i) => h('td', { class: i === 0 ? 'number wide' : 'number' }, count(number))));
  };
  const heads = [['Address'], ['Store', 'wide'], ['User', 'wide'], ['Version', 'wide'], ['Requests', 'number wide'], ['Pages served', 'number'], ['Forwarded', 'number']];
  return h('section', { class: 'card', id: 'gateways' }, h('h2', {}, 'S3 gateways'), table(heads, list.map(row)));
}

export async function lake({ all }, pendingQuorum) {
  const quorum = await pendingQuorum;
  const [warnings, mounts, loads] = await Promise.all([
    poll('/v1/warnings'), pollLeader(quorum, '/v1/mounts', { state: true }, REFRESH_MILLIS), pollLeader(quorum, '/v1/loads', { ended: 1 })]);
  const known = mounts.value;
  return [
    summary(quorum, mounts),
    caresCard({ quorum, warnings: warnings.value, mounts: known?.mounts, loads: loads.value }),
    cards(reportedMounts(known), all),
    known?.gateways.length > 0 && gateways(known.gateways)];
}
