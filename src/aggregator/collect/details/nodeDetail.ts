import type { Clock } from '../../../base/clock.ts';
import { fleetError } from '../../../contract/model/createFleetError.ts';
import type { FleetError } from '../../../contract/model/fleetError.ts';
import type { ClusterNode } from '../../../contract/model/node.ts';
import type { NodeDetail, NodePartName } from '../../../contract/model/nodeDetail.ts';
import type { ClusterApiClient } from '../clusterApiClient.ts';
import { collectMessages } from '../collectMessages.ts';
import { detailReadMessages } from '../detailReadMessages.ts';
import { type NodePart, type NodePartOptions, nodeParts } from '../nodes/nodeParts.ts';
import { toFleetError } from '../toFleetError.ts';

/** Reads the details of a node from Proxmox on demand. */

/**
 * The timeout is long because Proxmox runs `smartctl` for each disk and loads APT's cache. It must stay below the 15
 * seconds that the extension waits for the whole response.
 */
const timeoutMs = 12_000;

/** Reads the requested parts of a node's details in parallel. Never rejects; each part has its own error. */
export async function readNodeDetail(
  { key, get }: ClusterApiClient,
  {
    name,
    online,
    offlineSinceMs,
    diskHealth,
  }: Pick<ClusterNode, 'name' | 'online' | 'offlineSinceMs'> & Partial<ClusterNode>,
  options: NodePartOptions & { readonly parts: readonly string[] },
  clock: Clock,
): Promise<NodeDetail> {
  const failed = (error: FleetError, missingPrivilege: string | null = null) => ({
    data: null,
    error,
    missingPrivilege,
    omittedRows: 0,
  });
  const read = async <T>(partName: NodePartName, part: NodePart<T>) => {
    if (!options.parts.includes(partName)) return null;
    // pveproxy would wait 30 seconds for an offline node. The load history is the exception: every node has a copy.
    if (online === false && partName !== 'load')
      return failed(
        fleetError('nodeUnreachable', collectMessages.nodeOffline({ node: name }), {
          sinceMs: offlineSinceMs,
        }),
      );
    try {
      const parsed = await part.read((path) => get(path, timeoutMs), name, {
        ...options,
        correctedLife: diskHealth?.disks?.correctedLife,
        isSmartOff: diskHealth?.isSmartOff === true,
      });
      return parsed === null
        ? failed(fleetError('unexpectedShape', detailReadMessages.malformedResponse()))
        : { ...parsed, error: null, missingPrivilege: null };
    } catch (cause) {
      const error = toFleetError(cause, clock.now(), null);
      return failed(error, error.code === 'forbidden' ? part.privilege : null);
    }
  };
  const [status, load, disks, network, services, packages, log] = await Promise.all([
    read('status', nodeParts.status),
    read('load', nodeParts.load),
    read('disks', nodeParts.disks),
    read('network', nodeParts.network),
    read('services', nodeParts.services),
    read('packages', nodeParts.packages),
    read('log', nodeParts.log),
  ]);
  return {
    serverTimeMs: clock.now(),
    cluster: key,
    node: name,
    status,
    load,
    disks,
    network,
    services,
    packages,
    log,
  };
}
