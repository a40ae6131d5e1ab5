import { createHash } from 'node:crypto';
import { formatUtc } from '../../../../../base/formatTime.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import type { ConfirmationPreview } from '../../../../../contract/intent/guestConfirmation.ts';
import { worstFirst } from '../../../../../contract/operate/finding.ts';
import {
  about,
  type ExplainedFinding,
  explanationsOf,
  toGuestSubject,
} from '../../../../../contract/operate/findingCatalog.ts';
import { HttpFailure } from '../../../../../http/httpFailure.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import type { GuestIdentity } from '../../../../../pve/guestIdentity.ts';
import {
  canBeConfirmed,
  findUserProofs,
  relateIn,
  type Sighting,
  withProofs,
} from '../../../../collect/vmids/userProofs.ts';
import type { ContinuityProof } from '../../../../collect/vmids/vmidLedger.ts';
import { periodAt, toNodeSeconds, type VmidTimeline } from '../../../../collect/vmids/vmidTimeline.ts';
import { readGuestEvidence } from '../../../facts/backupOwners/readSubject.ts';
import { ChangeRejectedError } from '../../../facts/changeRejectedError.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { readTaskHistory } from '../../../facts/cluster/taskHistory.ts';
import type { IntentCluster } from '../../../facts/clusterAccess.ts';
import { clusterUnreadable } from '../../../facts/clusterUnreadable.ts';
import { confirmationMessages as messages } from './confirmationMessages.ts';
import { readFailure, readSightings } from './readSightings.ts';

/** What a confirmation would store, and what follows from it. */
export interface ConfirmationPlan {
  readonly preview: ConfirmationPreview;
  readonly proofs: readonly ContinuityProof[];
}

/** The guest to confirm. With the `fingerprint` of a preview, it must still be the guest of that preview. */
interface Subject {
  readonly vmid: number;
  readonly fingerprint?: string | undefined;
}

/** Plans a confirmation for its preview, its request, the approval and the execution. Rejects with `ChangeRejectedError`. */
export async function planConfirmation(
  cluster: IntentCluster,
  subject: Subject,
  nowMs: number,
): Promise<ConfirmationPlan> {
  try {
    return await plan(new ClusterProbe(cluster.api), subject, nowMs);
  } catch (error) {
    throw error instanceof HttpFailure ? clusterUnreadable(cluster.key, error) : error;
  }
}

async function plan(probe: ClusterProbe, subject: Subject, nowMs: number): Promise<ConfirmationPlan> {
  const { guest, timeline, ledger, nodeSeconds } = await readGuest(probe, subject.vmid);
  const { vmid, kind, name } = guest;
  const label = { guest: guestLabel(guest) };
  const { fromSeconds } = periodAt(timeline);
  const fingerprint = fingerprintOf(kind, fromSeconds, guest.identity);
  if ((subject.fingerprint ?? fingerprint) !== fingerprint)
    throw new ChangeRejectedError(409, 'guest_replaced', messages.guestReplaced({ vmid }));
  if (!canBeConfirmed(timeline))
    throw new ChangeRejectedError(
      409,
      'guest_is_new',
      messages.knownToBeNew({ ...label, time: formatUtc(fromSeconds * 1000) }),
    );

  const { backups, lost, departed, hasUnlistedBackups } = await readSightings(probe, guest);
  const atSeconds = nodeSeconds ?? toNodeSeconds(timeline, nowMs);
  const proofs = findUserProofs(ledger, guest, [...backups, ...lost, ...departed], atSeconds);
  const [newest] = proofs;
  if (newest === undefined) {
    const describe = hasUnlistedBackups ? messages.nothingVisible : messages.nothingUnproven;
    throw new ChangeRejectedError(409, 'nothing_to_confirm', describe(label));
  }
  const before = relateIn(ledger, guest);
  const after = relateIn(withProofs(ledger, vmid, proofs), guest);
  const isGained = (sighting: Sighting): boolean =>
    after(sighting) !== before(sighting) && after(sighting) !== 'other';
  const gained = backups.filter(isGained);
  const count = gained.length;
  const isProtected = gained.every((backup) => backup.isProtected);
  const needsApproval = hasUnlistedBackups || !isProtected;
  const findings = [
    ...(needsApproval ? [messages.permitsPruning.finding()] : []),
    describeBreak(timeline, newest, label.guest),
    ...(count === 0 ? [] : [(isProtected ? messages.protectedBackups : messages.backups).finding({ count })]),
    ...(hasUnlistedBackups ? [messages.unlistedBackups.finding()] : []),
    ...(lost.some(isGained) ? [messages.endsLoss.finding()] : []),
  ];
  return {
    proofs,
    preview: {
      vmid,
      kind,
      name,
      backup_count: count,
      has_unlisted_backups: hasUnlistedBackups,
      needs_approval: needsApproval,
      notes: explanationsOf(findings),
      ranked_findings: worstFirst(about(toGuestSubject(guest), findings)),
      fingerprint,
    },
  };
}

async function readGuest(probe: ClusterProbe, vmid: number) {
  const { api } = probe;
  const { guests, nodes } = await probe.facts();
  const listed = guests.get(vmid);
  if (listed === undefined) throw new ChangeRejectedError(404, 'guest_unknown', messages.notListed({ vmid }));
  const { kind, name } = listed;
  const label = { guest: guestLabel(listed) };
  const node = nodes.find((member) => member.name === listed.node && member.online)?.name;
  if (node === undefined) throw readFailure(messages.guestUnreadable(label));
  // The tasks are read last, so that they show any guest that took the VMID before this time.
  const { time: nodeSeconds } = await pveApi.nodeTime.read(api, { node });
  const config = await pveApi.guestConfig.read(api, { node, kind, vmid, current: 1 });
  const tasks = await readTaskHistory(probe);
  const unread = nodes.find((member) => tasks.hasFailed(member.name));
  if (unread !== undefined) throw readFailure(messages.tasksUnreadable({ ...label, node: unread.name }));
  const { subject, timeline } = await readGuestEvidence(probe, listed, config, tasks);
  const { identity, idChanges } = subject;
  const guest = { vmid, kind, name, node, identity, idChanges };
  return { guest, timeline, ledger: tasks.timelines.ledger, nodeSeconds };
}

function fingerprintOf(kind: string, fromSeconds: number, identity: GuestIdentity): string {
  const { name, uuid, createdAtSeconds, macs } = identity;
  const facts = JSON.stringify([kind, fromSeconds, name, uuid, createdAtSeconds, macs]);
  return createHash('sha256').update(facts).digest('hex').slice(0, 32);
}

function describeBreak(
  timeline: VmidTimeline,
  { sinceSeconds }: ContinuityProof,
  guest: string,
): ExplainedFinding {
  const { end } = periodAt(timeline, sinceSeconds);
  if (end === null) return messages.onlyName.finding({ guest });
  const { type, atSeconds } = end;
  const key = type === 'reinstalled' || type === 'vanished' || type === 'deleted' ? type : 'replaced';
  return messages[key].finding({ guest, time: formatUtc(atSeconds * 1000) });
}
