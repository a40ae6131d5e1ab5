import type { FleetEvent } from '../../contract/model/fleetEvent.ts';
import { requestedStatePrefix } from '../../contract/model/fleetEvent.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { toFleetId } from '../../domain/model/fleetIds.ts';

/**
 * Returns the ID of the record that commands on an event's row act on: its resource, guest, node, rule or group, or
 * else the cluster. Returns `null` if that record no longer exists.
 */
export function recordIdForEvent(
  model: FleetModel,
  entry: ClusterEntry,
  { kind, subject, vmid, node }: Pick<FleetEvent, 'kind' | 'subject' | 'vmid' | 'node'>,
): string | null {
  const existingId = (recordId: string): string | null => {
    const id = toFleetId(entry.connection.id, recordId);
    return model.record(id) === undefined ? null : id;
  };
  const qualifyName = (name: string): string => `${entry.record.key}/${name}`;
  if (kind === 'service') return existingId(`ha:${qualifyName(subject.replace(requestedStatePrefix, ''))}`);
  if (vmid !== null) return existingId(`guest:${qualifyName(String(vmid))}`);
  if (kind === 'rule') return existingId(subject.replace(':', `:${entry.record.key}/`));
  if ((kind === 'node' || kind === 'fencing' || kind === 'task') && node !== null)
    return existingId(`node:${qualifyName(node)}`);
  return entry.id;
}
