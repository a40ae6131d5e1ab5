import { guestLabel } from '../../../../../contract/guestName.ts';
import {
  keepAll,
  keepCounts,
  keepsAtLeast,
  normalizeRetention,
  ownRetention,
} from '../../../../../contract/operate/retention.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import type { BackupJobRecord } from '../../../../../pve/clusterRecords.ts';
import type { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { checkMessages } from '../../findings/findingMessages.ts';
import { reportUnchecked, toSeeAllGuests } from '../notChecked.ts';
import type { Refusal, Rules } from '../rules.ts';
import { firstRefusal } from '../rules.ts';
import { findExposedBackups } from './findExposedBackups.ts';
import { findNeededBackup } from './findNeededBackup.ts';
import { findSharedDirectory } from './findSharedDirectory.ts';
import type { JobEdit } from './jobEdit.ts';
import { planRetentionCall, withParams } from './jobEdit.ts';
import type { JobGuest } from './jobRetention.ts';
import { mayIncludeGuest, readRetention } from './jobRetention.ts';
import { findHiddenMembers, jobRules, jobsBeside, listSelected } from './jobRules.ts';
import type { Pruning } from './previewPruning.ts';
import { listPlaces, previewPruning } from './previewPruning.ts';
import { pruningMessages as messages } from './pruningMessages.ts';

/** The rules for a job that gets a retention. Functions reject with `HttpFailure`. */

/** What a change of a job puts at risk. */
export interface RetentionFacts extends JobEdit, ReturnType<typeof jobsBeside> {
  readonly probe: ClusterProbe;
  /** The guests that the job selects, on any node. */
  readonly members: readonly JobGuest[];
  /** Those that it did not select before. */
  readonly added: readonly JobGuest[];
  /** Those, and the guests of which it will keep less. */
  readonly affected: readonly JobGuest[];
  /** Whether it may keep less of any guest, including a hidden one. */
  readonly keepsLess: boolean;
  /** Proxmox's previews for all members. */
  readonly prunings: readonly Pruning[];
  readonly unread: Refusal | undefined;
}

/** Why a change is refused even with an approved request. */
export const retentionRules = {
  sharedDirectory: ({ probe, after, affected }) =>
    affected.length === 0 ? null : findSharedDirectory(probe.api, after, affected),
  sharedRetention: (facts) => jobRules.sharedRetention({ ...facts, job: facts.after, guests: facts.added }),
  poolHidden: (facts) => jobRules.poolHidden({ ...facts, job: facts.after, guests: facts.affected }),
  async membersHidden({ probe, before, after, members, keepsLess }) {
    if (!keepsLess && !mayDisplace({ before, after })) return null;
    const refusal = await findHiddenMembers(probe, after, members);
    if (keepsLess || refusal === null) return refusal;
    const text = messages.hiddenNotPreviewed({ job: after.id });
    return reportUnchecked(probe.api, {
      finding: checkMessages.pruningUnchecked.finding(),
      code: refusal.code,
      text,
      needs: { ...toSeeAllGuests, ...(after.pool && { 'Pool.Audit': `/pool/${after.pool}` }) },
    });
  },
  previewUnread: ({ affected, unread, ...edit }) => (affected.length > 0 || mayDisplace(edit)) && unread,
  async otherGuestsBackups({ probe, prunings, affected }) {
    for (const pruning of prunings) {
      const guests = pruning.guests.filter((guest) => affected.includes(guest));
      const refusal = await findExposedBackups(probe, { ...pruning, guests });
      if (refusal !== null) return refusal;
    }
    return null;
  },
  async stillNeeded({ probe, after, enabled, prunings, affected }) {
    for (const pruning of prunings) {
      const guests = pruning.guests.filter((guest) => affected.includes(guest));
      const refusal = await findNeededBackup(probe, { job: after, enabled, pruning: { ...pruning, guests } });
      if (refusal !== null) return refusal;
    }
    return null;
  },
} satisfies Rules<RetentionFacts>;

/** Why a change needs an approved request. Every retention removes each unprotected backup sooner or later. */
export const unapprovedRules = {
  existingBackups({ before, prunings, affected, added }) {
    for (const { guests, backupsOf, isHidden, retention, storage } of prunings) {
      const hasBackups = (each: JobGuest) => (isHidden ? !added.includes(each) : backupsOf(each).length > 0);
      const guest = guests.find((each) => affected.includes(each) && hasBackups(each));
      if (guest === undefined) continue;
      const format = before === undefined ? messages.newJobNeedsApproval : messages.needsApproval;
      return {
        code: 'retention_needs_approval',
        message: format({ retention, storage, guest: guestLabel(guest) }),
      };
    }
    return null;
  },
} satisfies Rules<RetentionFacts>;

/** Returns why a job must not be created or changed without an approved request. */
export async function guardJobEdit(probe: ClusterProbe, edit: JobEdit): Promise<Refusal | null> {
  const facts = await readRetentionFacts(probe, edit, await pveApi.backupJobs.readAll(probe.api));
  return firstRefusal({ ...retentionRules, ...unapprovedRules }, facts);
}

/** Applies {@link guardJobEdit} to a new retention for an existing job. */
export async function guardRetention(
  probe: ClusterProbe,
  id: string,
  retention: string,
): Promise<Refusal | null> {
  const before = (await pveApi.backupJobs.readAll(probe.api)).find((job) => job.id === id);
  if (before === undefined) return { code: 'job_unknown', message: messages.jobGone({ job: id }) };
  const { params } = await planRetentionCall(probe, before, retention);
  return guardJobEdit(probe, { before, after: withParams(before, params) });
}

/** Reads what the rules and the preview need. */
export async function readRetentionFacts(
  probe: ClusterProbe,
  edit: JobEdit,
  jobs: readonly BackupJobRecord[],
): Promise<RetentionFacts> {
  const { before, after } = edit;
  const cluster = await probe.facts();
  const members = listSelected(cluster, after);
  const isResumed = before?.enabled === false && after.enabled !== false;
  const previous = isResumed ? undefined : before;
  const added = members.filter(
    (guest) => previous === undefined || !mayIncludeGuest(cluster, previous, guest),
  );
  const previews: (Pruning | Refusal)[] = [];
  for (const [node, guests] of listPlaces(cluster, after, members)) {
    const preview = await previewPruning(probe.api, after, node, guests);
    if (preview !== null) previews.push(preview);
  }
  const prunings = previews.filter((preview) => 'backupsOf' in preview);
  const keepsLess =
    (await mayKeepLess(probe, { before: previous, after })) ||
    (await removesMore(probe, previous, prunings)) ||
    (prunings.some(({ isHidden }) => isHidden) && mayDisplace(edit));
  return {
    ...edit,
    ...jobsBeside(after, jobs),
    probe,
    members,
    added,
    keepsLess,
    affected: keepsLess ? members : added,
    prunings,
    unread: previews.find((preview) => 'code' in preview),
  };
}

/** Returns whether a job gets several rules that it did not have, so that only {@link removesMore} can rule out a loss. */
function mayDisplace({ before, after }: JobEdit): boolean {
  const [current, next] = [before, after].map((job) =>
    normalizeRetention((job && ownRetention(job)) ?? keepAll),
  );
  return next !== current && keepCounts(next ?? keepAll).size > 1;
}

/** Even a further rule can remove more: a week that spans two months displaces the last backup of the first. */
async function removesMore(
  { api }: ClusterProbe,
  before: BackupJobRecord | undefined,
  prunings: readonly Pruning[],
): Promise<boolean> {
  for (const next of prunings) {
    const removedBy = ({ backupsOf }: Pruning): string[] =>
      next.guests.flatMap(backupsOf).flatMap(({ mark, volid }) => (mark === 'remove' ? volid : []));
    if (removedBy(next).length === 0) continue;
    const current = before && (await previewPruning(api, before, next.node, next.guests));
    const alreadyRemoved = new Set(current && 'backupsOf' in current ? removedBy(current) : []);
    if (removedBy(next).some((volume) => !alreadyRemoved.has(volume))) return true;
  }
  return false;
}

/** Each node can have its own default retention. One that cannot be read may be any. */
async function mayKeepLess(probe: ClusterProbe, { before, after }: JobEdit): Promise<boolean> {
  const nodes = after.node === null ? (await probe.facts()).nodes.map(({ name }) => name) : [after.node];
  if (nodes.length === 0) return true;
  const [ownBefore, ownAfter] = [before, after].map((job) => job && ownRetention(job));
  // An unchanged `remove` applies alike to both, so no node needs to be asked.
  if (ownBefore && ownAfter && before?.remove === after.remove && keepsAtLeast(ownAfter, ownBefore))
    return false;
  for (const node of nodes) {
    const next = await readRetention(probe.api, after, node);
    const current =
      before && (await readRetention(probe.api, before, node, { needsProof: after.remove != null }));
    if (next === null || !keepsAtLeast(next, current ?? keepAll)) return true;
  }
  return false;
}
