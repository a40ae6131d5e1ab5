import { warning } from '../../checks/findings/checkResult.ts';
import { guestRecoveryMessages as messages } from './guestRecoveryMessages.ts';
import { addFindings, type InspectedDraft, type PlanContext } from './planContext.ts';

/** Checks that a backup which the target reads today could still be read after the loss of the source. */
export async function checkBackupSurvival(
  { hardware, probe, saved, choices, isDrill }: PlanContext,
  draft: InspectedDraft,
): Promise<void> {
  if (hardware === null || (!isDrill && draft.status !== 'standby')) return;
  const { storage, volume } = draft.backup.listEntry;
  const server = (await probe.storageConfigs())?.find(({ name }) => name === storage)?.server;
  const { copies } = draft.guest;
  const atSameAddress = copies.filter((copy) =>
    choices.source === choices.target
      ? copy.storage === storage
      : server != null &&
        saved.storages.some(({ name, address }) => name === copy.storage && address === server),
  );
  // The target may reach the same server under another address.
  const places =
    atSameAddress.length > 0 ? atSameAddress : copies.filter(({ backup }) => volume.endsWith(`:${backup}`));
  const fates = places.map((copy) => (hardware.isServerLost(copy) ? 'lost' : hardware.fateOfCopy(copy)));
  if (fates.every((fate) => fate === 'survives')) return;
  const isLost = fates.every((fate) => fate === 'lost');
  const finding = (isLost ? messages.backupOnSource : messages.backupMayBeOnSource).finding({ storage });
  const result = warning('backup_on_source', finding, 'backup');
  addFindings(draft, isLost && !isDrill ? { ...result, verdict: 'blocked' } : result);
}
