import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { rowIdOf } from './commandRegistry.ts';

/** Returns the ID of the record that a command was invoked on, or `null` if the model does not contain it. */
export function knownRecordId(model: FleetModel, argument: unknown): string | null {
  const id = rowIdOf(argument);
  return id !== null && model.record(id) !== undefined ? id : null;
}
