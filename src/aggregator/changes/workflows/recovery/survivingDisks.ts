import { shellWord } from '../../../../base/shellLine.ts';
import { storageCapabilities } from '../../../../base/storageCapabilities.ts';
import { joinSentences } from '../../../../base/text.ts';
import { storageOfVolume } from '../../../../base/volumeId.ts';
import { isReplicaOlderThan } from '../../../../contract/model/replicationOf.ts';
import type { ReplicationJob } from '../../../../contract/model/storage/replicationJob.ts';
import { explain } from '../../../../contract/operate/findingCatalog.ts';
import { disksOnlyInReplica } from '../../../../domain/backups/backupDisks.ts';
import { configFileWord, renameDisksCommand } from '../../../../domain/backups/guestCommands.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { orNull } from '../../../../http/orNull.ts';
import { confirmsVolume } from '../../../../pve/api/confirmsVolume.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import { asWarning, blocked, warning } from '../../checks/findings/checkResult.ts';
import { checkMessages } from '../../checks/findings/findingMessages.ts';
import { survivorRules } from '../../checks/guards/duplicates/recoveryRules.ts';
import { firstRefusal } from '../../checks/guards/rules.ts';
import { usesFirewall } from './checkFirewall.ts';
import { guestRecoveryMessages as messages } from './guestRecoveryMessages.ts';
import { addFindings, type GuestDraft, type PlanContext } from './planContext.ts';
import { installerStorages } from './storageCommands.ts';

/** Finds the disks that have outlived their guest. They have newer data than its backup. */

/** Stands for the VMID in a command until the plan has chosen one. */
export const newVmidWord = 'NEW_VMID';

/** A profile lacks a TPM's version. Proxmox's web interface creates 2.0, but a setting without a version means 1.2. */
const assumedOptions: Readonly<Record<string, string>> = { rootfs: '', tpmstate0: ',version=v2.0' };

interface KnownDisk {
  readonly key: string;
  readonly volume: string;
  /** The rest of its setting, with a leading comma. */
  readonly options: string;
}

/** The known disks of a guest that exist although their storage does not list them. */
interface UnlistedDisks {
  readonly volumes: { readonly node: string; readonly volid: string }[];
  readonly unreadStorages: string[];
}

