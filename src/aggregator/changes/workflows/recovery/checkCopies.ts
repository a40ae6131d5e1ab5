import { groupBy } from '../../../../base/groupBy.ts';
import { joinSentences } from '../../../../base/text.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import { explain } from '../../../../contract/operate/findingCatalog.ts';
import { confirmGuestMessages } from '../../../../domain/alarms/rules/confirmGuestMessages.ts';
import { bootOffCommand } from '../../../../domain/backups/guestCommands.ts';
import type { SavedGuest } from '../../../collect/backups/backupInventory.ts';
import { deletionAfter, periodAt, restoreOf } from '../../../collect/vmids/vmidTimeline.ts';
import type { RecoveredGuest } from '../../../store/repositories/recoveryRepository.ts';
import { note, warning } from '../../checks/findings/checkResult.ts';
import { checkMessages } from '../../checks/findings/findingMessages.ts';
import {
  type CopyAddress,
  type CopyState,
  copyOf,
  describeConflict,
} from '../../checks/guards/duplicates/copyReader.ts';
import { copyRules } from '../../checks/guards/duplicates/recoveryRules.ts';
import { notChecked, toSeeAllGuests } from '../../checks/guards/notChecked.ts';
import { firstRefusal } from '../../checks/guards/rules.ts';
import { readTaskHistory } from '../../facts/cluster/taskHistory.ts';
import { listsAllGuests } from '../../facts/cluster/volumeUse.ts';
import { doubtLabels, guestRecoveryMessages as messages } from './guestRecoveryMessages.ts';
import { hasVanished, identityOf, isRecoveryOf, savedIdentityOf, wasRecoveredBeside } from './lostGuests.ts';
import { addFindings, doubtResult, type GuestDraft, isViable, type PlanContext } from './planContext.ts';
import { originalsInBlock } from './rootStep.ts';
import { sharedDiskMessages } from './sharedDiskMessages.ts';
import { checkSurvivingDisks } from './survivingDisks.ts';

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
  const acceptsUnproven = guest.choices.use_existing === true;
  const original = {
    acceptsUnproven,
    cluster: choices.source,
    vmid,
    kind,
    identity,
    hasVanished: hasVanished(guest, choices),
    seenAtSeconds: hasVanished(guest, choices) ? seenAtSecondsOf(context, draft) : undefined,
  };
  const rows = context.earlier.filter(
    (row) => isRecoveryOf(row, guest, backup) && !wasRecoveredBeside(row, guest),
  );
  if (await skipIfFinished(context, draft, rows)) return;
  // If the original has run since a recovery, that copy is as doubtful as any other.
  const isWholeSource = choices.source !== choices.target && choices.source_node === undefined;
  const lastRanMs = isWholeSource && guest.setup?.wasRunning === true ? guest.lastSeenMs : 0;
  const own = rows.filter(({ recovery }) => recovery.createdAtMs >= lastRanMs).map(restoredCopyOf);
  // On a reinstalled host, a guest with the old VMID can only be a copy.
  const hasVanishedHere = guest.listed === undefined && choices.source === choices.target;
  const isOriginal = (other: CopyAddress): boolean =>
    !hasVanishedHere && other.cluster === original.cluster && other.vmid === vmid;
  const seen = new Set<string>();
  for (const address of [
    ...own,
    ...rows.map(restoredCopyOf),
    ...findLookalikes(context, draft, fleetByMac),
  ]) {
    const key = `${address.cluster}/${address.vmid}`;
    if (isOriginal(address) || seen.has(key)) continue;
    seen.add(key);
    const copy = await copies.read({ ...withLostGuest(address, context, draft), acceptsUnproven });
    applyReplacement(context, draft, address, copy);
    if (await applyCopy(context, draft, address, copy, own.includes(address))) return;
  }

  // It is its own original.
  if (draft.move !== undefined) return;
  if (guest.isObsolete && !guest.isRequested && draft.existing === undefined)
    return skip(draft, messages.goneEarlier());
  const state = await copies.read(original);
  if (!hasVanishedHere) applyReplacement(context, draft, original, state);
  if (state.hasNamesake && !draft.existing?.isRunning) {
    draft.start &&= guest.choices.start === true;
    const text = (state.isUnproven ? messages.mayBeBack : messages.namesake)({ vmid });
    const doubt = state.isUnproven ? doubtLabels.mayBeBack() : doubtLabels.namesake();
    addFindings(draft, doubtResult('may_be_replaced', doubt, text));
  }
  const wasViable = isViable(draft);
  if (state.state === 'unknown' || state.state === 'gone') await checkSurvivingDisks(context, draft);
  if (!wasViable) return;
  if (!(await listsAllGuests(context.probe)))
    addFindings(
      draft,
      notChecked(context.probe.api, {
        finding: checkMessages.copiesUnchecked.finding(),
        code: 'copy_unknown',
        text: messages.copiesHidden(),
        needs: toSeeAllGuests,
        deletesNothing: true,
      }),
    );
  if (hasVanishedHere && state.found !== undefined) return;
  draft.needsConfirmation ||= state.state === 'unknown';
  const conflict = describeConflict(state, original);
  if (conflict !== null) {
    draft.status = 'standby';
    addFindings(draft, note('original_active', explain(checkMessages.originalActive.finding(), conflict)));
    return;
  }
  if (state.found !== undefined && draft.existing === undefined)
    addFindings(draft, warning('original_may_be_newer', messages.originalMayBeNewer.finding()));
  const isOnLostNode =
    state.state === 'unknown' && guest.listed !== undefined && choices.source === choices.target;
  if (isOnLostNode && guest.profile?.startsOnBoot !== false) draft.mayStartWithNode = true;
  if (state.found?.config.values.onboot === '1')
    addFindings(draft, warning('original_starts_at_boot', messages.originalStartsAtBoot.finding()));
}

