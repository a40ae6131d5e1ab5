import * as z from 'zod';
import type { PveResources } from './clusterResources.ts';
import { parseResources } from './clusterResources.ts';
import { pveContent } from './storageContent.ts';
import type { RawRow } from './values.ts';
import { isJsonObject, parsePveRows, pveFlag, pveNumber, pveText, readNumber, readObject } from './values.ts';

const storageRow = z.object({
  type: z.literal('storage'),
  storage: z.string().min(1),
  node: z.string().min(1),
  status: pveText,
  disk: pveNumber,
  maxdisk: pveNumber,
  shared: pveFlag,
  content: pveContent,
  plugintype: pveText,
});

/** Proxmox reports the architecture only of nodes that are not x86. */
const isArmNode = (row: unknown): row is RawRow => isJsonObject(row) && row['host-arch'] === 'aarch64';

/** The resource list with the details that checks need. Polling omits them, so that its rows rarely change. */
export interface LiveResources extends PveResources {
  /** The storages with sizes that are not rounded. */
  readonly exactStorages: readonly z.infer<typeof storageRow>[];
  /** In seconds. */
  readonly uptimesByVmid: ReadonlyMap<number | null, number | null>;
  readonly armNodes: ReadonlySet<string>;
  /** The number of malformed rows. */
  readonly dropped: number;
}

/** Parses `/cluster/resources`. Returns `null` if the response is not a list. */
export function parseLiveResources(data: unknown): LiveResources | null {
  if (!Array.isArray(data)) return null;
  const resources = parseResources(data);
  return {
    ...resources,
    exactStorages: parsePveRows(
      storageRow,
      data.filter((row) => readObject(row)?.type === 'storage'),
    ).rows,
    uptimesByVmid: new Map(
      data.filter(isJsonObject).map(({ vmid, uptime }) => [readNumber(vmid), readNumber(uptime)]),
    ),
    armNodes: new Set(data.filter(isArmNode).map(({ node }) => String(node))),
    dropped:
      resources.untypedCount +
      resources.guests.dropped +
      resources.nodes.dropped +
      resources.storages.dropped,
  };
}