/** Blocks a lost guest whose disks the target has, unless a backup was chosen. Warns if others may have survived. */
export async function checkSurvivingDisks(context: PlanContext, draft: GuestDraft): Promise<void> {
  if (draft.existing !== undefined) return;
  const { guest, backup } = draft;
  const disks = knownDisks(draft);
  const unlisted = await lookUpUnlisted(context, draft, disks);
  const { node, found } =
    (await locateUnderSuccessor(context, draft, disks, unlisted)) ?? locate(context, draft, disks, unlisted);
  const best = guest.listed && backup && context.sources.bestRecovery(guest.listed, backup.listEntry);
  const isReplicaNewer =
    best?.kind === 'replica' && best.newerBackup === null && best.replica.lastSyncMs !== null;
  const sharedOn = best?.kind === 'sharedDisks' ? node || 'NODE' : undefined;
  const completeOn = isReplicaNewer ? best.replica.target : sharedOn;
  const replicas = guest.listed ? context.sources.replicas(guest.listed) : [];
  const newer = replicas?.filter(({ job, isOnline }) => isOnline && mayExceedBackup(job, draft)) ?? [];
  const isWhole = found.length === disks.length && !context.facts.guests.has(guest.vmid);
  const unreadStorage = [...context.orphans, unlisted]
    .flatMap(({ unreadStorages }) => unreadStorages)
    .find(
      (name) =>
        !installerStorages.includes(name) && disks.some(({ volume }) => storageOfVolume(volume) === name),
    );
  const commands = new Set<string>();
  const quote = (command: string): string => {
    commands.add(command);
    return command;
  };
  const moveTo = (target: string): string =>
    quote(`mv ${configFileWord(guest, guest.node)} ${configFileWord(guest, target)}`);
  const refusal = await firstRefusal(survivorRules, {
    completeOn,
    replicaNodes: newer.map(({ job }) => job.target),
    volumeAdvice:
      found[0] &&
      joinSentences(
        messages.volumesSurvive({
          node,
          volumes: found.map(({ volume }) => volume).join(', '),
          vmid: guest.vmid,
        }),
        guest.choices.key === undefined ? null : messages.volumeOwnerUnknown({ vmid: guest.vmid }),
        adviseOn(draft, node, found, isWhole, quote),
        guest.listed !== undefined && context.choices.source === context.choices.target
          ? messages.originalSharesDisks({ command: quote(`mv ${configFileWord(guest, guest.node)} /root/`) })
          : null,
      ),
    unreadStorage,
    moveTo,
  });
  // A guest with the old VMID would adopt any disks there.
  const mayAdopt = unreadStorage !== undefined && (guest.choices.new_vmid ?? guest.vmid) === guest.vmid;
  const isAccepted = !(guest.choices.backup === undefined || mayAdopt);
  if (refusal !== null) {
    const isTemplate = guest.listed?.isTemplate === true;
    const message =
      completeOn && isTemplate ? messages.templateSurvives({ command: moveTo(completeOn) }) : refusal;
    const result = blocked('disks_survive', message, 'backup');
    addFindings(draft, {
      ...(isAccepted ? asWarning(result, checkMessages.newerDataUnused.finding()) : result),
      commands: [...commands].filter((command) => message.includes(command)),
    });
  }
  if (completeOn !== undefined) return;
  // The last known state of a job can be outdated, and is lost with its node, so every replica is named.
  if (replicas === null && mayBeReplicated(context, disks))
    addFindings(draft, warning('disks_may_survive', messages.replicasUnknown.finding()));
  for (const { job, isOnline } of replicas?.filter((replica) => !newer.includes(replica)) ?? []) {
    const describe = isOnline ? messages.olderReplica : messages.unreachableReplica;
    addFindings(draft, warning('disks_may_survive', describe.finding({ node: job.target })));
  }
  if (newer.length > 0) return;
  const unknown = findOtherVolumes(context, guest.vmid, found).join(', ');
  if (unknown !== '')
    addFindings(
      draft,
      warning('disks_may_survive', messages.otherVolumesSurvive.finding({ volumes: unknown })),
    );
  const others = disks.filter(({ key }) => !found.some((disk) => disk.key === key));
  for (const storage of new Set(others.map(({ volume }) => storageOfVolume(volume)))) {
    const doubt = describeDoubt(context, draft, storage);
    if (doubt !== null)
      addFindings(
        draft,
        warning('disks_may_survive', explain(checkMessages.survivorsUnchecked.finding(), doubt)),
      );
  }
}

function mayBeReplicated({ saved }: PlanContext, disks: readonly KnownDisk[]): boolean {
  const isOnZfs = ({ volume }: KnownDisk): boolean =>
    saved.storages.some(({ name, type }) => name === storageOfVolume(volume) && type === 'zfspool');
  return saved.map?.nodes.length !== 1 && disks.some(isOnZfs);
}

/** Whether a replica may have newer data than the guest's backup, or has a disk that the backup lacks. */
function mayExceedBackup(job: ReplicationJob, { guest, backup }: GuestDraft): boolean {
  if (job.lastSyncMs === null && job.failCount) return false;
  if (!backup || !isReplicaOlderThan(job, (backup.listEntry.taken_at ?? 0) * 1000)) return true;
  return (
    guest.listed !== undefined && disksOnlyInReplica(guest.listed, backup.listEntry.storage, job).length > 0
  );
}

