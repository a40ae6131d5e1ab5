import type { SavedGuest } from '../../../collect/backups/backupInventory.ts';
import { findLookAlikes, lastIdentityOf } from '../../../collect/backups/backupInventory.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import { haStateOf } from '../../facts/cluster/clusterFacts.ts';
import { readTaskHistory } from '../../facts/cluster/taskHistory.ts';
import { readHaStatusSnapshot } from '../operations/haStatusSnapshot.ts';
import { assignChoices } from './assignChoices.ts';
import { findDoubts, isNewGuest, toDoubt } from './doubtfulGuests.ts';
import { guestRecoveryMessages as messages } from './guestRecoveryMessages.ts';
import { isKnownBackup, isOneGuest, isRecoveryOf, matchOf, vmidsOf } from './lostGuests.ts';
import type { Candidate, LostGuest, PlanContext, StorageGuest } from './planContext.ts';
import { movedFrom } from './selectMoves.ts';
import { readStorageGuests } from './storageGuests.ts';

/** Selects the guests of a recovery. One VMID can have had several guests, and one guest several VMIDs. */

/** Guests that vanished this long before a loss are not part of it, unless they are still lost. */
const maxVanishedMs = 30 * 86_400_000;

/** The guests of one loss can be noticed in several steps. */
const maxLossDurationMs = 5 * 60_000;

/** Rejects with a 422 `ChangeRejectedError` if the choices name an unknown guest, or one guest twice. */
export async function selectLostGuests(context: PlanContext): Promise<LostGuest[]> {
  const { choices, saved, nodes, isDrill } = context;
  const { source, target, source_node: lostNode, only } = choices;
  const from = choices.use_shared_disks ? movedFrom(context) : undefined;
  // An earlier run, or root, may have moved a guest without starting it.
  const down = from === undefined ? [] : context.sources.downVmids(source, from);
  const services = from === undefined ? [] : (await readHaStatusSnapshot(context.probe.api)).services;
  const frozen = new Set(
    [...services].flatMap(([sid, { node }]) => (node === from ? Number(sid.split(':')[1]) : [])),
  );
  const isLeftBehind = ({ vmid }: Candidate): boolean =>
    context.facts.guests.get(vmid)?.haState === 'freeze'
      ? frozen.has(vmid)
      : down.includes(vmid) && [null, 'ignored'].includes(haStateOf(context.facts, vmid) ?? null);
  const isLiving = (guest: Candidate): boolean =>
    source === target &&
    !isDrill &&
    guest.node !== lostNode &&
    nodes.includes(guest.node ?? '') &&
    !isLeftBehind(guest);
  const listed = saved.guests.map((row) => ({ ...toCandidate(row, saved.lastSeenMs), listed: row }));
  const vanished = vanishedGuests(context);
  // On a reinstalled node, such a guest is a new one or a copy.
  const isSuccessor = (guest: Candidate): boolean =>
    source === target &&
    !isDrill &&
    context.facts.nodes.some(({ name, online }) => name === guest.node && online === true) &&
    vanished.some((row) => row.node === guest.node && (row.vmid === guest.vmid || isOneGuest(row, guest)));
  const recorded = mergeRecords(
    [...listed.filter((row) => !isLiving(row) && !isSuccessor(row)), ...vanished].filter(
      (row) => only !== undefined || (lostNode ?? row.node) === row.node || isLeftBehind(row),
    ),
  );
  const all =
    choices.from_storage === undefined && !choices.from_backups
      ? recorded
      : await addStorageGuests(context, recorded);
  const named = only?.flatMap((vmid) => {
    const found = [
      all.filter((row) => row.vmid === vmid),
      all.filter(({ formerVmids }) => formerVmids.includes(vmid)),
      listed.filter((row) => row.vmid === vmid),
    ].find(({ length }) => length > 0);
    if (found !== undefined) return found;
    throw new ChangeRejectedError(422, 'guest_unknown', messages.guestUnknown({ vmid, source }));
  });
  return assignChoices([...new Set(named ?? all)], choices);
}

function toCandidate(row: SavedGuest, lastSeenMs: number): Candidate {
  const { copies = [], formerVmids = [] } = row;
  return {
    ...row,
    kind: row.kind === 'lxc' ? 'lxc' : 'qemu',
    identity: lastIdentityOf(row),
    copies,
    formerVmids,
    lastSeenMs,
  };
}

