import { joinSentences } from '../../../base/text.ts';
import { isDisconnected } from '../../../pve/guestConfig.ts';
import { isSameIdentity } from '../../../pve/guestIdentity.ts';
import type { RecoveredGuest } from '../../store/repositories/recoveryRepository.ts';
import type { GuardedStep } from '../approvals/snapshotGuard.ts';
import type { StepBlocker } from '../operations/operation.ts';
import { type CopyAddress, type CopyReader, copyOf, describeConflict, originalOf } from './copyReader.ts';
import { guestRecoveryMessages as messages } from './guestRecoveryMessages.ts';

/** Keeps every operation from starting a recovered guest beside its original, or the other way around. */

/** Whether a step starts its guest, now or at the next boot. */
export function startsGuest({ operation, options }: GuardedStep): boolean {
  const { state, start_at_boot: atBoot }: { state?: unknown; start_at_boot?: unknown } = options ?? {};
  return operation === 'start' || state === 'started' || atBoot === true;
}

/** Reads the other copies of a guest now, and returns why it must not start. */
export async function findDuplicate(
  cluster: string,
  vmid: number,
  recovered: readonly RecoveredGuest[],
  copies: CopyReader,
): Promise<StepBlocker | null> {
  const isOwn = (address: CopyAddress): boolean => address.cluster === cluster && address.vmid === vmid;
  const addressesOf = (row: RecoveredGuest): CopyAddress[] => [originalOf(row), copyOf(row)];
  const latest = recovered.find((row) => addressesOf(row).some(isOwn));
  const own = latest && addressesOf(latest).findLast(isOwn);
  if (latest === undefined || own === undefined) return null;
  const ownState = await copies.read(own);
  if (ownState.state === 'gone' || isDisconnected(ownState.found?.config.nics ?? [])) return null;
  const relatives = recovered.filter((row) => isSameIdentity(row.originalIdentity, latest.originalIdentity));
  for (const other of relatives.flatMap(addressesOf).filter((address) => !isOwn(address))) {
    const state = await copies.read(other);
    // The caller may not be allowed to view the other cluster.
    const conflict = describeConflict(state, {
      ...other,
      cluster: other.cluster === cluster ? cluster : messages.otherCluster(),
    });
    if (conflict !== null && !isDisconnected(state.found?.config.nics ?? []))
      return { code: 'other_copy_active', message: joinSentences(messages.secondCopy(), conflict) };
    if (
      state.state === 'unknown' &&
      latest.recovery.isRunning &&
      !latest.recovery.isConfirmed &&
      other.cluster === latest.recovery.source
    )
      return { code: 'confirmation_required', message: messages.sourceLostMeanwhile() };
  }
  return null;
}
