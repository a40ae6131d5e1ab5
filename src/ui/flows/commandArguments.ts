import { type PresetOptions, presetOptionsSchema } from '../../contract/pages/pageElements.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';

/** Returns the ID of the record that a command was invoked on, or `null` if the model does not contain it. */
export function knownRecordId(model: FleetModel, argument: unknown): string | null {
  const id = rowIdOf(argument);
  return id !== null && model.record(id) !== undefined ? id : null;
}

/**
 * Returns the ID of the row that a command was invoked on. The argument is a tree element, or an ID from a link or
 * page.
 */
export function rowIdOf(argument: unknown): string | null {
  if (typeof argument === 'string') return argument;
  if (typeof argument !== 'object' || argument === null) return null;
  if ('id' in argument && typeof argument.id === 'string') return argument.id;
  // A page's context menu passes the attributes of the element under the pointer.
  if ('rowId' in argument && typeof argument.rowId === 'string') return argument.rowId;
  return null;
}

/** Returns the IDs of all selected rows, or of the row that the command was invoked on. */
export function rowIdsOf(argument: unknown, selection: unknown): string[] {
  const ids = (Array.isArray(selection) ? selection : [argument]).map(rowIdOf);
  return ids.filter((id): id is string => id !== null);
}

/** Returns a text that a page passed along with the row's ID, such as the name of a snapshot. */
export function argumentText(argument: unknown, name: string): string | undefined {
  const value: unknown =
    typeof argument === 'object' && argument !== null ? Reflect.get(argument, name) : undefined;
  return typeof value === 'string' && value !== '' ? value : undefined;
}

/** Returns the options of an operation that a button passed along with the row's ID. */
export function presetOptionsOf(argument: unknown): PresetOptions | undefined {
  const value: unknown =
    typeof argument === 'object' && argument !== null ? Reflect.get(argument, 'options') : undefined;
  return presetOptionsSchema.safeParse(value).data;
}
