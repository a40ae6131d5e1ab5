import { formatNameList } from '../../../../../base/format.ts';
import { joinSentences } from '../../../../../base/text.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import { selectionWithout } from '../../../../../pve/backupSelection.ts';
import type { BackupJobRecord } from '../../../../../pve/clusterRecords.ts';
import type { Refusal } from '../rules.ts';
import type { JobGuest } from './jobRetention.ts';
import { pruningMessages as messages } from './pruningMessages.ts';

/**
 * Guards a job that is enabled without some guests. If the VMIDs of further guests are the obstacle, the refusal says how
 * the others can get their backups, after checking that they can. Rejects like `guard`.
 */
export async function guardResumedJob(
  job: BackupJobRecord,
  members: readonly JobGuest[],
  without: readonly number[],
  guard: (job: BackupJobRecord, members: readonly JobGuest[]) => Promise<Refusal | null>,
): Promise<Refusal | null> {
  const leftOut = new Set(without);
  const remaining = () => members.filter(({ vmid }) => !leftOut.has(vmid));
  const guardRemaining = () =>
    guard(leftOut.size === 0 ? job : { ...job, ...selectionWithout(job, [...leftOut]) }, remaining());
  const refusal = await guardRemaining();
  if (refusal?.sharedVmids === undefined) return refusal;
  let next: Refusal | null = refusal;
  while (next?.sharedVmids !== undefined) {
    for (const vmid of next.sharedVmids) leftOut.add(vmid);
    if (remaining().length === 0) return refusal;
    next = await guardRemaining();
  }
  const shared = members.filter(({ vmid }) => leftOut.has(vmid));
  const guests = formatNameList(shared.map(guestLabel), 5);
  const withAdvice = (advice: string): Refusal => ({
    ...refusal,
    message: joinSentences(refusal.message, advice),
  });
  if (job.pool) return withAdvice(messages.leavePool({ guests, pool: job.pool }));
  if (next !== null) return withAdvice(messages.refusedWithout({ guests, reason: next.message }));
  const vmids = shared.map(({ vmid }) => vmid).join();
  return { ...withAdvice(messages.enableWithout({ guests, vmids })), retryOptions: { without: vmids } };
}
