import { type DeclaredLocation, locationSchema } from '../../contract/config/locationConfig.ts';
import { parseRows } from '../../contract/schemas/lenient.ts';

/** Returns the declared locations. An invalid entry is marked in the settings file, and must not stop the monitoring. */
export function locationSettings(read: (name: string) => unknown): DeclaredLocation[] {
  return parseRows(locationSchema, read('locations')).rows;
}
