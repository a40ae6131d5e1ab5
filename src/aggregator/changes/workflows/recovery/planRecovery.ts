import { forEachBounded } from '../../../../base/forEachBounded.ts';
import { groupBy } from '../../../../base/groupBy.ts';
import type { ExplainedFinding } from '../../../../contract/operate/findingCatalog.ts';
import { attachedPrefix } from '../../../../domain/backups/attachCommand.ts';
import { LostHardware } from '../../../../domain/hardware/lostHardware.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { storageAliases } from '../../../../pve/restoreLog.ts';
import type { SavedGuest } from '../../../collect/backups/backupInventory.ts';
import { listingsByVmid } from '../../../collect/backups/backupListing.ts';
import type { StorageConfig } from '../../../collect/storage/storageSites.ts';
import { blocked } from '../../checks/findings/checkResult.ts';
import { readListings } from '../../checks/restore/backupList.ts';
import { haStateOf } from '../../facts/cluster/clusterFacts.ts';
import { checkBackupSurvival } from './backupSurvival.ts';
import { checkCopies, warnOfOriginals } from './checkCopies.ts';
import { checkFirewall } from './checkFirewall.ts';
import { chooseBackup } from './chooseBackup.ts';
import { foreseeRights } from './foreseeRights.ts';
import { guestRecoveryMessages as messages } from './guestRecoveryMessages.ts';
import { wasInUse } from './lostGuests.ts';
import { findLostSettings } from './lostSettings.ts';
import { MissingRights } from './missingRights.ts';
import { placeGuest } from './placeGuest.ts';
import { placeMove } from './placeMove.ts';
import {
  addFindings,
  type GuestDraft,
  type InspectedDraft,
  isMoved,
  isMoving,
  isPlaced,
  isViable,
  type NodeLookup,
  type PlanContext,
  sizeOf,
  startupOf,
} from './planContext.ts';
import { planSettings } from './planSettings.ts';
import { isFinished } from './runSteps.ts';
import { selectLostGuests } from './selectGuests.ts';
import { selectMoves } from './selectMoves.ts';
import { startServersFirst } from './startServersFirst.ts';
import { markSuperseded } from './supersededGuests.ts';
import type { TargetListing } from './targetBackups.ts';
import { TargetBackups } from './targetBackups.ts';
import { TargetRoom } from './targetRoom.ts';

/** Plans the recovery of many guests, without changing anything. */

const maxConcurrentGuests = 8;

export interface DraftPlan {
  readonly context: PlanContext;
  readonly room: TargetRoom;
  /** In their start order. */
  readonly drafts: readonly GuestDraft[];
  /** The storages of the target that show the old backups. */
  readonly restoredFrom: ReadonlySet<string>;
  /** The storages that a reinstalled target had, and lacks now. */
  readonly missingStorages: readonly StorageConfig[];
  /** What concerns several guests. */
  readonly warnings: readonly ExplainedFinding[];
  /** Why the target's list of backups may be incomplete. */
  readonly problems: readonly string[];
}

export interface PlanInputs
  extends Pick<
    PlanContext,
    'choices' | 'isDrill' | 'actor' | 'target' | 'probe' | 'sources' | 'copies' | 'tests' | 'earlier'
  > {
  /** The VMIDs that unfinished runs will create on the target. */
  readonly queuedVmids: readonly (number | null)[];
}

