import { orNull } from '../../../../http/orNull.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import { isTimeZone } from '../../../../pve/calendarEvent.ts';
import type { ClusterApi } from '../clusterAccess.ts';

/** Returns the time zone in which a node applies schedules and retentions; `null` if it cannot be read. */
export async function readTimeZone(api: ClusterApi, node: string): Promise<string | null> {
  const zone = (await orNull(pveApi.nodeTime.read(api, { node })))?.timezone;
  return zone != null && isTimeZone(zone) ? zone : null;
}
