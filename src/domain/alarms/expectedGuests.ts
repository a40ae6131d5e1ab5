import { unexpectedStopReason } from '../states/guestStates.ts';
import { requestedStateOf } from '../states/haResourceStates.ts';
import type { AlarmGuest } from './alarm.ts';
import type { AlarmContext } from './alarmContext.ts';
import { toAlarmGuests } from './guestNames.ts';

/**
 * Returns the guests that are or should be running, sorted by VMID. These are all but the templates and the guests that
 * were stopped on purpose.
 *
 * @param nodes the names of the nodes to consider. Default: all.
 */
export function expectedGuests(
  input: Pick<AlarmContext, 'source' | 'entry'>,
  nodes?: readonly string[],
): AlarmGuest[] {
  const { source, entry } = input;
  const index = source.index(entry.id);
  const ids = nodes?.flatMap((node) => [...index.guestsOn(node)]) ?? [...index.ids.guest];
  return toAlarmGuests(
    source,
    ids.filter((id) => isExpectedToRun(input, id)),
  );
}

function isExpectedToRun({ source, entry }: Pick<AlarmContext, 'source' | 'entry'>, id: string): boolean {
  const guest = source.guest(id);
  if (guest === undefined || guest.template) return false;
  // The transition keeps the last status of a guest whose status has become unknown.
  const transition = source.transitionOf(id);
  if (transition?.status !== 'stopped') return true;
  const resource = source.resource(source.resourceIdOf(id) ?? '');
  if (resource !== undefined) return requestedStateOf(resource) === 'started';
  if (unexpectedStopReason({ ...guest, status: 'stopped' }, entry.record) !== null) return true;
  if (transition.sinceMs === null) return false;
  if (entry.record.unexplainedStops.includes(guest.vmid)) return true;
  const nodeId = source.nodeId(entry.id, guest.node ?? '');
  return (
    source.nodeShutdown(nodeId) !== undefined ||
    (source.outageOf(nodeId)?.runningGuests ?? source.returnOf(nodeId)?.stoppedGuests)?.has(id) === true
  );
}
