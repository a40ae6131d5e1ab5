import { disksOf } from '../../../src/simulator/world/guestDisks.ts';
import type { SimBackupJob, SimCluster, SimGuest } from '../../../src/simulator/world/model.ts';
import type { Volume } from '../../../src/simulator/world/volumes.ts';
import type { SimulatedCluster } from '../alarmSimulation/simulatedCluster.ts';

/** The true state of a site. It must not use the product's logic. */

/** A guest under one VMID. An original and its restored copy are two instances with one identity. */
export interface Instance {
  readonly cluster: SimulatedCluster;
  readonly guest: SimGuest;
  readonly node: string;
  readonly isNodeOn: boolean;
}

export function listInstances(clusters: readonly SimulatedCluster[]): Instance[] {
  return clusters.flatMap((cluster) =>
    [...cluster.actualState.nodes.values()].flatMap(({ name: node, power }) =>
      cluster.guestsOn(node).map((guest) => ({ cluster, guest, node, isNodeOn: power === 'on' })),
    ),
  );
}

export function listBackups(clusters: readonly SimulatedCluster[]): Set<Volume> {
  return new Set(
    clusters.flatMap(({ actualState }) => [...actualState.volumes.all].filter(({ backup }) => backup)),
  );
}

export function isRunning({ guest, isNodeOn }: Instance): boolean {
  return isNodeOn && guest.status === 'running';
}

/** Whether the guest has disks, and each exists on some node. */
export function hasDisks({ cluster, guest }: Instance): boolean {
  const disks = disksOf(guest.type, guest.config).filter(({ volid }) => !volid.includes(':iso/'));
  const { volumes } = cluster.actualState;
  return (
    disks.length > 0 && disks.every(({ volid }) => cluster.nodes.some((node) => volumes.find(node, volid)))
  );
}

/** Returns the enabled jobs that back up a guest. */
export function jobsOf({ backupJobs }: SimCluster, { vmid }: SimGuest): SimBackupJob[] {
  return backupJobs.filter(
    ({ isDisabled, vmids, excludedVmids }) =>
      !isDisabled && (vmids?.includes(vmid) ?? !excludedVmids?.includes(vmid)),
  );
}

export function labelOf({ type, vmid, name }: SimGuest): string {
  return `${type === 'qemu' ? 'VM' : 'CT'} ${vmid} (${name})`;
}

/** Returns a text that differs once a remedy has changed anything. */
export function fingerprintOf(clusters: readonly SimulatedCluster[]): string {
  return JSON.stringify([
    listInstances(clusters).map(({ guest, node }) => [
      guest.vmid,
      node,
      guest.status,
      [...guest.config],
      guest.snapshots.size,
    ]),
    clusters.map(({ actualState: { volumes, backupJobs, replications, nodes, store } }) => [
      [...volumes.all].map(({ volid, backup }) => `${volid} ${backup?.isProtected}`).sort(),
      backupJobs,
      replications.map(({ guest, target, failCount }) => [guest, target, failCount > 0]),
      [...nodes.values()].map(({ power }) => power),
      [...store.resources.values()],
    ]),
  ]);
}
