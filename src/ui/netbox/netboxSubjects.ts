import { toFleetId } from '../../domain/model/fleetIds.ts';

/** Maps the subjects of NetBox reports to fleet records. */

/** Maps the prefix of a NetBox report subject to the kind of fleet record. */
const recordKinds: Readonly<Record<string, string>> = { cluster: 'cluster', device: 'node', vm: 'guest' };

/** Converts a report subject such as `vm:prod/105` to a record ID; `null` if it is not a cluster, node or guest. */
export function recordIdForSubject(connectionId: string, subject: string): string | null {
  const colon = subject.indexOf(':');
  const kind = recordKinds[subject.slice(0, colon)];
  return kind === undefined ? null : toFleetId(connectionId, `${kind}:${subject.slice(colon + 1)}`);
}