function vanishedGuests({ choices, saved, earlier, sources, facts }: PlanContext): Candidate[] {
  const { source, target, only } = choices;
  const lastVanishedMs = Math.max(...saved.vanished.map((row) => row.lastSeenMs));
  const isInPlace = source === target && choices.source_node === undefined;
  const oldestMs = (isInPlace ? lastVanishedMs : saved.lastSeenMs) - maxVanishedMs;
  const lastLossMs = sources.errorOf(source) === null ? lastVanishedMs : saved.lastSeenMs;
  const lookAlikes = findLookAlikes(saved.vanished);
  return saved.vanished.flatMap((row) => {
    if (lookAlikes.has(row)) return [];
    const { loss, lastSeenMs } = row;
    const guest = toCandidate(row, lastSeenMs);
    if (loss === 'confirmed') return guest;
    if (loss === 'dismissed') return only === undefined ? [] : { ...guest, isObsolete: true };
    const back = earlier.find(
      (copy) =>
        copy.recovery.target === source &&
        copy.recovery.createdAtMs >= lastSeenMs &&
        isRecoveryOf(copy, guest),
    );
    if (lastSeenMs <= oldestMs || (back !== undefined && source !== target)) return [];
    const closedAtMs = back?.recovery.createdAtMs ?? lastSeenMs + maxLossDurationMs;
    // It was back, by a recovery or by hand, and has left again without a loss. The task of its deletion may be gone.
    const isStillBack = (): boolean =>
      back === undefined
        ? saved.guests.some((other) => isOneGuest(toCandidate(other, saved.lastSeenMs), guest))
        : facts.guests.has(back.newVmid);
    const hasLeft = choices.from_backups === true && loss === 'closed' && !isStillBack();
    return {
      ...guest,
      isObsolete: loss === 'closed' && closedAtMs < lastLossMs,
      ...(hasLeft && { doubt: toDoubt('may_be_deleted', 'notRecorded') }),
    };
  });
}

/** Keeps the latest record of each guest. Records from the same moment are of different guests, such as a copy and its original. */
function mergeRecords(rows: readonly Candidate[]): Candidate[] {
  const isBlank = (row: Candidate): number => Number(row.profile == null && !hasBackup(row));
  const guests: Candidate[] = [];
  for (const row of rows.toSorted((a, b) => isBlank(a) - isBlank(b) || b.lastSeenMs - a.lastSeenMs)) {
    const index = guests.findIndex(
      (later) => (later.lastSeenMs !== row.lastSeenMs || later.vmid === row.vmid) && isOneGuest(later, row),
    );
    const later = guests[index];
    if (later === undefined) guests.push(row);
    else
      guests[index] = { ...withVmids(later, vmidsOf(row)), copies: (hasBackup(later) ? later : row).copies };
  }
  const rank = (row: Candidate): number => (row.isObsolete ? 2 : Number(!hasBackup(row)));
  return guests.sort((a, b) => rank(a) - rank(b));
}

function hasBackup({ copies }: Candidate): boolean {
  return copies.some(({ backup }) => backup !== null);
}

function withVmids(guest: Candidate, vmids: readonly (number | null)[]): Candidate {
  const others = vmids.flatMap((vmid) => (vmid === null || vmid === guest.vmid ? [] : vmid));
  return { ...guest, formerVmids: [...new Set([...guest.formerVmids, ...others])] };
}

async function addStorageGuests(context: PlanContext, recorded: readonly Candidate[]): Promise<Candidate[]> {
  const { choices, probe, saved } = context;
  const found = await readStorageGuests(context);
  const tasks = choices.source === choices.target ? await readTaskHistory(probe) : null;
  const doubts = await findDoubts(context, found, tasks);
  // A cluster still lists the guests of an offline node, but not the tasks that have deleted others.
  const hasOfflineNode = tasks !== null && context.facts.nodes.some(({ online }) => online === false);
  const areLostGuestsKnown = saved.hasAllGuests && (recorded.length > 0 || hasOfflineNode);
  const guests = [...recorded];
  const unrecorded: Candidate[] = [];
  for (const series of found) {
    const { vmid, kind, identity, backups } = series;
    const vmids = backups.map((backup) => backup.vmid);
    const owners = guests.filter((row) => isRecordOf(row, series, found));
    const owner = owners.find((row) => row.vmid === vmid) ?? owners[0];
    if (owner !== undefined) {
      guests[guests.indexOf(owner)] = withVmids({ series, ...owner }, vmids);
      continue;
    }
    // Without a creation task, it may be a copy that `root` has put back.
    const hasRival = [...found, ...recorded].some((other) => other !== series && other.vmid === vmid);
    const { start = null } = tasks?.currentPeriodOf(vmid).line ?? {};
    if (isNewGuest(context, series, tasks) && (hasRival || start === 'created' || start === 'cloned'))
      continue;
    const doubt =
      doubts.get(series) ?? (areLostGuestsKnown ? toDoubt('may_be_deleted', 'notRecorded') : undefined);
    const name = identity?.name ?? null;
    const node = choices.source_node ?? null;
    unrecorded.push(
      withVmids(
        { vmid, kind, name, node, identity, series, doubt, copies: [], formerVmids: [], lastSeenMs: 0 },
        vmids,
      ),
    );
  }
  return [...guests, ...unrecorded];
}

function isRecordOf(guest: Candidate, series: StorageGuest, all: readonly StorageGuest[]): boolean {
  // A record without generated IDs fits several guests, but stands for only one.
  if (guest.series?.vmid === series.vmid && guest.profile == null) return false;
  // A copy that was backed up beside the guest has a series of its own.
  if (isOneGuest(guest, series))
    return (
      guest.vmid === series.vmid ||
      !all.some((other) => other.vmid === guest.vmid && isOneGuest(guest, other))
    );
  return (
    (guest.vmid === series.vmid || guest.formerVmids.includes(series.vmid)) &&
    series.identity !== null &&
    matchOf(guest, series.identity) !== 'different' &&
    series.backups.some((backup) => isKnownBackup(guest, backup))
  );
}
