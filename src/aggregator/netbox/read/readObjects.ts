import { isRecord } from '../../../base/parseJson.ts';
import type { NetBoxObject } from '../../../contract/netbox/netboxObjects.ts';
import { type ActualObject, sourceInfoOf } from '../../../netbox/actual.ts';
import { kindDefinitions } from '../../../netbox/kinds.ts';
import type { NetBoxClient } from '../netboxClient.ts';
import { objectUrl } from '../report.ts';
import { queryChunks } from './queryChunks.ts';

/** Reads the synced clusters, nodes and guests from NetBox, for display in the extension. */

/** The fields that the extension shows. NetBox omits those that a kind does not have. */
const fields = 'id,name,status,site,scope,tenant,role,custom_fields';

/**
 * Reads the synced clusters, nodes and guests from NetBox in a few requests, without contacting Proxmox. Each object
 * is identified by its source info.
 */
export async function readObjects(client: NetBoxClient, url: string): Promise<NetBoxObject[]> {
  const read = async (
    kind: 'cluster' | 'device' | 'vm',
    filter: readonly (readonly [string, string | number])[],
  ): Promise<ActualObject[]> => {
    const rows = await client.list(kindDefinitions[kind].path, [['fields', fields], ...filter]);
    return rows.flatMap((row) => {
      const object = isRecord(row) && typeof row.id === 'number' ? { kind, id: row.id, row } : null;
      return object === null || sourceInfoOf(object) === null ? [] : [object];
    });
  };
  const clusters = await read('cluster', []);
  const chunks = queryChunks(
    'cluster_id',
    clusters.map(({ id }) => id),
  );
  const members = await Promise.all(chunks.flatMap((chunk) => [read('device', chunk), read('vm', chunk)]));
  return [...clusters, ...members.flat()].map((object) => toObject(object, url));
}

function toObject(object: ActualObject, url: string): NetBoxObject {
  const { kind, id, row } = object;
  return {
    subject: `${kind}:${sourceInfoOf(object)?.id}`,
    netboxId: id,
    url: objectUrl(url, kind, id),
    name: displayText(row.name),
    status: displayText(row.status),
    site: displayText(row.site ?? row.scope),
    tenant: displayText(row.tenant),
    role: displayText(row.role),
  };
}

/** Returns the display text of a string, a choice or a related object. */
function displayText(value: unknown): string | null {
  if (typeof value === 'string') return value;
  if (!isRecord(value)) return null;
  const name = value.label ?? value.display ?? value.name;
  return typeof name === 'string' ? name : null;
}
