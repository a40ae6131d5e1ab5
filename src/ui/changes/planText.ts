import type { MessageFormat } from '../../base/messageCatalog.ts';
import { markLineBreaks, plainText } from '../../base/text.ts';
import { guestLabel, guestTitle } from '../../contract/guestName.ts';
import type { HaConsequence, PlanChange, PlanVerdict } from '../../contract/intent/plan.ts';
import { reasonCodes } from '../../contract/intent/reasonCodes.ts';
import type { RunItem } from '../../contract/intent/run.ts';
import { changeTextMessages } from './changeTextMessages.ts';

/** Formats the guests, changes and counts of a plan. */

type ChangedGuest = Pick<PlanVerdict | RunItem, 'kind' | 'vmid' | 'name'>;

/** Formats the guest that a change applies to: "VM 140 (web-4)", "CT 201". */
export function formatGuestLabel(guest: ChangedGuest): string {
  return formatGuest(guest, guestLabel);
}

/** Like {@link formatGuestLabel}, with the name first. */
export function formatGuestTitle(guest: ChangedGuest): string {
  return formatGuest(guest, guestTitle);
}

function formatGuest({ kind, vmid, name }: ChangedGuest, format: typeof guestLabel): string {
  // A storage, an HA group or an HA rule has only a name.
  if (!vmid && kind === 'unknown' && name) return plainText(name, 120);
  return format({ kind, vmid: vmid || changeTextMessages.missingVmid(), name });
}

/** Formats the change of one configuration key: "memory 512 → 1024". An added or removed key has no arrow. */
export function changeText({ key, before, after }: PlanChange, maxLength = 60): string {
  const truncate = (value: string): string => plainText(markLineBreaks(value), maxLength);
  if (before === null)
    return after === null ? plainText(key, 60) : `${plainText(key, 60)} ${truncate(after)}`;
  return after === null
    ? changeTextMessages.keyRemoved({ key: plainText(key, 60) })
    : `${plainText(key, 60)} ${truncate(before)} → ${truncate(after)}`;
}

/** Returns the server's description of an HA consequence, or a fallback if it sent none. */
export function haConsequenceText(consequence: HaConsequence): string {
  return plainText(
    consequence.message === ''
      ? changeTextMessages.haEffect({ id: consequence.id, effect: consequence.effect })
      : consequence.message,
  );
}

/** Returns the HA consequences that change something. */
export function haChanges(verdict: Pick<PlanVerdict, 'ha'>): HaConsequence[] {
  return verdict.ha.filter(({ effect }) => effect !== 'unchanged');
}

/** The number of changes of each kind in a plan. Blocked and unchanged guests are counted separately. */
export interface PlanCounts {
  readonly create: number;
  readonly update: number;
  readonly delete: number;
  readonly blocked: number;
  readonly noChange: number;
  readonly warnings: number;
  /** Operations or verdicts that this version does not recognize. */
  readonly unknown: number;
}

/** Counts the verdicts of a plan by kind. */
export function countVerdicts(verdicts: readonly PlanVerdict[]): PlanCounts {
  const counts = { create: 0, update: 0, delete: 0, blocked: 0, noChange: 0, warnings: 0, unknown: 0 };
  for (const verdict of verdicts) {
    if (verdict.verdict === 'blocked') counts.blocked += 1;
    else if (verdict.verdict === 'unknown' || verdict.op === 'unknown') counts.unknown += 1;
    else if (verdict.no_change) counts.noChange += 1;
    else counts[verdict.op] += 1;
    counts.warnings += warningsOf(verdict).length;
  }
  return counts;
}

/** Returns all warnings and advice about a change that can be applied. That a deletion requires approval is not a warning. */
export function warningsOf({ verdict, op, message, findings }: PlanVerdict): string[] {
  if (verdict !== 'warning' && verdict !== 'permitted') return [];
  const others = findings.filter((finding) => finding.verdict === 'warning' && finding.message !== message);
  const first = op === 'delete' || verdict === 'permitted' ? [] : [message ?? ''];
  return [...new Set([...first, ...others.map((finding) => finding.message)])];
}