/** Rejects with `HttpFailure` if the target cannot be read, and with a 422 `ChangeRejectedError` for invalid choices. */
export async function planRecovery(inputs: PlanInputs): Promise<DraftPlan> {
  const { choices, sources, isDrill, probe } = inputs;
  const [facts, saved, lists] = await Promise.all([
    probe.facts(),
    sources.readSaved(choices.source),
    readListings(probe, {}),
    inputs.copies.probeOf(choices.source),
  ]);
  const lostNode = choices.source === choices.target ? choices.source_node : undefined;
  // A node that was reinstalled is online again, and takes its guests back.
  const isLost = (node: string): boolean =>
    node === lostNode && facts.nodes.length > 1 && saved.guests.some((guest) => guest.node === node);
  const nodes = facts.nodes.flatMap(({ name, online }) => (online === true && !isLost(name) ? name : []));
  const listings = new Map<number, TargetListing[]>();
  for (const list of lists.listings.filter(({ isShared, node }) => isShared || !isLost(node)))
    for (const [vmid, own] of listingsByVmid(list))
      listings.set(vmid, [...(listings.get(vmid) ?? []), { ...list, ...own }]);
  const hardware = saved.map && new LostHardware({ node: choices.source_node }, saved.map);
  const orphans = await Promise.all(nodes.map((node) => probe.orphanedVolumes(node)));
  const backups = new TargetBackups(probe, listings.size);
  const jobs = (await probe.backupJobs())?.filter(({ enabled }) => enabled !== false) ?? [];
  const context: PlanContext = {
    ...inputs,
    rights: new MissingRights(inputs.actor, probe),
    facts,
    saved,
    hardware,
    orphans,
    nodes,
    listings,
    searchedStorages: new Set(
      lists.problems.length === 0 ? lists.listings.map(({ storage }) => storage) : [],
    ),
    backups,
    jobs,
  };

  const [room, drafts] = await Promise.all([TargetRoom.read(context), inspectGuests(context)]);
  const warnings = isDrill ? [] : await checkFirewall(context, drafts);
  sortByStart(drafts);
  const placedOn = new Map<number, string>();
  const nodeOf: NodeLookup = (vmid) =>
    placedOn.get(vmid) ??
    (choices.source === choices.target
      ? nodes.find((node) => node === facts.guests.get(vmid)?.node)
      : undefined);
  for (const draft of drafts.filter(isMoving)) {
    await placeMove(context, room, draft, nodeOf);
    if (isMoved(draft)) placedOn.set(draft.guest.vmid, draft.placement.node);
  }
  for (const [draft, vmid] of await assignVmids(context, drafts, inputs.queuedVmids)) {
    await placeGuest(context, room, draft, vmid, nodeOf);
    if (isPlaced(draft)) placedOn.set(draft.guest.vmid, draft.placement.node);
  }
  const placed = drafts.filter(isPlaced);
  const configs = (await probe.storageConfigs()) ?? [];
  const restoredFrom = new Set(
    drafts.flatMap(({ backup }) => (backup ? storageAliases(backup.listEntry.storage, configs) : [])),
  );
  if (!isDrill) await planSettings(context, placed, nodeOf, restoredFrom);
  for (const draft of placed) if (isFinished(draft)) draft.status = 'recovered';
  await foreseeRights(
    context,
    drafts,
    lists.problems.some(({ code }) => code === 'backups_hidden'),
  );
  warnOfOriginals(drafts);
  const isReinstalled =
    choices.source === choices.target &&
    drafts.some(
      ({ guest, status }) => guest.listed === undefined && (status === 'ready' || status === 'blocked'),
    );
  const formerStorages = isReinstalled ? await sources.readStorages(choices.source) : [];
  const present = new Set([
    ...configs.map(({ name }) => name),
    ...facts.storages.map(({ storage }) => storage),
  ]);
  return {
    missingStorages: formerStorages.filter(
      ({ name }) => !present.has(name) && !present.has(attachedPrefix + name),
    ),
    context,
    room,
    drafts,
    restoredFrom,
    warnings,
    problems: lists.problems.map(({ message }) => message),
  };
}

