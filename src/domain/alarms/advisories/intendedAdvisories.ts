import { intendedKinds, isMarkedPerGuest } from '../../../contract/model/alarms/intendedAdvisory.ts';
import type { ActionButton } from '../../../contract/pages/pageElements.ts';
import type { AlarmSource } from '../alarmSource.ts';
import { vmidOf } from '../guestNames.ts';
import { intendedMessages } from './advisoryMessages.ts';

/** The lasting advisories that a user can mark as intended. */

/** Returns the button that marks an advisory as intended for these guests, if its kind can be marked. */
export function intendedButtons(
  source: AlarmSource,
  clusterId: string,
  advisoryKind: string,
  guestIds: readonly string[],
): ActionButton[] {
  const kind = intendedKinds.find((each) => each === advisoryKind);
  if (kind === undefined) return [];
  // Only the lack of a job can be intended among the reasons for this kind.
  const uncovered = new Set(source.cluster(clusterId)?.backups?.uncoveredVmids);
  const ids = guestIds.filter((id) => kind !== 'backupsAtRisk' || uncovered.has(vmidOf(id)));
  if (isMarkedPerGuest(kind) && ids.length === 0) return [];
  const label = `${intendedMessages[kind]()}${ids.length > 1 ? '…' : ''}`;
  return [{ label, action: { kind: 'markIntended', id: clusterId, advisory: kind, ids } }];
}