/** A clone that has taken the VMID of an earlier recovery's copy is not that copy. */
function restoredCopyOf(row: RecoveredGuest): CopyAddress {
  return { ...copyOf(row), seenAtSeconds: row.recovery.createdAtMs / 1000 };
}

/** On the lost guest's own cluster, the timelines tell its copy from that of a clone with the same IDs. */
function withLostGuest(address: CopyAddress, { choices }: PlanContext, { guest }: GuestDraft): CopyAddress {
  const isKnown = address.cluster === choices.source && guest.lastSeenMs > 0;
  return isKnown ? { ...address, lost: guest } : address;
}

/** A cluster goes on listing the guests of an offline node. Without records, only its backup shows when a guest existed. */
function seenAtSecondsOf(
  { choices, sources }: PlanContext,
  { guest, backup }: GuestDraft,
): number | undefined {
  const offlineMs = guest.listed === undefined ? null : sources.offlineSinceMs(choices.source, guest.node);
  const seenMs = Math.min(guest.lastSeenMs, offlineMs ?? guest.lastSeenMs);
  return seenMs / 1000 || (backup?.listEntry.taken_at ?? undefined);
}

/** Keeps a guest off if a new guest has its MAC address. The caller may not be allowed to view another cluster. */
function applyReplacement(
  { choices }: PlanContext,
  draft: GuestDraft,
  address: CopyAddress,
  { replacement, isUnproven }: CopyState,
): void {
  if (replacement === undefined || draft.existing?.isRunning) return;
  draft.start &&= draft.guest.choices.start === true;
  const canConfirm = isUnproven && address.cluster === choices.source && address.vmid === draft.guest.vmid;
  const text =
    address.cluster === choices.target
      ? joinSentences(
          (isUnproven ? messages.mayBeSameGuest : messages.macReused)({ guest: guestLabel(address) }),
          canConfirm ? confirmGuestMessages.advice(address) : null,
        )
      : (isUnproven ? messages.mayBeSameGuestElsewhere : messages.macReusedElsewhere)();
  const result = doubtResult(
    'may_be_replaced',
    isUnproven ? doubtLabels.mayBeBack() : doubtLabels.macReused(),
    text,
  );
  addFindings(draft, draft.start && replacement === 'running' ? { ...result, verdict: 'blocked' } : result);
}

/** Says how the originals on a lost node are kept off: by the run's block for root, or else by one command for each node. */
export function warnOfOriginals(drafts: readonly GuestDraft[]): void {
  const inBlock = new Set(originalsInBlock(drafts).map(({ draft }) => draft));
  for (const draft of inBlock)
    addFindings(
      draft,
      note(
        'original_kept_off',
        sharedDiskMessages.keepsOriginalOff.finding({ node: draft.guest.node ?? '' }),
      ),
    );
  const affected = drafts.filter(
    (draft) => draft.mayStartWithNode && draft.status !== 'blocked' && !inBlock.has(draft),
  );
  for (const [node, group] of groupBy(affected, ({ guest }) => guest.node)) {
    const command = bootOffCommand(
      group.map(({ guest }) => guest),
      node,
    );
    const finding = warning('original_starts_at_boot', messages.turnOffOriginal.finding({ command }));
    for (const draft of group) addFindings(draft, { ...finding, commands: [command] });
  }
}

