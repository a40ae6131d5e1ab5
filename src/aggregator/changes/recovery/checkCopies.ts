import { guestLabel } from '../../../contract/guestName.ts';
import { isSameIdentity } from '../../../pve/guestIdentity.ts';
import type { SavedGuest } from '../../collect/backups/backupInventory.ts';
import { blocked, note, warning } from '../preflight/findings.ts';
import { type CopyAddress, type CopyState, copyOf, describeConflict } from './copyReader.ts';
import { guestRecoveryMessages as messages } from './guestRecoveryMessages.ts';
import { identityOf, savedIdentityOf } from './lostGuests.ts';
import {
  addFindings,
  type GuestDraft,
  type InspectedDraft,
  isViable,
  type PlanContext,
} from './planContext.ts';

/** Decides what a guest's original and its existing copies mean for its recovery. */

/** Updates a guest's status. `fleetByMac` holds the last known guests of all clusters. */
export async function checkCopies(
  context: PlanContext,
  draft: GuestDraft,
  fleetByMac: ReadonlyMap<string | null, readonly SavedGuest[]>,
): Promise<void> {
  const { choices, copies } = context;
  const { guest, backup } = draft;
  const { vmid, kind } = guest;
  const identity = identityOf(guest, backup);
  const original = { cluster: choices.source, vmid, kind, identity };
  const own = context.earlier
    .filter((row) => row.vmid === vmid && isSameIdentity(row.originalIdentity, identity))
    .map(copyOf);
  // On a reinstalled host, a guest with the old VMID can only be a copy.
  const hasVanishedHere = guest.listed === undefined && choices.source === choices.target;
  const isOriginal = (other: CopyAddress): boolean =>
    !hasVanishedHere && other.cluster === original.cluster && other.vmid === vmid;
  const seen = new Set<string>();
  for (const address of [...own, ...findLookalikes(context, draft, fleetByMac)]) {
    const key = `${address.cluster}/${address.vmid}`;
    if (isOriginal(address) || seen.has(key)) continue;
    seen.add(key);
    if (applyCopy(context, draft, address, await copies.read(address), own.includes(address))) return;
  }
  if (!isViable(draft)) return;

  const state = await copies.read(original);
  if (hasVanishedHere && state.found !== undefined) return;
  draft.needsConfirmation ||= state.state === 'unknown';
  const conflict = describeConflict(state, original);
  if (conflict !== null) {
    draft.status = 'standby';
    addFindings(draft, note('original_active', conflict));
  } else if (state.found?.config.values.onboot === '1')
    addFindings(draft, warning('original_starts_at_boot', messages.originalStartsAtBoot()));
  if (state.state === 'unknown') checkSurvivingDisks(context, draft);
}

/** Returns the guests that may have been restored by other means. */
function findLookalikes(
  { facts, choices }: PlanContext,
  { guest, backup }: GuestDraft,
  fleetByMac: ReadonlyMap<string | null, readonly SavedGuest[]>,
): CopyAddress[] {
  const identity = backup === undefined ? identityOf(guest) : savedIdentityOf(backup);
  if (identity.name === null && identity.macs.length === 0) return [];
  const onTarget = [...facts.guests.values()]
    .filter(({ vmid, name }) => vmid === guest.vmid || (name !== null && name === identity.name))
    .map(({ vmid }) => ({ cluster: choices.target, vmid }));
  return [...onTarget, ...identity.macs.flatMap((mac) => fleetByMac.get(mac) ?? [])].map(
    ({ cluster, vmid }) => ({ cluster, vmid, kind: guest.kind, identity }),
  );
}

/** Returns whether the copy settles the guest's status. `isOwn`: an earlier recovery has restored it. */
function applyCopy(
  { choices }: PlanContext,
  draft: GuestDraft,
  address: CopyAddress,
  { state, found }: CopyState,
  isOwn: boolean,
): boolean {
  const isOnTarget = address.cluster === choices.target;
  const guest = guestLabel(address);
  if (state === 'gone' || (found === undefined && !isOwn)) return false;
  if (state === 'unknown') {
    draft.needsConfirmation = true;
    addFindings(draft, warning('copy_unknown', messages.copyUnknown()));
    return false;
  }
  const shouldUse = draft.guest.choices.use_existing ?? (isOwn || undefined);
  if (isOnTarget && found !== undefined && shouldUse && isViable(draft) && draft.existing === undefined) {
    draft.existing = { ...found, isRunning: state === 'running' };
    return false;
  }
  if (state !== 'stopped' || (isOnTarget && shouldUse && !isViable(draft))) {
    draft.status = 'recovered';
    // The caller may not be allowed to view a third cluster.
    const message = isOnTarget ? messages.copyExists({ guest }) : messages.copyElsewhere();
    draft.findings.splice(0, Number.POSITIVE_INFINITY, note('copy_exists', message, 'use_existing'));
    return true;
  }
  if (isOnTarget && shouldUse === undefined && draft.existing === undefined)
    addFindings(draft, blocked('copy_exists', messages.stoppedCopy({ guest }), 'use_existing'));
  else if (found?.config.values.onboot === '1')
    addFindings(draft, blocked('copy_starts_at_boot', messages.copyStartsAtBoot()));
  return false;
}

/** A restore would discard newer data that the remaining nodes still have. */
function checkSurvivingDisks({ sources }: PlanContext, draft: InspectedDraft): void {
  const { listed, choices, vmid, kind, node } = draft.guest;
  const best =
    listed && draft.existing === undefined ? sources.bestRecovery(listed, draft.backup.listEntry) : null;
  if (best?.kind !== 'sharedDisks' && (best?.kind !== 'replica' || best.newerBackup !== null)) return;
  const folder = kind === 'qemu' ? 'qemu-server' : 'lxc';
  const newNode = best.kind === 'replica' ? best.replica.target : 'NODE';
  const command = `mv /etc/pve/nodes/${node}/${folder}/${vmid}.conf /etc/pve/nodes/${newNode}/${folder}/`;
  const report = choices.backup === undefined ? blocked : warning;
  addFindings(draft, report('disks_survive', messages.disksSurvive({ command }), 'backup'));
}