/** Returns the remaining data volumes of a VMID, such as a disk that was moved or added after the guest was last read. */
function findOtherVolumes({ orphans }: PlanContext, vmid: number, found: readonly KnownDisk[]): string[] {
  const listed = orphans.flatMap(({ byVmid }) => byVmid.get(vmid) ?? []).map(({ volid }) => volid);
  return [...new Set(listed)].filter(
    (volid) =>
      !/vm-\d+-(?:cloudinit|state-|fleece-)/.test(volid) && !found.some(({ volume }) => volume === volid),
  );
}

/** Returns the volumes in the backup's configuration, updated with those that the guest had last. */
function knownDisks({ guest: { profile }, backup }: GuestDraft): KnownDisk[] {
  const disks = new Map<string, KnownDisk>();
  for (const { key, volume, storage } of backup?.config.disks ?? []) {
    const value = backup?.config.values[key] ?? '';
    if (storage !== null) disks.set(key, { key, volume, options: value.replace(/^[^,]*/, '') });
  }
  for (const { key, volume, storage, mountPath, isBackedUp } of profile?.disks ?? []) {
    const options =
      assumedOptions[key] ?? `${mountPath ? `,mp=${mountPath}` : ''},backup=${Number(isBackedUp)}`;
    if (storage !== null) disks.set(key, { key, options, ...disks.get(key), volume });
  }
  // Only a backup has the type of an EFI disk.
  const efiDisk = disks.get('efidisk0');
  if (efiDisk && profile?.efiDisk) disks.set(efiDisk.key, { ...efiDisk, volume: profile.efiDisk.volume });
  return [...disks.values()];
}

/** Looks up each known disk on the storages whose lists can be incomplete. */
async function lookUpUnlisted(
  { orphans, facts, probe }: PlanContext,
  { guest }: GuestDraft,
  disks: readonly KnownDisk[],
): Promise<UnlistedDisks> {
  const unlisted: UnlistedDisks = { volumes: [], unreadStorages: [] };
  for (const { volume: volid } of disks) {
    const storage = storageOfVolume(volid);
    if (installerStorages.includes(storage)) continue;
    for (const { node, byVmid } of orphans) {
      const row = facts.storages.find((each) => each.node === node && each.storage === storage);
      if (!row?.available || storageCapabilities(row).listsEveryDisk) continue;
      if (byVmid.get(guest.vmid)?.some((listed) => listed.volid === volid)) continue;
      try {
        if (await confirmsVolume(probe.api, node, volid)) unlisted.volumes.push({ node, volid });
        else if (row.shared) break;
      } catch (error) {
        if (!(error instanceof HttpFailure)) throw error;
        // Without that privilege, the list omits the disk in any case.
        if (error.httpStatus !== 403 || (await probe.holdsPrivilege(`/vms/${guest.vmid}`, 'VM.Config.Disk')))
          unlisted.unreadStorages.push(storage);
      }
    }
  }
  return unlisted;
}

/** Returns the disks that one node has, with their volume IDs there. The guest's own node comes before any replica. */
function locate(
  { orphans, facts, choices }: PlanContext,
  { guest }: GuestDraft,
  disks: readonly KnownDisk[],
  unlisted: UnlistedDisks,
) {
  // With a guest that has the VMID, a disk of that name may be its own.
  const confirmed = facts.guests.has(guest.vmid) ? [] : unlisted.volumes;
  const isOnLostNode = guest.listed !== undefined && choices.source === choices.target;
  // A storage may have been attached under another name, but two storages can also have volumes of one name.
  const isAlias = (volid: string, disk: KnownDisk): boolean =>
    volid.endsWith(disk.volume.slice(storageOfVolume(disk.volume).length)) &&
    !installerStorages.includes(storageOfVolume(disk.volume)) &&
    !disks.some(({ volume }) => volume === volid);
  for (const { node, byVmid } of orphans.toSorted(
    (a, b) => Number(b.node === guest.node) - Number(a.node === guest.node),
  )) {
    const listed = [...(byVmid.get(guest.vmid) ?? []), ...confirmed.filter((disk) => disk.node === node)].map(
      ({ volid }) => volid,
    );
    const found = disks.flatMap((disk) => {
      const isShared = facts.storages.some(
        (row) =>
          row.node === node && row.storage === storageOfVolume(disk.volume) && row.shared && row.available,
      );
      if (listed.includes(disk.volume) || (isOnLostNode && isShared)) return disk;
      const volume = listed.find((volid) => isAlias(volid, disk));
      return volume === undefined ? [] : { ...disk, volume };
    });
    if (found.length > 0) return { node, found };
  }
  return { node: '', found: [] };
}

