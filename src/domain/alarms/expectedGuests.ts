import { deepEqual } from '../../base/deepEqual.ts';
import type { ClusterIndex } from '../model/clusterIndex.ts';
import { unexpectedStopReason } from '../states/guestStates.ts';
import { requestedStateOf } from '../states/haResourceStates.ts';
import type { AlarmGuest } from './alarm.ts';
import type { AlarmContext } from './alarmContext.ts';
import { toAlarmGuests } from './guestNames.ts';

/** The guests of some nodes, without templates. */
interface Selection {
  readonly guests: readonly AlarmGuest[];
  /** The ids of those that are stopped. Only for these does the result depend on more than the index. */
  readonly stopped: readonly string[];
  last: { readonly excluded: readonly string[]; readonly guests: readonly AlarmGuest[] } | null;
}

/** Rules run several times per poll, and an alarm can name thousands of guests that rarely change. */
const selections = new WeakMap<
  ClusterIndex,
  { readonly revision: number; readonly byNodes: Map<string, Selection> }
>();

/**
 * Returns the guests that are or should be running, sorted by VMID. These are all but the templates and the guests that
 * were stopped on purpose. The result keeps its identity while they are the same.
 *
 * @param nodes the names of the nodes to consider. Default: all.
 */
export function expectedGuests(
  input: Pick<AlarmContext, 'source' | 'entry'>,
  nodes?: readonly string[],
): readonly AlarmGuest[] {
  const selection = selectGuests(input, nodes);
  const excluded = selection.stopped.filter((id) => !isExpectedToRun(input, id));
  if (selection.last === null || !deepEqual(excluded, selection.last.excluded)) {
    const skipped = new Set(excluded);
    selection.last = { excluded, guests: selection.guests.filter(({ id }) => !skipped.has(id)) };
  }
  return selection.last.guests;
}

function selectGuests(
  { source, entry }: Pick<AlarmContext, 'source' | 'entry'>,
  nodes?: readonly string[],
): Selection {
  const index = source.index(entry.id);
  const known = selections.get(index);
  const byNodes = known?.revision === index.revision ? known.byNodes : new Map<string, Selection>();
  if (byNodes !== known?.byNodes) selections.set(index, { revision: index.revision, byNodes });
  const key = JSON.stringify(nodes ?? null);
  const cached = byNodes.get(key);
  if (cached !== undefined) return cached;
  const all = nodes?.flatMap((node) => [...index.guestsOn(node)]) ?? [...index.ids.guest];
  const ids = all.filter((id) => index.fields(id)?.template === false);
  // The transition keeps the last status of a guest whose status has become unknown.
  const stopped = ids.filter((id) => source.transitionOf(id)?.status === 'stopped');
  const selection = { guests: toAlarmGuests(source, ids), stopped, last: null };
  byNodes.set(key, selection);
  return selection;
}

/** Whether a stopped guest should be running. */
function isExpectedToRun({ source, entry }: Pick<AlarmContext, 'source' | 'entry'>, id: string): boolean {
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
  if (entry.record.unexplainedStops.includes(guest.vmid)) return true;
  const nodeId = source.nodeId(entry.id, guest.node ?? '');
  if (source.nodeShutdown(nodeId) !== undefined) return true;
  // While the guest list cannot be read, the guests of a node that has returned are not known to have started.
  const { readAtMs } = entry.record.sections.resources;
  const returned = source.returnOf(nodeId, source.toLocalTime(entry.connection.id, readAtMs ?? 0));
  return (source.outageOf(nodeId)?.runningGuests ?? returned?.affectedGuests)?.has(id) === true;
}
