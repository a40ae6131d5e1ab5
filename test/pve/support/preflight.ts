import { haArmedState, listBackups, listGuests, listNodes, type NodeStatus } from './clusterState.ts';
import type { Proxmox } from './proxmox.ts';
import { RefusedError, type Settings } from './settings.ts';

/** Safety checks that run before the acceptance suite changes a cluster. */

/** What the tests need to know about the cluster. */
export interface ClusterLayout {
  readonly version: string;
  /** Proxmox VE 9 has HA rules, and 8 has HA groups. */
  readonly hasHaRules: boolean;
  readonly canDisarm: boolean;
  /** Two nodes for the guests of most tests. */
  readonly nodeA: string;
  readonly nodeB: string;
  /** The node that is drained and rebooted. */
  readonly drainNode: string;
  readonly nodes: readonly NodeStatus[];
}

/**
 * Checks that the cluster is the one that was confirmed as disposable, and that it is healthy. Only reads.
 *
 * @throws RefusedError
 */
export async function inspectCluster(pve: Proxmox, settings: Settings): Promise<ClusterLayout> {
  const rows = await pve.get<{ type: string; name: string }[]>('/cluster/status').catch((error: Error) => {
    throw new RefusedError(
      `${settings.url} cannot be read: ${error.message}. Check the URL, token and CA file.`,
    );
  });
  const name = rows.find(({ type }) => type === 'cluster')?.name;
  if (name !== settings.clusterName)
    throw new RefusedError(
      `PROXBOX_TEST_PVE_DISPOSABLE names "${settings.clusterName}", but ${settings.url} is ${name === undefined ? 'not in a cluster' : `in the cluster "${name}"`}. Check the URL.`,
    );
  const nodes = await listNodes(pve);
  if (nodes.length < 3 || nodes.some(({ online }) => online !== 1))
    throw new RefusedError('The suite needs a cluster of at least three nodes, all of them online.');
  const drainNode = nodes.findLast(
    ({ name, local }) => local !== 1 && (settings.drainNode ?? name) === name,
  )?.name;
  const [nodeA, nodeB] = nodes.map((node) => node.name).filter((node) => node !== drainNode);
  if (drainNode === undefined || nodeA === undefined || nodeB === undefined)
    throw new RefusedError(
      'PROXBOX_TEST_PVE_DRAIN_NODE must name a node of the cluster other than the one in the URL.',
    );
  const { version } = await pve.get<{ version: string }>('/version');
  const canDisarm = (await haArmedState(pve)) !== undefined;
  return {
    version,
    hasHaRules: Number.parseInt(version, 10) >= 9,
    canDisarm,
    nodeA,
    nodeB,
    drainNode,
    nodes,
  };
}

/**
 * Checks that nothing of value uses the VMID range, and that HA is armed. Only reads.
 *
 * @throws RefusedError
 */
export async function checkUnused(pve: Proxmox, settings: Settings, layout: ClusterLayout): Promise<void> {
  const { first, last } = settings.vmids;
  const backups = await Promise.all(
    layout.nodes.map(({ name }) => listBackups(pve, name, settings.backupStorage)),
  );
  const used = [...(await listGuests(pve)), ...backups.flat()]
    .map(({ vmid }) => Number(vmid))
    .filter((vmid) => vmid >= first && vmid <= last);
  if (used.length > 0)
    throw new RefusedError(
      `Guests or backups use VMIDs of PROXBOX_TEST_PVE_VMIDS: ${[...new Set(used)].join(', ')}. Choose another range. To remove what a killed run left behind, use: npm test -- pve --clean`,
    );
  if ((await haArmedState(pve))?.startsWith('disarm'))
    throw new RefusedError('HA is disarmed on this cluster. Arm it before you run the suite.');
}