/** Returns the disks that count as volumes of the new guest with their VMID, although that guest does not use them. */
async function locateUnderSuccessor(
  { facts, probe, choices }: PlanContext,
  { guest }: GuestDraft,
  disks: readonly KnownDisk[],
  unlisted: UnlistedDisks,
) {
  const successor = facts.guests.get(guest.vmid);
  if (successor?.node == null || guest.listed !== undefined || choices.source !== choices.target) return null;
  const { node, vmid } = successor;
  const found: KnownDisk[] = [];
  for (const disk of disks) {
    const storage = storageOfVolume(disk.volume);
    if (installerStorages.includes(storage)) continue;
    const used = await orNull(probe.volumeReferences({ ...successor, node }));
    if (used === null || used.references.some(({ volume }) => volume === disk.volume)) continue;
    const listed = await orNull(pveApi.storageContent.readAll(probe.api, { node, storage, vmid }));
    const existing = [...(listed ?? []), ...unlisted.volumes.filter((other) => other.node === node)];
    if (existing.some(({ volid }) => volid === disk.volume)) found.push(disk);
  }
  return found.length === 0 ? null : { node, found };
}

/** The saved configuration is offered only if it works as it is. A guest that cannot start invites its deletion. */
function adviseOn(
  draft: GuestDraft,
  node: string,
  found: readonly KnownDisk[],
  isWhole: boolean,
  quote: (command: string) => string,
): string {
  const { guest, backup } = draft;
  if (
    backup &&
    isWhole &&
    found.every(({ key, volume }) =>
      backup.config.disks.some((disk) => disk.key === key && disk.volume === volume),
    )
  ) {
    // `set -C` keeps the command from replacing a guest that gets the VMID in the meantime.
    // A failed read must not leave an empty guest either.
    const command = `(set -C; c=$(pvesm extractconfig ${shellWord(backup.listEntry.volume)}) && grep -v '^#qmdump' <<<$c > ${configFileWord(guest, node)})`;
    const mayHaveRules = usesFirewall(backup) && guest.setup?.hasClusterFirewall !== false;
    return joinSentences(
      messages.useSavedConfig({ command: quote(command) }),
      mayHaveRules ? messages.rulesNotExtracted({ vmid: guest.vmid }) : null,
    );
  }
  const settings = found.flatMap(({ key, volume, options }) => [`--${key}`, volume + options]);
  const { protection, boot: bootOrder } = backup?.config.values ?? {};
  const restored = { kind: guest.kind, vmid: newVmidWord, isProtected: protection === '1', bootOrder };
  const command = renameDisksCommand(restored, found, settings);
  return (backup ? messages.attachToRestored : messages.attachToNew)({ command: quote(command) });
}

/** Returns why a storage on which no disk was found may still have one. */
function describeDoubt(
  { choices, facts, saved }: PlanContext,
  { guest }: GuestDraft,
  storage: string,
): string | null {
  const maySurvive =
    guest.listed === undefined
      ? !installerStorages.includes(storage)
      : saved.storages.some(
          ({ name, hardware }) => name === storage && (hardware === 'remote' || hardware === 'cluster'),
        );
  if (!maySurvive) return null;
  const row = facts.storages.find((each) => each.storage === storage && each.available);
  if (row === undefined || choices.source !== choices.target) return messages.disksMaySurvive({ storage });
  return row.content.includes('images') && !facts.guests.has(guest.vmid)
    ? null
    : messages.notSearched({ storage, vmid: guest.vmid });
}
