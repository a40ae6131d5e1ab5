import { formatNameList } from '../../base/format.ts';
import { compareNatural, plainText } from '../../base/text.ts';
import { guestLabel, ownName } from '../../contract/guestName.ts';
import type { Preview } from '../../contract/operate/consequences.ts';
import type { Finding } from '../../contract/operate/finding.ts';
import { about, toGuestSubject } from '../../contract/operate/findingCatalog.ts';
import type { StepCheck } from '../../contract/operate/operationRoutes.ts';
import { operations } from '../../contract/operate/operations.ts';
import type { ChangePreview } from '../../contract/pages/changePreview.ts';
import type { Confirmation } from '../changes/applyConfirmation.ts';
import { withPreview } from '../changes/applyConfirmation.ts';
import { consequenceFindings, sentenceFindings, unrankedWarning } from '../preview/releasedFindings.ts';
import { confirmButton } from '../preview/review.ts';
import { toPreview } from '../preview/toPreview.ts';
import type { GuestRowOperation } from './operationChecks.ts';
import { type ConfirmedGuest, impliedEffects, type OperationImpact } from './operationConfirmation.ts';
import { areRanked, canRun, stepFindings } from './stepChecks.ts';
import { stepFindingMessages as messages } from './stepFindingMessages.ts';

/** Builds the preview of an operation on guests. */

const maxNamedGuests = 20;
/** Their general warning only repeats the headline. */
const selfExplanatory: readonly GuestRowOperation[] = ['shutdown', 'reboot', 'migrate'];

/** What is known about an operation before it is confirmed. */
export interface CheckedOperation {
  readonly operation: GuestRowOperation;
  /** In the order of their steps. */
  readonly guests: readonly ConfirmedGuest[];
  readonly impact: OperationImpact;
  /** `null` if the checks failed. */
  readonly checks: readonly StepCheck[] | null;
  readonly consequences: Preview;
}

/** Returns the preview. The client's own sentences go into the details, unless the server has no findings. */
export function operationPreview(
  { operation, guests, impact, checks, consequences }: CheckedOperation,
  nowMs?: number,
): ChangePreview {
  const { downtime = operations[operation].warning ?? null, sideEffects = [] } = impact;
  const main = downtime === null ? [] : [downtime];
  const others = [...impliedEffects(operation, guests), ...sideEffects];
  const found = [
    ...(checks === null ? [messages.notChecked.finding()] : stepFindings(checks, guests)),
    ...consequenceFindings(consequences),
  ];
  const options = { nowMs, vmids: guests.map(({ vmid }) => vmid) };
  if (checks !== null && areRanked(checks)) {
    const ready = guests.filter((_guest, index) => checks[index] !== undefined && canRun(checks[index]));
    const implied = ready.flatMap((guest) => about(toGuestSubject(guest), impliedFindings(operation, guest)));
    const notes = [
      ...(selfExplanatory.includes(operation) ? [] : main),
      ...(operation === 'backup' ? sideEffects : []),
    ];
    return toPreview([...found, ...implied], { ...options, notes });
  }
  return toPreview(
    [...sentenceFindings(unrankedWarning, main), ...found, ...sentenceFindings('information', others)],
    options,
  );
}

/** Returns the less obvious things that Proxmox and HA do as part of an operation. */
function impliedFindings(operation: GuestRowOperation, { kind, haManaged }: ConfirmedGuest): Finding[] {
  if (operation === 'reboot' && kind === 'lxc') return [messages.forcedAfter.finding({ time: '60s' })];
  if (haManaged !== 'managed' || (operation !== 'shutdown' && operation !== 'stop')) return [];
  return [
    messages.keptStopped.finding(),
    ...(operation === 'shutdown' ? [messages.forcedAfter.finding({ time: '3m' })] : []),
  ];
}

/** Adds the preview to the confirmation of an operation, with the names of several guests. */
export function withOperationPreview(
  confirmation: Confirmation,
  checked: CheckedOperation,
  { nowMs, remarks }: { readonly nowMs?: number; readonly remarks?: readonly string[] } = {},
): Confirmation {
  const { operation, guests } = checked;
  const names = guests.map((guest) => plainText(ownName(guest) ?? guestLabel(guest), 60));
  names.sort(compareNatural);
  return withPreview(confirmation, {
    preview: operationPreview(checked, nowMs),
    subtitle: names.length > 1 ? formatNameList(names, maxNamedGuests) : undefined,
    remarks,
    button: confirmButton(operations[operation].title, stepFindings(checked.checks ?? [])),
  });
}