/** Returns the number of changes that applying the plan would make. */
export function countChanges(counts: PlanCounts): number {
  return counts.create + counts.update + counts.delete;
}

/**
 * Formats all counts for the plan page: "2 to create, 1 to update, 1 unchanged". A plan is applied as a whole, so the
 * counts of a blocked plan avoid "to create": "Cannot be applied: 2 creations, 1 update (1 blocked)".
 *
 * @param isClusterDown whether the cluster currently rejects all changes, even permitted ones
 */
export function countsText(verdicts: readonly PlanVerdict[], isClusterDown: boolean): string {
  const counts = countVerdicts(verdicts);
  const requested = verdicts.filter(isAlreadyRequested).length;
  const differing = verdicts.filter(hasOnlyRemainingDrift).length;
  const others: LabeledCount[] = [
    [requested, changeTextMessages.alreadyRequestedCount],
    [counts.unknown, changeTextMessages.unrecognizedCount],
    [differing, changeTextMessages.differingCount],
    [counts.noChange - requested - differing, changeTextMessages.unchangedCount],
  ];
  if (counts.blocked === 0 && !(isClusterDown && countChanges(counts) > 0))
    return joinCounts([...changeCounts(counts), ...others]);
  const countIncludingBlocked = (op: 'create' | 'update' | 'delete'): number =>
    counts[op] + verdicts.filter((change) => change.op === op && change.verdict === 'blocked').length;
  const changes = joinCounts([
    [countIncludingBlocked('create'), changeTextMessages.creations],
    [countIncludingBlocked('update'), changeTextMessages.updates],
    [countIncludingBlocked('delete'), changeTextMessages.deleteCount],
    ...others,
  ]);
  return counts.blocked === 0
    ? changeTextMessages.notApplicable({ changes })
    : changeTextMessages.notApplicableWithBlocked({ changes, count: counts.blocked });
}

/** Whether a guest differs from its entry, but only in ways that an apply does not change. */
export function hasOnlyRemainingDrift({ no_change: isNoOp, verdict, findings }: PlanVerdict): boolean {
  return isNoOp && verdict === 'warning' && findings.some(({ code }) => code === reasonCodes.driftRemains);
}

/** Whether an entry was not compared, because its guest or pool could not be read. */
export function isUnreadable({ reason }: PlanVerdict): boolean {
  return ['not_readable', 'guest_unreadable', 'ha_unknown', 'pool_hidden'].includes(reason ?? '');
}

/** Whether a change is a deletion that an earlier request already covers. */
export function isAlreadyRequested({ op, no_change: isNoOp, verdict }: PlanVerdict): boolean {
  return op === 'delete' && isNoOp && (verdict === 'permitted' || verdict === 'warning');
}

/** Formats the changes and warnings for a confirmation: "2 to create, 1 deletion request, 1 warning". */
export function countsSummary(counts: PlanCounts): string {
  const changes = joinCounts(changeCounts(counts));
  return counts.warnings === 0
    ? changes
    : `${changes}, ${changeTextMessages.warningCount({ count: counts.warnings })}`;
}

type LabeledCount = readonly [count: number, format: MessageFormat<'count'>];

function changeCounts(counts: PlanCounts): LabeledCount[] {
  return [
    [counts.create, changeTextMessages.createCount],
    [counts.update, changeTextMessages.updateCount],
    [counts.delete, changeTextMessages.deleteCount],
  ];
}

function joinCounts(counts: readonly LabeledCount[]): string {
  const parts = counts.flatMap(([count, format]) => (count === 0 ? [] : [format({ count })]));
  return parts.length === 0 ? changeTextMessages.noChanges() : parts.join(', ');
}

/** Abbreviates the ID of a plan or run to six characters. */
export function shortId(id: string | null): string | null {
  return id === null || id === ''
    ? null
    : plainText(id, 60)
        .replace(/^sha256:/, '')
        .slice(0, 6);
}
