import assert from 'node:assert/strict';
import { type PveParams, sendDestroy } from '../../../src/pve/pveClient.ts';
import { stopGuest } from '../../../src/simulator/world/guestJobs.ts';
import type { SimulatedCluster } from '../alarmSimulation/simulatedCluster.ts';
import type { Site } from './site.ts';

/** Returns what an administrator does to guests in Proxmox itself, on the first node of one of a site's clusters. */
export function guestLives(site: Site, cluster: SimulatedCluster = site, diskStorage?: string) {
  const { operatorApi: api, actualState: state } = cluster;
  const node = cluster.node(0).name;
  const storage = diskStorage ?? (state.volumes.storage('nas') === undefined ? 'local-lvm' : 'nas');
  async function finish(call: Promise<unknown>): Promise<void> {
    const path = `/nodes/${node}/tasks/${await site.waitFor(call)}/status`;
    const read = async () => ((await api.get(path)) as { exitstatus?: string }).exitstatus;
    while ((await read()) === undefined) await site.run(5_000);
    assert.equal(await read(), 'OK');
  }
  const post = (path: string, params: PveParams) =>
    finish(api.write('POST', `/nodes/${node}/${path}`, params));
  return {
    create(kind: 'qemu' | 'lxc', vmid: number, name: string, params: PveParams = {}): Promise<void> {
      if (kind === 'qemu')
        return post(kind, { vmid, name, scsi0: `${storage}:1`, net0: 'virtio,bridge=vmbr0', ...params });
      const ostemplate =
        state.volumes.listByStorage(node, 'local').find(({ content }) => content === 'vztmpl')?.volid ?? '';
      return post(kind, {
        vmid,
        ostemplate,
        hostname: name,
        unprivileged: 1,
        rootfs: `${storage}:1`,
        net0: 'name=eth0,bridge=vmbr0',
        ...params,
      });
    },
    async backUp(vmid: number, params: PveParams = {}): Promise<string> {
      await post('vzdump', { vmid, storage: 'pbs', remove: 0, ...params });
      return state.volumes.listByGuest(vmid).findLast(({ backup }) => backup)?.volid ?? assert.fail();
    },
    restore: (volume: string, vmid: number, params: PveParams = {}): Promise<void> =>
      /\/(?:vm\/|vzdump-qemu)/.test(volume)
        ? post('qemu', { vmid, archive: volume, storage, ...params })
        : post('lxc', { vmid, ostemplate: volume, restore: 1, storage, ...params }),
    clone: (vmid: number, newid: number): Promise<void> =>
      post(`${cluster.guest(vmid).type}/${vmid}/clone`, { newid }),
    async rename(vmid: number, name: string): Promise<void> {
      const { type } = cluster.guest(vmid);
      await site.waitFor(
        api.write('PUT', `/nodes/${node}/${type}/${vmid}/config`, {
          [type === 'qemu' ? 'name' : 'hostname']: name,
        }),
      );
    },
    destroy(vmid: number): Promise<void> {
      const guest = cluster.guest(vmid);
      stopGuest(guest);
      return finish(api[sendDestroy](`/nodes/${node}/${guest.type}/${vmid}?purge=1`));
    },
    /** Removes a guest and its disks without a task. */
    lose(vmid: number): void {
      for (const volume of state.volumes.listByGuest(vmid).filter(({ backup }) => !backup))
        state.volumes.free(volume);
      state.guests.delete(vmid);
      state.store.guestNodes.delete(vmid);
      state.revision += 1;
    },
    loseTaskLogs(): void {
      state.tasks.clear();
    },
  };
}
