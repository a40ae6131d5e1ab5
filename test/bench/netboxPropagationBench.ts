import { setTimeout as pause } from 'node:timers/promises';
import { netboxStateSchema } from '../../src/contract/netbox/netboxRoutes.ts';
import { clusterClient } from '../support/clusterClient.ts';
import type { NetBoxUnderTest } from '../support/netbox/netboxUnderTest.ts';
import { parseResponse } from '../support/parseResponse.ts';
import type { Figure } from './figure.ts';
import { benchKey, startFleet, startServer } from './size/fleet.ts';

/** The number of renames. Their times are not aligned with the 10s update cycle of Proxmox's lists. */
const renames = 6;
const renameIntervalMs = 3_700;

/** Measures how long a rename in Proxmox takes to reach NetBox, in one cluster with ten guests per node. */
export async function measureChangePropagation(
  netbox: NetBoxUnderTest,
  nodeCounts: readonly number[],
): Promise<Figure[]> {
  const figures: Figure[] = [];
  for (const nodes of nodeCounts) figures.push(...(await measureCluster(netbox, nodes)));
  return figures;
}

async function measureCluster(netbox: NetBoxUnderTest, nodes: number): Promise<Figure[]> {
  const fleet = await startFleet({ clusters: 1, nodes, guests: nodes * 10, ha: 0, latencyMs: 20 });
  const [cluster] = fleet.clusters;
  if (cluster === undefined) throw new Error('the simulator has a cluster');
  const proxmox = clusterClient(cluster);
  const isInNetBox = async (name: string): Promise<boolean> => {
    const query = `fields=id,name&name__ie=${name}`;
    const reply = await fetch(`${netbox.url}/api/virtualization/virtual-machines/?${query}`, {
      headers: { authorization: `Bearer ${netbox.token}` },
    });
    const { results } = (await reply.json()) as { results: { name: string }[] };
    return results.some((row) => row.name === name);
  };
  try {
    await netbox.empty();
    const server = await startServer(fleet.clusters, {
      netbox: { url: netbox.url, token: netbox.token, followChanges: true, callDeadlineMs: 600_000 },
    });
    try {
      for (let isSynced = false; !isSynced; await pause(500)) {
        const reply = await fetch(`${server.url}/netbox`, { headers: { 'x-proxbox-api-key': benchKey } });
        const { running, lastUpdate } = parseResponse(netboxStateSchema, await reply.json());
        isSynced = running === null && lastUpdate !== null;
      }
      const vms = ((await proxmox.get('/cluster/resources?type=vm')) as Record<string, unknown>[]).filter(
        ({ type }) => type === 'qemu',
      );
      const times: number[] = [];
      for (let index = 0; index < renames; index += 1) {
        await pause(renameIntervalMs);
        const vm = vms[Math.floor((index * vms.length) / renames)];
        const name = `renamed-${index}`;
        const startedMs = performance.now();
        await proxmox.write('PUT', `/nodes/${vm?.node}/qemu/${vm?.vmid}/config`, { name });
        while (!(await isInNetBox(name))) await pause(50);
        times.push(performance.now() - startedMs);
      }
      return [
        {
          name: `NetBox, ${nodes} nodes with ${nodes * 10} guests: a rename in Proxmox until it is there, longest`,
          value: Math.max(...times) / 1_000,
          unit: 's',
          goal: 10,
        },
        {
          name: '  mean',
          value: times.reduce((sum, time) => sum + time, 0) / times.length / 1_000,
          unit: 's',
        },
      ];
    } finally {
      await server.stop();
    }
  } finally {
    proxmox.dispose();
    await fleet.stop();
  }
}