async function inspectGuests(context: PlanContext): Promise<GuestDraft[]> {
  const fleetByMac = new Map<string | null, SavedGuest[]>();
  for (const row of context.sources.fleetGuests())
    for (const { mac } of row.profile?.networks ?? [])
      fleetByMac.set(mac, [...(fleetByMac.get(mac) ?? []), row]);
  const drafts = (await selectLostGuests(context)).map(
    (guest): GuestDraft => ({
      guest,
      status: guest.choices.skip === true ? 'skipped' : 'ready',
      findings: [],
      settings: [],
      followUps: [],
      alternatives: [],
      hasForeignBackups: false,
      needsConfirmation: false,
      start: false,
    }),
  );
  await selectMoves(context, drafts);
  await forEachBounded(
    drafts.filter(({ status, move }) => status === 'ready' && move === undefined),
    maxConcurrentGuests,
    async (draft) => {
      try {
        await Promise.all([
          chooseBackup(context, draft),
          context.probe.isVmidFree(draft.guest.choices.new_vmid ?? draft.guest.vmid),
        ]);
      } catch (error) {
        if (!(error instanceof HttpFailure)) throw error;
        return addFindings(
          draft,
          blocked('backup_unreachable', messages.backupUnreadable({ error: error.message })),
        );
      }
      const { guest, backup } = draft;
      if (backup !== undefined && backup.config.values.template !== '1')
        draft.start = guest.choices.start ?? (guest.doubt === undefined && wasInUse(guest, backup));
    },
  );
  markSuperseded(
    context,
    drafts.filter(({ move }) => move === undefined),
  );
  await forEachBounded(
    drafts.filter(({ status }) => status !== 'skipped'),
    maxConcurrentGuests,
    async (draft) => {
      if (!context.isDrill) await checkCopies(context, draft, fleetByMac);
      const { guest, existing, backup } = draft;
      const couldStart =
        draft.status !== 'recovered' && !existing?.isRunning && backup?.config.values.template !== '1';
      if (guest.doubt !== undefined && couldStart) addFindings(draft, guest.doubt);
      if (!isViable(draft)) return;
      if (existing === undefined && !context.isDrill)
        addFindings(draft, ...(await findLostSettings(context, guest, draft.backup)));
      await checkBackupSurvival(context, draft);
    },
  );
  // The copies of a drill have no network, and so serve nothing.
  if (!context.isDrill) startServersFirst(drafts, context.saved.map);
  return drafts;
}

/** Within a group, small guests come first, so that they do not wait for a long restore. */
function sortByStart(drafts: GuestDraft[]): void {
  const diskBytes = ({ backup }: GuestDraft): number => (backup ? sizeOf(backup).diskBytes : 0);
  drafts.sort(
    (a, b) =>
      Number(b.start) - Number(a.start) ||
      startupOf(a).order - startupOf(b).order ||
      diskBytes(a) - diskBytes(b) ||
      a.guest.vmid - b.guest.vmid,
  );
}

/** Returns the guests to place with their VMIDs. Those with a fixed node, an early start or much memory choose first. */
async function assignVmids(
  { probe, facts, listings, isDrill, saved, orphans }: PlanContext,
  drafts: readonly GuestDraft[],
  queued: PlanInputs['queuedVmids'],
): Promise<[InspectedDraft, number][]> {
  const requested = groupBy(drafts.filter(isViable), ({ guest }) => guest.choices.new_vmid ?? null);
  const lost = [...saved.guests, ...saved.vanished].map(({ vmid }) => vmid);
  const withVolumes = new Set(orphans.flatMap(({ byVmid }) => [...byVmid.keys()]));
  const reserved = new Set([...queued, ...withVolumes, ...requested.keys(), ...listings.keys(), ...lost]);
  const assigned: [InspectedDraft, number][] = [];
  for (const draft of drafts.filter(isViable)) {
    const { vmid: own, choices } = draft.guest;
    const isContested =
      draft.hasForeignBackups ||
      // Its backups would mix with those that the other host still makes.
      (draft.guest.doubt?.code === 'may_run_elsewhere' && !draft.start) ||
      assigned.some(([, taken]) => taken === own) ||
      withVolumes.has(own) ||
      requested.has(own) ||
      queued.includes(own) ||
      haStateOf(facts, own) != null;
    let vmid = isDrill ? undefined : (draft.existing?.vmid ?? choices.new_vmid);
    if (vmid !== undefined && (requested.get(vmid)?.length ?? 0) > 1) {
      addFindings(draft, blocked('vmid_taken', messages.vmidRepeated({ vmid }), 'new_vmid'));
      continue;
    }
    vmid ??=
      !isDrill && !isContested && (await probe.vmidState(own)) === 'available'
        ? own
        : await probe.nextVmid(reserved);
    reserved.add(vmid);
    assigned.push([draft, vmid]);
  }
  const isFree = ({ guest, existing }: GuestDraft): number =>
    Number(!existing && guest.choices.node === undefined);
  return assigned.sort(
    ([a], [b]) =>
      Number(a.status === 'standby') - Number(b.status === 'standby') ||
      isFree(a) - isFree(b) ||
      Number(b.start) - Number(a.start) ||
      startupOf(a).order - startupOf(b).order ||
      sizeOf(b.backup).memoryBytes - sizeOf(a.backup).memoryBytes,
  );
}
