import type { Simulator } from '../../src/simulator/simulator.ts';

/** Gives the simulated storages the loopback address of their backup server, so that a setup can follow it. */
export function useLocalBackupServer({ world, backupServers: [main] }: Simulator): void {
  const { hostname, port } = new URL(main?.url ?? '');
  for (const { world: cluster } of world.clusters.values())
    for (const storage of cluster.storages.filter(({ type }) => type === 'pbs'))
      Object.assign(storage.configuration, { server: hostname, port: Number(port) });
}
