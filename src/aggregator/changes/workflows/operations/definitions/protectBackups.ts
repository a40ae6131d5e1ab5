import { groupBy } from '../../../../../base/groupBy.ts';
import { joinSentences } from '../../../../../base/text.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import { protectBackups as declaration } from '../../../../../contract/operate/guest/protectBackups.ts';
import { HttpFailure } from '../../../../../http/httpFailure.ts';
import { orNull } from '../../../../../http/orNull.ts';
import { nodePath } from '../../../../../pve/api/paths.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import { backupReadTimeoutMs } from '../../../../collect/backups/backupListing.ts';
import { noOwnership } from '../../../../collect/backups/ownership.ts';
import { findNewestUsable } from '../../../checks/guards/backups/findNewestUsable.ts';
import { listEndangered, unprotected } from '../../../checks/guards/backups/listEndangered.ts';
import { changeResult } from '../../../execution/changeResult.ts';
import { BackupOwners } from '../../../facts/backupOwners/backupOwners.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import { findStorageBlocker } from '../backupJobs/jobChecks.ts';
import { protectionMessages as messages } from '../backupJobs/protectionMessages.ts';
import { describeRefusal } from '../describeRefusal.ts';
import { runFurtherCall } from '../furtherCall.ts';
import { guestOperation } from '../guestOperation.ts';
import { type GuestSubject, readGuestSubject } from '../guestSubject.ts';
import { pveshLine } from '../rootCommand/pveshLine.ts';

/** Protects one backup. */
function protectVolume(volume: string) {
  return guestOperation(declaration, {
    pathValues: async () => ({ volume }),
    isInDesiredState: (guest, { storage }, api) => isProtected(api, guest, storage, volume),
  });
}

async function findBackup(api: ClusterApi, { node, vmid }: GuestSubject, storage: string, volume: string) {
  const volumes = await pveApi.storageContent.readAll(
    api,
    { node, storage, vmid, content: 'backup' },
    backupReadTimeoutMs,
  );
  return volumes.find(({ volid }) => volid === volume);
}

async function isProtected(...backup: Parameters<typeof findBackup>): Promise<boolean> {
  return (await findBackup(...backup))?.protected === true;
}

function checkStorage(api: ClusterApi, guest: GuestSubject, storage: string) {
  return findStorageBlocker(new ClusterProbe(api), { ...guest, pool: null }, storage);
}

/** Allows only the step that moves an automatic protection forward, so that no person's protection is removed. */
async function checkRelease(
  api: ClusterApi,
  guest: GuestSubject,
  storage: string,
  backup: string | undefined,
  successor: string,
) {
  const protections = (await api.storedEvidence?.protections?.()) ?? [];
  const isDue = protections.some(({ volume, state }) => volume === backup && state === 'releasing');
  return isDue && successor !== backup && (await isProtected(api, guest, storage, successor))
    ? null
    : { code: 'protection_kept', message: messages.protectionKept() };
}

/** A storage can limit the protected backups, so the newest of each guest comes first, beginning with the own guest. */
async function search(api: ClusterApi, guest: GuestSubject, storage: string) {
  const { node } = guest;
  const probe = new ClusterProbe(api);
  const known = (await api.storedEvidence?.ownership?.()) ?? noOwnership;
  const { own, others, hasOtherWriter, hasDoubt } = await listEndangered(
    { probe, known, includesClaimed: true, owners: new BackupOwners(probe, node) },
    guest,
    { node, storage },
  );
  const newestOwn = hasOtherWriter ? await findNewestUsable(api, { node, storage }, own) : undefined;
  const backups = unprotected(others);
  const guests = [
    ...(newestOwn?.isProtected === false ? [[{ ...newestOwn, name: guest.name }]] : []),
    ...groupBy(backups, ({ name }) => name).values(),
  ];
  const ordered = new Set([...guests.flatMap(([newest]) => newest ?? []), ...backups]);
  return { guests, hasDoubt, volumes: [...ordered].map(({ volid }) => volid) };
}

/** The operation that protects other guests' backups. Its call protects the newest, and its follow-up the others. */
export const protectBackups = guestOperation(declaration, {
  isIdempotent: true,

  async isInDesiredState(guest, { storage, backup, successor }, api, sent) {
    // The follow-up checks each backup again.
    if (sent?.isConfirmed && backup === undefined) return true;
    if ((await checkStorage(api, guest, storage)) !== null) return false;
    if (backup !== undefined)
      return (await isProtected(api, guest, storage, backup)) === (successor === undefined);
    const { volumes, hasDoubt } = await search(api, guest, storage);
    return volumes.length === 0 && !hasDoubt;
  },

  async blocker(guest, { storage, backup, successor }, api) {
    const unusable = await checkStorage(api, guest, storage);
    if (unusable !== null) return unusable;
    if (successor !== undefined) return checkRelease(api, guest, storage, backup, successor);
    if (backup !== undefined) {
      const message = messages.notListed({ node: guest.node, guest: guestLabel(guest), storage, backup });
      return (await findBackup(api, guest, storage, backup)) ? null : { code: 'backup_not_found', message };
    }
    const { volumes } = await search(api, guest, storage);
    return volumes.length > 0
      ? null
      : { code: 'owner_unknown', message: messages.ownersUnknown({ storage }) };
  },

  async findings(guest, api, options) {
    if (options === undefined) return [];
    const { storage, backup, successor } = options;
    if (successor !== undefined) return [];
    if (backup !== undefined)
      return [messages.willProtectOne.finding({ backup }), messages.lastingEffect.finding()];
    const { guests } = await search(api, guest, storage);
    return [
      ...guests.map((own) =>
        messages.willProtect.finding({ storage, count: own.length, guest: guestLabel(own[0] ?? guest) }),
      ),
      messages.lastingEffect.finding(),
    ];
  },

  async pathValues(guest, { storage, backup }, { api }) {
    const volume = backup ?? (await search(api, guest, storage)).volumes[0];
    if (volume === undefined)
      throw new HttpFailure('unexpectedShape', storage, messages.ownersUnknown({ storage }));
    return { volume };
  },

  async rootCommands(_own, guest, { storage, backup, successor }, api) {
    const volumes = backup === undefined ? (await search(api, guest, storage)).volumes : [backup];
    // `pvesh` does not decode its path.
    return volumes.map((volume) =>
      pveshLine({
        method: 'PUT',
        path: `${nodePath(guest.node)}/storage/${storage}/content/${volume}`,
        params: { protected: successor === undefined ? 1 : 0 },
      }),
    );
  },

  async followUp(result, options, context) {
    if (result.status !== 'succeeded' || options.backup !== undefined) return result;
    const { api } = context.cluster;
    const unfinished = (cause?: string) =>
      changeResult('partial', 'error', joinSentences(messages.unfinished(options), cause ?? null));
    const guest = await orNull(readGuestSubject(api, context.item.vmid ?? 0));
    const found = guest && (await orNull(search(api, guest, options.storage)));
    if (guest === null || found === null) return unfinished();
    for (const volume of found.volumes) {
      const next =
        context.live && (await orNull(runFurtherCall(context, guest, protectVolume(volume), options)));
      if (next?.status !== 'succeeded') return unfinished(next ? describeRefusal(next) : undefined);
    }
    return result;
  },
});
