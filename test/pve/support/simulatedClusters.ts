import { type SimulatedCluster, type Simulator, startSimulator } from '../../../src/simulator/simulator.ts';
import type { ClusterSpec } from '../../../src/simulator/world/clusterSpec.ts';
import { local, localZfs, nfs } from '../../../src/simulator/world/defaultWorld/commonSpecs.ts';
import type { ReleaseName } from '../../../src/simulator/world/release.ts';
import { templateCatalog } from '../../../src/simulator/world/templateCatalog.ts';
import { missingBridge } from './lab.ts';
import type { Settings } from './settings.ts';

function clusterSpec(release: ReleaseName): ClusterSpec {
  return {
    name: `acceptance-${release.replace('.', '-')}`,
    release,
    nodes: [1, 2, 3].map((id) => ({ name: `pve${id}`, ip: `192.0.2.${id}`, wakeOnLan: true })),
    storages: [
      local,
      localZfs,
      { ...nfs, configuration: { ...nfs.configuration, 'prune-backups': 'keep-last=2' } },
    ],
    guests: [{ vmid: 100, name: 'not-ours', node: 'pve1', storage: nfs.storage }],
  };
}

/** Starts one accelerated three-node cluster for each release. Each has a running VM 100 that is not the suite's. */
export async function startSimulatedClusters(releases: readonly ReleaseName[]): Promise<Simulator> {
  const simulator = await startSimulator({ specs: releases.map(clusterSpec), noActivity: true, speed: 50 });
  for (const { world } of simulator.world.clusters.values()) {
    // A job for all guests would keep the tests from creating their own.
    world.backupJobs = [];
    world.bridgeNodes.set('vmbr1', ['pve1']);
    world.bridgeNodes.set(missingBridge, []);
  }
  return simulator;
}

/** Returns the settings for a simulated cluster. They never come from the environment. */
export function simulatedSettings({ name, url, token, authority }: SimulatedCluster): Settings {
  return {
    clusterName: name,
    url,
    ca: authority ?? undefined,
    token,
    aggregatorToken: token,
    vmids: { first: 9000, last: 9089 },
    sharedStorage: nfs.storage,
    localStorage: localZfs.storage,
    backupStorage: nfs.storage,
    ctTemplate: 'local:vztmpl/alpine-3.22-default_20250617_amd64.tar.xz',
    downloadUrl: 'https://images.example/small',
    catalogTemplate: templateCatalog[0]?.template,
    vmOptions: {},
    runsVms: true,
    bootSeconds: 0,
    maxRunning: 8,
    drainNode: undefined,
    rebootsAllNodes: false,
    nodePower: 'wake-on-lan',
  };
}
