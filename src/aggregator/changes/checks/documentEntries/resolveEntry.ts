import { isVolumeKey } from '../../../../base/deviceKeys.ts';
import { parseDisk } from '../../../../base/guestDisk.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import type { ParsedDiff } from '../../../../contract/intent/diff.ts';
import { anyGuest, requiredIdentity } from '../../../../contract/intent/guestPayload.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { orNull } from '../../../../http/orNull.ts';
import { areOfOtherGuests, periodAt, toNodeSeconds } from '../../../collect/vmids/vmidTimeline.ts';
import { importedImage } from '../../execution/guestCalls/devices.ts';
import { resolveTagEdits } from '../../execution/guestCalls/tags.ts';
import type { GuestFacts } from '../../facts/cluster/clusterFacts.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { GuestState } from '../../facts/cluster/guestState.ts';
import { isBeingBuilt } from '../../facts/cluster/guestState.ts';
import { readTaskHistory } from '../../facts/cluster/taskHistory.ts';
import { newVmidFindings } from '../feasibility/newVmidFindings.ts';
import { blocked, type CheckResult, note, warning } from '../findings/checkResult.ts';
import { withBootDisk } from '../settings/bootDisk.ts';
import { duplicateDeviceFindings } from '../settings/duplicateDevices.ts';
import { hasIdentity, isGuestWithIdentity, readIdentityField } from '../settings/entryIdentity.ts';
import { guestChanges } from '../settings/guestChanges.ts';
import { desiredDisks } from '../settings/guestParams.ts';
import { desiredName, formatFields } from '../settings/optionChanges.ts';
import type { PreparedChange } from '../settings/preparedChange.ts';
import { blockedChange } from '../settings/preparedChange.ts';
import { toUpdate, withoutConversion } from '../settings/toUpdate.ts';
import { planFindingMessages } from './planFindingMessages.ts';
import { findTemplate } from './readTemplate.ts';
import { unappliedFindings, uncomparedNames } from './unappliedFindings.ts';

/** Decides what an entry means for the guest that has its VMID now, so that a document can be applied again and again. */

/** An entry, as it applies to the live cluster. */
export interface ResolvedEntry {
  /** The creation of a guest that exists has become an update. */
  readonly diff: ParsedDiff;
  /** The settings of the entry's own guest, including pending ones. Absent unless it exists and was read. */
  readonly settings?: GuestState['next'];
  /** What an apply will neither compare nor change on that guest. */
  readonly unapplied?: readonly CheckResult[];
  /** The names of the fields and settings that are not compared. */
  readonly uncompared?: readonly string[];
  /** The result, if no further check is needed. */
  readonly settled?: PreparedChange;
}

/** What earlier applies have done in a cluster. */
export interface EntryHistory {
  /** Returns whether a deletion of this VMID with this reason has already been carried out. */
  wasDeleted(vmid: number, reason: string): Promise<boolean>;
  /** Returns when an update without an `identity` was last applied to one of the same fields; `null` if none was. */
  lastAppliedMs(update: ParsedDiff): Promise<number | null>;
}

/** Limits the reads of one document. More would only queue up at Proxmox's three workers, and time out there. */
export const maxConcurrentEntries = 8;

/** Resolves an entry. A failed read blocks only this entry. */
export async function resolveEntry(
  diff: ParsedDiff,
  probe: ClusterProbe,
  history?: EntryHistory,
): Promise<ResolvedEntry> {
  const entry = await matchGuest(diff, probe, history);
  if (entry.settings === undefined || entry.diff.op !== 'update') return entry;
  return {
    ...entry,
    unapplied: unappliedFindings(diff, entry.diff, entry.settings),
    uncompared: uncomparedNames(diff, entry.diff, entry.settings),
  };
}

