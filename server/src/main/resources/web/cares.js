// The problems that need an operator's attention, each with a command that fixes it or shows more.

import { command, h, quoted, span, visible } from './elements.js';

const LATE_MILLIS = 60000;

/** The command for each code of a warning. Any other warning gets `cadastre report`. */
const WARNING_COMMANDS = {
  READ_ONLY: 'cadastre read-only status',
  DISK_LOW: 'cadastre quorum info',
  MASTER_UNFIT: 'cadastre health',
  STORE_UNUSABLE: 'cadastre health',
  CLOCK_OFFSET: 'cadastre health',
  EPOCH_CONFLICT: 'cadastre quorum info',
  MEMBER_UNREACHABLE: 'cadastre quorum info',
  MEMBER_ROLLED_BACK: 'cadastre quorum info',
  MEMBER_STALLED: 'cadastre quorum info',
  SNAPSHOT_TRANSFER_FAILED: 'cadastre quorum info',
  CERTIFICATE_EXPIRING: 'cadastre security check',
  CERTIFICATE_REJECTED: 'cadastre security check',
  TOKEN_EXPIRING: 'cadastre security token list',
  BACKUP_OVERDUE: 'cadastre journal backup',
  BACKUP_FAILING: 'cadastre journal backup',
  BACKUP_REPOSITORY_IN_USE: 'cadastre journal backups',
  LOG_ARCHIVE_INCOMPLETE: 'cadastre journal backups',
  STORE_EVENTS_INCOMPLETE: 'cadastre fs mounts',
  STORE_EVENTS_FAILING: 'cadastre fs mounts -l',
  MOUNT_WASTEFUL: 'cadastre fs mounts -l',
};

/** A new leader counts the time from its election. */
function silence({ lastContactMillis }) {
  return lastContactMillis >= 1000 ? `, and has been for at least ${span(lastContactMillis)}` : '';
}

function ofMembers(quorum) {
  if (!quorum.leader) {
    return [{ bad: true, text: 'The cluster has no leader. Writes fail until a majority of the masters can reach each other.', command: 'cadastre quorum info' }];
  }
  return quorum.members
    .filter((member) => member.state !== 'serving')
    .map((member) =>
      member.state === 'away'
        ? { bad: true, text: `${member.name} is unreachable${silence(member)}. Start it on its host, and it catches up automatically.`,
            command: 'cadastre master start' }
        : { text: `${member.name} is not serving: ${member.state}.`, command: 'cadastre quorum wait' });
}

function ofMount(mount) {
  const path = quoted(mount.path);
  const kind = mount.condition.split(':')[0];
  const text = mount.condition.includes(mount.path) ? mount.condition : `${mount.path}: ${mount.condition}`;
  if (kind === 'INACTIVE') {
    return { text, command: `cadastre fs update-mount --activate ${path}` };
  }
  return { text, command: `cadastre fs diff ${path}` };
}

/** A failed task is not listed: it would stay after its cause has gone. The view Loads shows it. */
function ofSchedules({ schedules }) {
  return schedules
    .filter((schedule) => (schedule.lastResult && schedule.lastResult !== 'OK') || (schedule.nextMillis && schedule.nextMillis < Date.now() - LATE_MILLIS))
    .map((schedule) => ({ text: `The scheduled sync of ${schedule.path} (every ${span(schedule.intervalMillis)}) is overdue or has failed. Last result: ${schedule.lastResult ?? 'none'}.`,
      command: `cadastre fs load-metadata -R ${quoted(schedule.path)}` }));
}

/** An unreachable member is reported as such, and not again here. */
function ofWarnings({ warnings, unknown }, quorum) {
  const isAway = (name) => quorum?.members.some((member) => member.name === name && member.state === 'away');
  return [
    ...warnings
      .filter(({ code, text }) => code !== 'MEMBER_UNREACHABLE' || !isAway(text.split(' ')[0]))
      .map(({ masters, code, text }) => ({ text: `${masters.join(', ')}: ${text}`, command: WARNING_COMMANDS[code] ?? 'cadastre report' })),
    ...Object.entries(unknown)
      .filter(([name]) => !isAway(name))
      .map(([name, reason]) => ({ text: `${name}: Cannot read this master's warnings: ${reason}`, command: 'cadastre health' })),
  ];
}

/**
 * Finds the problems in the responses of the cluster. Any response may be missing.
 * @param {{quorum?: any, warnings?: any, mounts?: any[], loads?: any}} known
 */
export function cares({ quorum, warnings, mounts, loads }) {
  return [
    ...(quorum ? ofMembers(quorum) : []),
    // The other conditions have warnings of their own.
    ...(mounts ?? []).filter((mount) => mount.condition && !/^(EVENTS|UNUSABLE)/.test(mount.condition)).map(ofMount),
    ...(loads ? ofSchedules(loads) : []),
    ...(warnings ? ofWarnings(warnings, quorum) : []),
  ];
}

/** The card of these problems, if there are any. */
export function caresCard(known) {
  const list = cares(known);
  return list.length > 0 && h('section', { class: 'card' }, h('h2', {}, 'Needs attention'),
    h('ul', { class: 'cares' }, list.map((item) => h('li', { class: item.bad ? 'bad' : '' }, visible(item.text), command(item.command)))));
}