/** Returns the guests that may have been restored by other means. */
function findLookalikes(
  context: PlanContext,
  draft: GuestDraft,
  fleetByMac: ReadonlyMap<string | null, readonly SavedGuest[]>,
): CopyAddress[] {
  const { facts, choices } = context;
  const { guest, backup } = draft;
  const identity = backup === undefined ? identityOf(guest) : savedIdentityOf(backup);
  if (identity.name === null && identity.macs.length === 0) return [];
  const onTarget = [...facts.guests.values()]
    .filter(({ vmid, name }) => vmid === guest.vmid || (name !== null && name === identity.name))
    .map(({ vmid }) => ({ cluster: choices.target, vmid }));
  return [...onTarget, ...identity.macs.flatMap((mac) => fleetByMac.get(mac) ?? [])].map(
    ({ cluster, vmid }) => ({
      cluster,
      vmid,
      kind: guest.kind,
      identity,
      seenAtSeconds: seenAtSecondsOf(context, draft),
    }),
  );
}

/** Returns whether the copy settles the guest's status. `isOwn`: an earlier recovery has restored it. */
async function applyCopy(
  { choices }: PlanContext,
  draft: GuestDraft,
  address: CopyAddress,
  copy: CopyState,
  isOwn: boolean,
): Promise<boolean> {
  const isOnTarget = address.cluster === choices.target;
  const { state, found, isUnread } = copy;
  const shouldUse = draft.guest.choices.use_existing ?? (isOwn || undefined);
  const mayBeCopy = isOwn || found !== undefined || (isUnread && draft.start);
  if (state === 'gone' || !mayBeCopy) return false;
  const hasChosenBackup = draft.guest.choices.backup !== undefined;
  const canRestore: boolean = isViable(draft);
  const usesOtherCopy = draft.existing !== undefined;
  if (isOnTarget && found !== undefined && shouldUse && canRestore && !usesOtherCopy) {
    draft.existing = { ...found, isRunning: state === 'running' };
    if (hasChosenBackup)
      addFindings(draft, warning('backup_ignored', messages.backupIgnored.finding(), 'use_existing'));
    return false;
  }
  const facts = { isOwn, isOnTarget, shouldUse, canRestore, usesOtherCopy, hasChosenBackup };
  const finding = await firstRefusal(copyRules, {
    ...copy,
    ...facts,
    wouldStart: draft.start,
    guest: guestLabel(address),
  });
  if (finding?.verdict === 'permitted') {
    draft.status = 'recovered';
    draft.findings.splice(0, Number.POSITIVE_INFINITY, {
      ...finding,
      ...(!isOwn && !isOnTarget && { doubt: doubtLabels.onOtherCluster() }),
    });
    return true;
  }
  draft.needsConfirmation ||= finding?.verdict === 'warning';
  if (finding !== null) addFindings(draft, finding);
  return false;
}

/** Leaves out a guest whose copy has run since its loss, and was then stopped or deleted. Returns whether it did. */
async function skipIfFinished(
  context: PlanContext,
  draft: GuestDraft,
  rows: readonly RecoveredGuest[],
): Promise<boolean> {
  const { isRequested, lastSeenMs } = draft.guest;
  const started = rows.find(({ wasStarted }) => wasStarted);
  if (
    isRequested ||
    started?.recovery.target !== context.choices.target ||
    started.recovery.createdAtMs < lastSeenMs
  )
    return false;
  const { state } = await context.copies.read(withLostGuest(copyOf(started), context, draft));
  // If all copies are gone, the target may have been lost too.
  const wasDeleted =
    state === 'gone' &&
    (started.recovery.guests.some(({ newVmid }) => context.facts.guests.has(newVmid)) ||
      (await isDeletionLogged(context, draft, started)));
  if (!wasDeleted && state !== 'stopped') return false;
  skip(draft, messages.recoveredEarlier());
  return true;
}

/** Only a recovery in place asks this. On a spare cluster, users delete all copies in order to repeat a recovery. */
async function isDeletionLogged(
  { choices, probe }: PlanContext,
  { guest }: GuestDraft,
  copy: RecoveredGuest,
): Promise<boolean> {
  if (choices.source !== choices.target) return false;
  const tasks = await readTaskHistory(probe);
  const { vmid, kind } = copyOf(copy);
  const sinceSeconds = copy.recovery.createdAtMs / 1000;
  const deletion = deletionAfter(tasks.timelines.of(vmid), kind, sinceSeconds, guest.vmid);
  // Without the restore before it, the deletion may be that of a later guest.
  return (
    deletion !== undefined && restoreOf(periodAt(tasks.timelines.of(vmid), deletion.atSeconds)) !== undefined
  );
}

function skip(draft: GuestDraft, reason: string): void {
  draft.status = 'skipped';
  draft.findings.splice(
    0,
    Number.POSITIVE_INFINITY,
    warning('recovered_earlier', explain(messages.recoveredEarlier.finding(), reason), 'start'),
  );
}
