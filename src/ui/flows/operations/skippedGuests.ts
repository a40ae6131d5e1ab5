import { groupBy } from '../../../base/groupBy.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import { operations } from '../../../contract/operate/operations.ts';
import type { FleetModel } from '../../../domain/fleet/fleetModel.ts';
import { formatGuestLabel } from '../../changes/planText.ts';
import { availabilityOf } from '../../operations/availability.ts';
import type { GuestRowOperation } from '../../operations/operationChecks.ts';
import { operationCommandMessages } from './operationCommandMessages.ts';

/** A selected guest that an operation leaves out. */
export interface SkippedGuest {
  readonly guest: Guest;
  readonly reason: string;
}

/**
 * Returns why an operation leaves out a selected guest, or `null`. A lock is left to the server's live check, because
 * most locks end within seconds of the poll that saw them.
 */
export function reasonToSkip(model: FleetModel, operation: GuestRowOperation, id: string): string | null {
  const rejection = availabilityOf(model, id)(operation);
  return rejection?.remedy === null && model.guest(id)?.lock == null ? rejection.text : null;
}

/** Names every skipped guest, with one sentence for each reason. */
export function describeSkipped(operation: GuestRowOperation, skipped: readonly SkippedGuest[]): string {
  return [...groupBy(skipped, ({ reason }) => reason)]
    .map(([reason, group]) =>
      operationCommandMessages.notPossibleForGuest({
        operation: operations[operation].title,
        guest: group.map(({ guest }) => formatGuestLabel(guest)).join(', '),
        reason,
      }),
    )
    .join(' ');
}