async function matchGuest(
  diff: ParsedDiff,
  probe: ClusterProbe,
  history?: EntryHistory,
): Promise<ResolvedEntry> {
  // A change from NetBox was matched through its NetBox object, and is sent once.
  if (diff.netboxId !== null) return { diff };
  try {
    const guest = (await probe.facts()).guests.get(diff.payload.vmid);
    if (guest?.node == null) return await resolveAbsent(diff, probe);
    const { node } = diff.payload;
    const identity = requiredIdentity(diff.payload);
    const isPlainUpdate = diff.op === 'update' && identity === undefined;
    if (diff.op === 'delete')
      return await resolveDeletion(diff, { ...guest, node: guest.node }, probe, history);
    if (guest.kind !== diff.kind) return identity === undefined ? { diff } : otherGuest(diff, guest);
    const reading = probe.followedGuestState(guest.node, guest.kind, guest.vmid);
    const state = await (isPlainUpdate ? orNull(reading) : reading);
    if (await hasChangedHands(diff, probe, history)) {
      const fields = { vmid: guest.vmid, guest: guestLabel(guest) };
      const own = state === null ? anyGuest : await readIdentityField(probe, guest.vmid, state.next);
      return refuse(
        diff,
        blocked('guest_replaced', planFindingMessages.changedHands({ ...fields, identity: own }), 'vmid'),
      );
    }
    if (state === null) return { diff };
    const name = desiredName(diff);
    const required = identity ?? (name === null ? null : `name=${name}`);
    // A guest that is known only by its name has another one once this entry has renamed it.
    const wasRenamed =
      identity?.startsWith('name=') === true && name !== null && hasIdentity(state.next, `name=${name}`);
    if (
      !isPlainUpdate &&
      !wasRenamed &&
      (required === null || !(await isGuestWithIdentity(probe, guest.vmid, state.next, required)))
    )
      return diff.op === 'create' && diff.isEnsure !== true ? { diff } : otherGuest(diff, guest);
    if (diff.op === 'create')
      return await resolveExisting(diff, { ...guest, node: guest.node }, state, probe);
    // The node of an update guards a change. If nothing is left to change, the guest may have moved.
    const hasOnlyMoved = node !== guest.node && isInLine(diff, state.next);
    return {
      diff: withoutConversion(
        hasOnlyMoved ? { ...diff, payload: { ...diff.payload, node: guest.node } } : diff,
        state.next,
      ),
      settings: state.next,
    };
  } catch (error) {
    if (!(error instanceof HttpFailure)) throw error;
    const exists = (await orNull(probe.facts()))?.guests.has(diff.payload.vmid) === true;
    return refuse(
      exists && diff.isEnsure === true ? { ...diff, op: 'update' } : diff,
      blocked('not_readable', planFindingMessages.dependencyUnreadable({ error: error.message })),
    );
  }
}

async function hasChangedHands(
  update: ParsedDiff,
  probe: ClusterProbe,
  history?: EntryHistory,
): Promise<boolean> {
  if (update.op !== 'update' || update.payload.identity !== undefined) return false;
  const appliedMs = (await history?.lastAppliedMs(update)) ?? null;
  if (appliedMs === null) return false;
  const timeline = (await readTaskHistory(probe)).timelines.of(update.payload.vmid);
  return areOfOtherGuests(periodAt(timeline, toNodeSeconds(timeline, appliedMs)), periodAt(timeline));
}

type PlacedGuestFacts = GuestFacts & { readonly node: string };

async function resolveAbsent(diff: ParsedDiff, probe: ClusterProbe): Promise<ResolvedEntry> {
  const { vmid, node } = diff.payload;
  const identity = requiredIdentity(diff.payload);
  if (diff.op === 'update' || !(await probe.isVmidFree(vmid))) return { diff };
  if (diff.op === 'delete')
    return {
      diff,
      settled: unchanged(diff, [note('already_deleted', planFindingMessages.alreadyDeleted.finding())]),
    };
  const [forbidden] = await newVmidFindings(probe, vmid);
  const vanished = forbidden ? planFindingMessages.guestVanishedForGood : planFindingMessages.guestVanished;
  if (identity !== undefined) return refuse(diff, blocked('guest_vanished', vanished({ vmid }), 'vmid'));
  if (forbidden && node === '') return refuse(diff, forbidden);
  return node === ''
    ? refuse(diff, blocked('node_missing', planFindingMessages.nodeMissing({ vmid }), 'vmid'))
    : { diff };
}

async function resolveDeletion(
  diff: ParsedDiff,
  guest: PlacedGuestFacts,
  probe: ClusterProbe,
  history?: EntryHistory,
): Promise<ResolvedEntry> {
  const { vmid } = diff.payload;
  const identity = requiredIdentity(diff.payload);
  const matches = async (required: string): Promise<boolean> =>
    guest.kind === diff.kind &&
    isGuestWithIdentity(
      probe,
      vmid,
      (await probe.guestConfig(guest.node, guest.kind, vmid)).values,
      required,
    );
  const isGone =
    identity === undefined
      ? diff.reason !== null && (await history?.wasDeleted(vmid, diff.reason))
      : !(await matches(identity));
  if (isGone)
    return {
      diff,
      settled: unchanged(diff, [
        warning(
          'vmid_reused',
          planFindingMessages.deletedAndReused.finding({ vmid, guest: guestLabel(guest) }),
          'vmid',
        ),
      ]),
    };
  const name = desiredName(diff);
  return identity !== undefined || name === null || (await matches(`name=${name}`))
    ? { diff }
    : otherGuest(diff, guest);
}

