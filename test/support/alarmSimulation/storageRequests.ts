import type { ClusterSpec } from '../../../src/simulator/world/clusterSpec.ts';
import { WatchedCluster } from './watchedCluster.ts';

/** The requests that do not concern storage health or placement: the polling rounds, metadata and guest configurations. */
const otherRequests =
  /^\/(?:version|nodes|access\/permissions|cluster\/(?:status|resources|tasks|options|ha\/.*|config\/.*)|nodes\/[^/]+\/(?:certificates\/info|(?:qemu|lxc)\/\d+\/config))$/;

/** Adds ZFS, a thin pool, and a replication job for one guest of each node to a cluster. */
export function withLocalPools(spec: ClusterSpec): ClusterSpec {
  const disks = { content: 'images,rootdir', totalGib: 9_000 };
  return {
    ...spec,
    storages: [
      ...spec.storages,
      { ...disks, storage: 'tank', type: 'zfspool', configuration: { pool: 'tank/data' } },
      { ...disks, storage: 'thin', type: 'lvmthin', configuration: { vgname: 'pve', thinpool: 'data' } },
    ],
    replications: spec.nodes.flatMap(({ name }, index) => {
      const guest = spec.guests.find(({ node }) => node === name);
      const target = spec.nodes[(index + 1) % spec.nodes.length];
      return guest === undefined || target === undefined ? [] : [{ guest: guest.vmid, target: target.name }];
    }),
  };
}

/**
 * Watches an idle five-node cluster with every kind of storage in simulated time, after a minute to start. Returns the
 * requests per minute that storage health and placement cause, by path.
 */
export async function measureStorageRequests(minutes: number): Promise<Map<string, number>> {
  const cluster = new WatchedCluster({
    nodes: 5,
    guests: 20,
    ha: 10,
    addressing: 'firstNode',
    customize: withLocalPools,
  });
  try {
    await cluster.run(60_000);
    cluster.requests.length = 0;
    await cluster.run(minutes * 60_000);
    const perMinute = new Map<string, number>();
    for (const path of cluster.requests.filter((candidate) => !otherRequests.test(candidate))) {
      const template = path.replace(/^\/nodes\/[^/]+/, '/nodes/{node}');
      perMinute.set(template, (perMinute.get(template) ?? 0) + 1 / minutes);
    }
    return perMinute;
  } finally {
    await cluster.dispose();
  }
}
