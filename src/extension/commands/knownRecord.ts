import { type FleetModel, recordIdOfRow } from '../../domain/fleet/fleetModel.ts';
import { rowIdOf } from './commandRegistry.ts';

/** Returns the ID of the record that a command was invoked on, or `null` if the model does not contain it. */
export function knownRecordId(model: FleetModel, argument: unknown): string | null {
  const rowId = rowIdOf(argument);
  const id = rowId === null ? null : recordIdOfRow(rowId);
  return id !== null && model.record(id) !== undefined ? id : null;
}