async function resolveExisting(
  creation: ParsedDiff,
  guest: PlacedGuestFacts,
  { live, next: settings }: GuestState,
  probe: ClusterProbe,
): Promise<ResolvedEntry> {
  const diff = toUpdate(creation, guest.node, settings);
  const label = guestLabel(guest);
  // A guest that is still being built is not finished, whatever its settings are so far.
  if (isBeingBuilt(live)) return { diff, settings };
  if (isInLine(diff, settings))
    return { diff, settings, ...(isInLine(diff, live) && { settled: unchanged(diff, []) }) };
  if (
    creation.isEnsure === true ||
    isUnfinishedCreation(creation, diff, settings) ||
    (await isUnfinishedClone(creation, diff, settings, probe))
  )
    return { diff, settings };
  const keys =
    formatFields(
      diff,
      guestChanges(diff, settings).changes.map(({ key }) => key),
    ) || 'disks';
  return {
    ...refuse(
      creation,
      blocked(
        'vmid_taken',
        planFindingMessages.existsWithOtherSettings({ guest: label, keys }),
        'op',
        'ensure',
      ),
    ),
    settings,
  };
}

/** Returns whether a guest with these settings has everything that an update asks for. */
export function isInLine(update: ParsedDiff, settings: GuestState['next']): boolean {
  const sized = withBootDisk(resolveTagEdits(update, settings.tags ?? ''), settings);
  if (sized === null) return false;
  const { changes, findings } = guestChanges(sized, settings);
  // A guest can have duplicate devices of its own.
  return changes.length === 0 && findings.length === duplicateDeviceFindings(update.kind, settings).length;
}

/** Imported disks are enlarged after the creation, and SMBIOS fields and a pool member's tags are set then. That may have failed. */
function isUnfinishedCreation(
  creation: ParsedDiff,
  update: ParsedDiff,
  settings: GuestState['next'],
): boolean {
  const { changes, params } = guestChanges(update, settings);
  const imported = desiredDisks(update.kind, update.payload).filter(
    (disk) => importedImage(disk) !== undefined,
  );
  const lacksTags = creation.payload.pool !== undefined && settings.tags === undefined;
  const hasOnlyUuid = creation.payload.smbios_uuid === undefined && !settings.smbios1?.includes(',');
  return changes
    .filter(({ key }) => key !== 'smbios1' || !hasOnlyUuid)
    .every(({ key }) =>
      key === 'tags' ? lacksTags : !(key in params) && imported.some((disk) => disk.key === key),
    );
}

/** A clone is configured after the copy. If that failed, every setting that differs still has the template's value. */
async function isUnfinishedClone(
  creation: ParsedDiff,
  update: ParsedDiff,
  settings: GuestState['next'],
  probe: ClusterProbe,
): Promise<boolean> {
  const { kind } = creation;
  const facts = await probe.facts();
  const vmid = findTemplate(creation, facts);
  const template = typeof vmid === 'number' ? facts.guests.get(vmid) : undefined;
  if (template?.node == null || template.kind !== kind) return false;
  const { values } = await probe.guestConfig(template.node, kind, template.vmid);
  const inherited = (key: string, value = ''): unknown =>
    isVolumeKey(key)
      ? parseDisk(key, value).sizeBytes
      : value
          .replace(/(?:[\dA-F]{2}:){5}[\dA-F]{2}|uuid=[\w-]{36}/i, '')
          .split(',')
          .sort()
          .join();
  return guestChanges(update, settings).changes.every(
    ({ key }) => inherited(key, settings[key]) === inherited(key, values[key]),
  );
}

function otherGuest(diff: ParsedDiff, guest: GuestFacts): ResolvedEntry {
  return refuse(
    diff,
    blocked(
      'guest_replaced',
      planFindingMessages.otherGuest({ vmid: guest.vmid, guest: guestLabel(guest) }),
      'vmid',
    ),
  );
}

function refuse(diff: ParsedDiff, ...findings: CheckResult[]): ResolvedEntry {
  return { diff, settled: blockedChange(findings, 'refused', desiredName(diff), diff.payload.node) };
}

function unchanged(diff: ParsedDiff, findings: readonly CheckResult[]): PreparedChange {
  return { ...blockedChange(findings, 'unchanged', desiredName(diff), diff.payload.node), isNoOp: true };
}
