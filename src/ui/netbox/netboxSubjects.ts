import { toConsoleId } from '../../domain/model/fleetIds.ts';

/** Kinds of fleet records that NetBox has an object for, by the word that a report names them with. */
const recordKinds: Readonly<Record<string, string>> = { cluster: 'cluster', device: 'node', vm: 'guest' };

/** Console id of the record that a report calls `vm:prod/105`; `null` for what is no record of the fleet. */
export function recordOfSubject(connectionId: string, subject: string): string | null {
  const colon = subject.indexOf(':');
  const kind = recordKinds[subject.slice(0, colon)];
  return kind === undefined ? null : toConsoleId(connectionId, `${kind}:${subject.slice(colon + 1)}`);
}
