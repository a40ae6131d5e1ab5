import { clockText } from '../../base/clockText.ts';
import { formatAge, plural } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { FailedBackup } from '../../contract/model/failedBackup.ts';
import type { FailedReplication } from '../../contract/model/failedReplication.ts';
import { nameText } from '../text/labels.ts';
import { verbButton } from '../text/verbButton.ts';
import { type Alarm, type AlarmGuest, clusterAlarm } from './alarm.ts';
import type { ClusterScene } from './clusterScene.ts';
import { namesOf } from './guestNames.ts';

/** A certificate that runs out sooner is to be renewed now. */
const renewBeforeMs = 14 * 24 * 3_600_000;

/** Backups that did not end well. Those with warnings are listed and lead nothing, because data was saved. */
export function backupAlarms(scene: ClusterScene): Alarm[] {
  const { source, entry } = scene;
  return (entry.record.failedBackups ?? []).map((backup) => {
    const { node, vmid, endMs, status, hasFailed, upid } = backup;
    const guests = unsavedGuests(scene, backup);
    const [guest] = guests;
    const what = vmid === null ? `backup on ${nameText(node)}` : `backup of ${guest?.label ?? vmid}`;
    return clusterAlarm(entry, {
      kind: hasFailed ? 'backupFailed' : 'backupWarned',
      id: `${hasFailed ? 'backupFailed' : 'backupWarned'} ${entry.id} ${upid}`,
      tone: 'warn',
      icon: 'archive',
      about: source.nodeId(entry.id, node),
      subject: what,
      what: hasFailed ? 'failed' : 'ended with warnings',
      cost: backupCost(backup, guests.length),
      meaning: `It ended at ${clockText(source.toConsoleTime(entry.connection.id, endMs))} with "${plainText(backup.guests?.[0]?.reason ?? status ?? '', 120)}". ${whatIsUnsaved(backup, guests.length)}`,
      nextStep: 'Read the log of the task, then repeat the backup.',
      guests: hasFailed ? guests : [],
      actions: [
        { label: 'Open Task Log', action: { kind: 'taskLog', id: entry.id, upid } },
        { label: 'Timeline', action: { kind: 'timeline', id: entry.id } },
        ...((vmid === null && backup.guests === null) || guest === undefined
          ? []
          : [
              verbButton(
                'backup',
                guests.slice(0, 100).map(({ id }) => id),
              ),
            ]),
      ],
    });
  });
}

/** A job that ended with warnings has saved all of them. */
function unsavedGuests(scene: ClusterScene, { node, vmid, hasFailed, guests }: FailedBackup): AlarmGuest[] {
  if (vmid === null && !hasFailed) return [];
  return (guests ?? [{ vmid }]).flatMap((failed) => guestsOf(scene, { vmid: failed.vmid, node }));
}

function backupCost({ vmid, guests, mayBeFewer }: FailedBackup, count: number): string | null {
  if (vmid !== null || count === 0) return null;
  return `${guests === null || mayBeFewer ? 'up to ' : ''}${plural(count, 'guest')} not backed up`;
}

function whatIsUnsaved({ vmid, hasFailed, guests, mayBeFewer }: FailedBackup, count: number): string {
  if (!hasFailed) return 'Some data may be missing from it.';
  if (vmid === null && guests === null) return 'Any guest of that node may be without a new backup.';
  if (count === 0) return 'It was for a guest that is not listed.';
  if (mayBeFewer) return `${plural(count, 'guest')} may be without a new backup.`;
  return `${plural(count, 'guest has', 'guests have')} no new backup.`;
}

/** Replications that fail, one alarm for each node that lacks the copies. To a node that is lost nothing can be copied. */
export function replicationAlarms({ source, entry, nowMs }: ClusterScene): Alarm[] {
  const byTarget = new Map<string, FailedReplication[]>();
  for (const job of entry.record.failedReplications ?? [])
    if (!source.isLost(entry.id, job.target))
      byTarget.set(job.target, [...(byTarget.get(job.target) ?? []), job]);
  return [...byTarget].map(([target, jobs]) => {
    const guests = jobs.flatMap(({ vmid }) => guestsOf({ source, entry }, { vmid, node: target }));
    const oldest = jobs.reduce(
      (old, { lastSyncMs }) => Math.min(old, lastSyncMs ?? 0),
      Number.POSITIVE_INFINITY,
    );
    const ageMs = nowMs - source.toConsoleTime(entry.connection.id, oldest);
    const copies =
      oldest === 0 ? 'At least one was never copied.' : `The oldest copy is ${formatAge(ageMs)} old.`;
    return clusterAlarm(entry, {
      kind: 'replicationFailed',
      id: `replicationFailed ${entry.id} ${target}`,
      tone: 'warn',
      icon: 'sync-ignored',
      about: source.nodeId(entry.id, target),
      subject: `replication to ${nameText(target)}`,
      what: 'failed',
      cost: `${plural(jobs.length, 'guest')} without a new copy`,
      meaning: `${copies} What was written since is lost when the node of a guest fails. Proxmox said: "${nameText(jobs[0]?.error ?? 'nothing')}".`,
      nextStep: 'Fix the cause; Proxmox tries again by itself.',
      guests,
    });
  });
}

/** The guest that was to be saved, or those on the node of a job over several. */
function guestsOf(
  { source, entry }: Pick<ClusterScene, 'source' | 'entry'>,
  { vmid, node }: Pick<FailedBackup, 'vmid' | 'node'>,
): AlarmGuest[] {
  const ids = vmid === null ? [...source.index(entry.id).guestsOn(node)] : [source.guestId(entry.id, vmid)];
  return ids.flatMap((id) => {
    const guest = source.guest(id);
    return guest === undefined || guest.template ? [] : [{ id, label: namesOf(guest).label }];
  });
}

/** A certificate that has run out, or is about to. */
export function certificateAlarms({ source, entry, nowMs }: ClusterScene): Alarm[] {
  const { certificateEndMs, certificateNode, quorum } = entry.record;
  if (certificateEndMs === null) return [];
  const leftMs = source.toConsoleTime(entry.connection.id, certificateEndMs) - nowMs;
  if (leftMs > renewBeforeMs) return [];
  const isOver = leftMs <= 0;
  const node = certificateNode ?? quorum.answeringNode;
  return [
    clusterAlarm(entry, {
      kind: 'certificateEnds',
      ...(node === null ? {} : { about: source.nodeId(entry.id, node) }),
      tone: isOver ? 'fail' : 'warn',
      icon: 'shield',
      subject: `certificate of ${nameText(node ?? 'a node')}`,
      what: isOver ? `expired ${formatAge(-leftMs)} ago` : `expires in ${formatAge(leftMs)}`,
      cost: isOver ? 'clients refuse it' : null,
      meaning: `Guests keep running. Browsers and API clients that check the certificate ${isOver ? 'refuse' : 'will refuse'} to connect to this node.`,
      nextStep:
        'Renew it: "pvecm updatecerts --force" on the node, or order a new one where it comes from ACME.',
    }),
  ];
}
