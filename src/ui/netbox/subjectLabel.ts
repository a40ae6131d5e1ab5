import { guestTitle } from '../../contract/guestName.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { nameText } from '../../domain/text/labels.ts';
import { recordIdForSubject } from './netboxSubjects.ts';

/** Returns the display name for a subject of a NetBox report, such as "web-1 (VM 105)" for `vm:prod/105`. */
export function subjectLabel(model: FleetModel, connectionId: string, subject: string): string {
  const id = recordIdForSubject(connectionId, subject) ?? '';
  const guest = model.guest(id);
  if (guest !== undefined) return guestTitle(guest);
  const cluster = model.clusterEntry(id);
  return cluster === undefined
    ? nameText(subject.slice(subject.indexOf(':') + 1))
    : clusterDisplayName(model, cluster);
}
