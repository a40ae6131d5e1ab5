import { deepEqual } from '../../../base/deepEqual.ts';
import { RevisionCache } from '../../model/revisionCache.ts';
import { unexpectedStopReason } from '../../states/guestStates.ts';
import { requestedStateOf } from '../../states/haResourceStates.ts';
import type { AlarmGuest } from '../alarm.ts';
import type { AlarmContext } from '../alarmContext.ts';
import { toAlarmGuests } from '../guestNames.ts';

/** Finds the guests that are running or should be running. */

/** The guests of some nodes, without templates. */
interface GuestSelection {
  readonly guests: readonly AlarmGuest[];
  /**
   * The ids of the stopped guests, by node. Whether they should be running depends on data outside the index, so it is
   * rechecked on every call.
   */
  readonly stopped: ReadonlyMap<string, readonly string[]>;
  last: { readonly excluded: readonly string[]; readonly guests: readonly AlarmGuest[] } | null;
}

/**
 * Caches the guest lists, because rules run several times per poll and an alarm can name thousands of guests that
 * rarely change.
 */
const selections = new RevisionCache<GuestSelection>();

/**
 * Returns the guests that are or should be running, sorted by VMID. Templates and guests that were stopped on purpose
 * are excluded. The same array instance is returned until its contents change.
 *
 * @param nodes the names of the nodes to consider. Default: all.
 */
export function expectedGuests(
  input: Pick<AlarmContext, 'source' | 'entry'>,
  nodes?: readonly string[],
): readonly AlarmGuest[] {
  const selection = selections.get(input.source.index(input.entry.id), JSON.stringify(nodes ?? null), () =>
    selectGuests(input, nodes),
  );
  const excluded = [...selection.stopped].flatMap(([node, ids]) => {
    const isStoppedByNode = createStoppedByNodePredicate(input, node);
    return ids.filter((id) => !isExpectedToRun(input, id, isStoppedByNode));
  });
  if (selection.last === null || !deepEqual(excluded, selection.last.excluded)) {
    const skipped = new Set(excluded);
    selection.last = { excluded, guests: selection.guests.filter(({ id }) => !skipped.has(id)) };
  }
  return selection.last.guests;
}

function selectGuests(
  { source, entry }: Pick<AlarmContext, 'source' | 'entry'>,
  nodes?: readonly string[],
): GuestSelection {
  const index = source.index(entry.id);
  const all = nodes?.flatMap((node) => [...index.guestsOn(node)]) ?? [...index.ids.guest];
  const ids = all.filter((id) => index.fields(id)?.template === false && !source.guest(id)?.isReplaced);
  const stopped = new Map<string, string[]>();
  for (const id of ids) {
    // The transition keeps the last status of a guest whose status has become unknown.
    if (source.transitionOf(id)?.status !== 'stopped') continue;
    const node = index.fields(id)?.node ?? '';
    if (stopped.get(node)?.push(id) === undefined) stopped.set(node, [id]);
  }
  return { guests: toAlarmGuests(source, ids), stopped, last: null };
}

/** Whether a stopped guest should be running. */
function isExpectedToRun(
  { source, entry }: Pick<AlarmContext, 'source' | 'entry'>,
  id: string,
  isStoppedByNode: (id: string) => boolean,
): boolean {
  const guest = source.guest(id);
  const transition = source.transitionOf(id);
  if (guest === undefined || transition === undefined) return false;
  const resource =
    guest.haManaged === 'notManaged' ? undefined : source.resource(source.resourceIdOf(id) ?? '');
  if (resource !== undefined) return requestedStateOf(resource) === 'started';
  if (
    unexpectedStopReason(
      guest.status === 'stopped' ? guest : { ...guest, status: 'stopped' },
      entry.record,
    ) !== null
  )
    return true;
  return entry.record.unexplainedStops.includes(guest.vmid) || isStoppedByNode(id);
}

/** Returns a test for whether a node's shutdown or outage has stopped one of its guests. */
function createStoppedByNodePredicate(
  { source, entry }: Pick<AlarmContext, 'source' | 'entry'>,
  node: string,
): (id: string) => boolean {
  const nodeId = source.nodeId(entry.id, node);
  if (source.nodeShutdown(nodeId) !== undefined) return () => true;
  // Use the time of the last guest list, so that the rejoin does not expire while the list cannot be read.
  const { readAtMs } = entry.record.sections.resources;
  const rejoin = source.recentRejoin(nodeId, source.toLocalTime(entry.connection.id, readAtMs ?? 0));
  const affected = source.outageOf(nodeId)?.runningGuests ?? rejoin?.affectedGuests;
  return (id) => affected?.has(id) === true;
}
