import assert from 'node:assert/strict';
import { HttpFailure } from '../../../src/http/httpFailure.ts';
import { type PveParams, sendDestroy } from '../../../src/pve/pveClient.ts';
import { installMedia, local } from '../../../src/simulator/world/defaultWorld/commonSpecs.ts';
import type { GuestType } from '../../../src/simulator/world/guestType.ts';
import { hasUids } from '../../../src/simulator/world/guestUid.ts';
import { addFiles } from '../../../src/simulator/world/storageSpec.ts';
import type { Volume } from '../../../src/simulator/world/volumes.ts';
import type { SimulatedCluster } from '../alarmSimulation/simulatedCluster.ts';
import type { OwnedSite } from './ownedSite.ts';
import { type Instance, listBackups } from './siteTruth.ts';

/** What the owner does in Proxmox itself. Each function waits for its tasks, and rejects with `HttpFailure` if one fails. */

const maxWaits = 120;
const template = installMedia.find(({ content }) => content === 'vztmpl') ?? assert.fail();

export const pathOf = ({ node, guest }: Instance): string => `/nodes/${node}/${guest.type}/${guest.vmid}`;

async function waitUntil(site: OwnedSite, isDone: () => boolean): Promise<void> {
  for (let count = 0; count < maxWaits && !isDone(); count += 1) await site.run(5_000);
}

export async function call(
  site: OwnedSite,
  { operatorApi: api, actualState }: SimulatedCluster,
  method: 'POST' | 'PUT' | 'DELETE',
  path: string,
  params: PveParams = {},
): Promise<void> {
  const upid = await site.waitFor(
    method === 'DELETE' ? api[sendDestroy](path) : api.write(method, path, params),
  );
  const task = actualState.tasks.byUpid(String(upid));
  if (task === undefined) return;
  await waitUntil(site, () => task.status !== undefined);
  if (task.status !== 'OK') throw new HttpFailure('httpError', api.endpoint, `${task.type}: ${task.status}`);
}

export async function nextVmid({ operatorApi }: SimulatedCluster): Promise<number> {
  return Number(await operatorApi.get('/cluster/nextid'));
}

export async function createGuest(
  site: OwnedSite,
  node: string,
  type: GuestType,
  vmid: number,
  name: string,
): Promise<void> {
  const disk = `${site.plan.storage}:8`;
  // The owner downloads the template again if it was deleted.
  addFiles(site.actualState, [{ ...local, files: [template] }], site.clock.now());
  const settings: PveParams =
    type === 'qemu'
      ? { name, scsi0: disk, net0: 'virtio,bridge=vmbr0' }
      : {
          hostname: name,
          rootfs: disk,
          net0: 'name=eth0,bridge=vmbr0,ip=dhcp',
          unprivileged: 1,
          ostemplate: `local:vztmpl/${template.name}`,
        };
  await call(site, site, 'POST', `/nodes/${node}/${type}`, { ...settings, vmid, memory: 4096, onboot: 1 });
  await call(site, site, 'POST', `/nodes/${node}/${type}/${vmid}/status/start`);
}

export function start(site: OwnedSite, instance: Instance): Promise<void> {
  return call(site, instance.cluster, 'POST', `${pathOf(instance)}/status/start`);
}

export async function stop(site: OwnedSite, instance: Instance): Promise<void> {
  const isStopped = (): boolean => instance.guest.status === 'stopped';
  if (!isStopped()) await call(site, instance.cluster, 'POST', `${pathOf(instance)}/status/stop`);
  await waitUntil(site, isStopped);
}

export async function destroy(site: OwnedSite, instance: Instance): Promise<void> {
  await stop(site, instance);
  await call(site, instance.cluster, 'DELETE', `${pathOf(instance)}?purge=1`);
}

/** Returns a guest's newest backup on the NAS. */
export function newestBackup(site: OwnedSite, identity: string): Volume | undefined {
  return [...listBackups([site])].findLast(
    ({ backup, storage }) => backup?.identity === identity && storage === 'nas',
  );
}

export async function backUp(site: OwnedSite, { cluster, node, guest }: Instance): Promise<Volume> {
  await call(site, cluster, 'POST', `/nodes/${node}/vzdump`, { vmid: guest.vmid, storage: 'nas', remove: 0 });
  return newestBackup(site, guest.identity) ?? assert.fail('no backup');
}

/** Restores a backup, over the guest with that VMID if there is one. */
export async function restore(
  site: OwnedSite,
  { volid, backup }: Volume,
  { cluster, node }: Pick<Instance, 'cluster' | 'node'>,
  vmid: number,
): Promise<Instance> {
  await call(site, cluster, 'POST', `/nodes/${node}/${backup?.type}`, {
    ...(backup?.type === 'qemu' ? { archive: volid } : { ostemplate: volid, restore: 1 }),
    ...(cluster.actualState.guests.has(vmid) && { force: 1 }),
    ...(hasUids(cluster.actualState) && { 'allow-identity-mismatch': 1 }),
    vmid,
    storage: site.plan.storage,
  });
  return { cluster, node, guest: cluster.guest(vmid), isNodeOn: true };
}
