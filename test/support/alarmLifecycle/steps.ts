import assert from 'node:assert/strict';
import type { AggregatorConfigInput } from '../../../src/contract/config/aggregatorConfig.ts';
import type { PveParams } from '../../../src/pve/pveClient.ts';
import type { Fault } from '../../../src/simulator/faults/fault.ts';
import { type RunFaults, runBackupJob } from '../../../src/simulator/world/backupJobs.ts';
import type { WorldBehavior } from '../../../src/simulator/world/behavior.ts';
import { stopGuest } from '../../../src/simulator/world/guestJobs.ts';
import { removeGuest } from '../../../src/simulator/world/guestLifecycle.ts';
import {
  moveGuest,
  type SimBackupJob,
  type SimCluster,
  type SimGuest,
  type SimNode,
  sidOf,
} from '../../../src/simulator/world/model.ts';
import type { ReaderName } from '../degradedResponses/degrader.ts';
import { perform, type Step } from './scenario.ts';
import type { Site } from './site.ts';

/** The steps that scenarios of several areas share. Nodes are given by their position. */

export const minuteMs = 60_000;
export const hourMs = 60 * minuteMs;
export const dayMs = 24 * hourMs;

export const wait =
  (durationMs: number): Step =>
  (site) =>
    site.run(durationMs);

/** Lets a long time pass at once, as if all machines had been suspended. */
export const skipTime =
  (durationMs: number): Step =>
  (site) =>
    site.clock.sleep(durationMs);

/** Skips the half hour for which some alarms must last before channels get them. */
export const skipSettleTime: Step = [
  (site) => site.refresh(),
  wait(20_000),
  skipTime(30 * minuteMs),
  wait(minuteMs),
];

export const restartAggregator: Step = (site) => site.start();

export const configure =
  (changes: Partial<AggregatorConfigInput>): Step =>
  (site) =>
    site.configure(changes);

/** Changes the cluster's entry in the aggregator's configuration. */
export const configureCluster =
  (changes: Partial<AggregatorConfigInput['clusters'][number]>): Step =>
  (site) =>
    site.configure({ clusters: site.config.clusters.map((cluster) => ({ ...cluster, ...changes })) });

export const stopMonitoring = configure({ clusters: [] });

export const setApiFault =
  (fault: Fault): Step =>
  (site) =>
    site.faults.set(fault);
export const restoreApi = setApiFault({ kind: 'none' });

/** Merges fields into each row of a list that Proxmox returns. */
export const editRows =
  (reader: ReaderName, edit: (row: Readonly<Record<string, unknown>>) => object): Step =>
  (site) =>
    site.responseEdits.set(reader, (rows) =>
      Array.isArray(rows)
        ? rows.map((row) => ({ ...row, ...edit(row) }))
        : assert.fail(`${reader} is no list`),
    );
export const clearEdits: Step = (site) => site.responseEdits.clear();

export const command =
  (run: (world: WorldBehavior, nowMs: number) => void): Step =>
  (site) =>
    site.command(run);

export const setCluster =
  (fields: Partial<SimCluster>): Step =>
  (site) =>
    Object.assign(site.actualState, fields);

export const setNode =
  (index: number, fields: Partial<SimNode>): Step =>
  (site) =>
    Object.assign(site.node(index), fields);

const onNode =
  (run: (world: WorldBehavior, node: string, nowMs: number) => void) =>
  (index: number): Step =>
  (site) =>
    site.command((world, nowMs) => run(world, site.node(index).name, nowMs));

export const powerOff = onNode((world, node, nowMs) => world.setNodePower(node, false, nowMs));
export const powerOn = onNode((world, node, nowMs) => world.setNodePower(node, true, nowMs));
export const isolate = onNode((world, node, nowMs) => world.setNodeIsolated(node, true, nowMs));
export const reconnect = onNode((world, node, nowMs) => world.setNodeIsolated(node, false, nowMs));
export const shutDown = onNode((world, node, nowMs) => world.shutDownNode(node, 'shutdown', nowMs));
export const enterMaintenance = onNode((world, node, nowMs) => world.setNodeMaintenance(node, true, nowMs));

/** Reboots a node cleanly, and waits until it is back. */
export const reboot = (index: number): Step => [
  (site) => site.operatorApi.write('POST', `/nodes/${site.node(index).name}/status`, { command: 'reboot' }),
  wait(2 * minuteMs),
];

/** Runs `pvecm delnode` for the last node, which leaves its guests behind. */
export const deleteLastNode: Step = ({ actualState, nodes }) => {
  actualState.nodes.delete(nodes.at(-1) ?? '');
  actualState.configVersion += 1;
};

/** Moves the guests of the last node to the first. */
export const evacuateLastNode: Step = (site) => {
  for (const guest of site.guestsOn(site.nodes.at(-1) ?? ''))
    moveGuest(site.actualState, guest, site.node(0).name);
};

/** Takes the third node out of service for good. */
export const retireNode: Step = [evacuateLastNode, powerOff(2), wait(20_000), deleteLastNode];

export const setGuest =
  (vmid: number, fields: Partial<SimGuest>): Step =>
  (site) =>
    Object.assign(site.guest(vmid), fields);

/** Gives a guest a static address on `vmbr0`, and a VM the cloud-init drive that applies it. `device` has further options. */
export const giveAddress =
  (vmid: number, address: string, device = ''): Step =>
  (site) => {
    const { type, config } = site.guest(vmid);
    const mac = `BC:24:11:00:01:${String(vmid % 100).padStart(2, '0')}`;
    if (type === 'lxc')
      return config.set('net0', `name=eth0,bridge=vmbr0,hwaddr=${mac},ip=${address}${device}`);
    config.set('net0', `virtio=${mac},bridge=vmbr0${device}`);
    config.set('ipconfig0', `ip=${address}`);
    return config.set('ide0', `nas:${vmid}/vm-${vmid}-cloudinit.qcow2,media=cdrom`);
  };

export const crash =
  (vmid: number): Step =>
  (site) =>
    stopGuest(site.guest(vmid));

/** Returns the node that has a guest now. */
export function nodeOf({ actualState }: Site, vmid: number): string {
  return actualState.store.guestNodes.get(vmid) ?? assert.fail(`no guest ${vmid}`);
}

/** Calls a guest's API as an operator, and waits for the task. */
export const operate = (vmid: number, action: string, params: PveParams = {}): Step => [
  (site) =>
    site.operatorApi.write(
      action === 'config' ? 'PUT' : 'POST',
      `/nodes/${nodeOf(site, vmid)}/${site.guest(vmid).type}/${vmid}/${action}`,
      params,
    ),
  wait(10_000),
];

export const rename =
  (vmid: number): Step =>
  (site) => {
    const guest = site.guest(vmid);
    guest.name = 'renamed';
    guest.config.set(guest.type === 'qemu' ? 'name' : 'hostname', guest.name);
  };

/** Migrates a guest, and waits until it has arrived. */
export const migrate = (vmid: number, index: number): Step => [
  onNode((world, node, nowMs) => world.migrateGuest(vmid, node, nowMs))(index),
  wait(minuteMs),
  (site) => assert.equal(nodeOf(site, vmid), site.node(index).name),
];

export const renameAndMigrate = (vmid: number, index = 2): Step => [rename(vmid), migrate(vmid, index)];

export const removeFromHa =
  (vmid: number): Step =>
  (site) =>
    site.actualState.store.resources.delete(sidOf(site.guest(vmid)));

export const destroy = (vmid: number): Step => [
  removeFromHa(vmid),
  (site) => {
    const { tasks } = site.actualState;
    const type = site.guest(vmid).type === 'qemu' ? 'qmdestroy' : 'vzdestroy';
    tasks.finish(
      tasks.start(nodeOf(site, vmid), type, String(vmid), site.clock.now()),
      site.clock.now(),
      'OK',
    );
    removeGuest(site.actualState, site.guest(vmid));
  },
];

/** Sets the usage of a shared storage, or of a local one on the third node. */
export const fill =
  (name: string, ratio: number): Step =>
  (site) => {
    const { shared, usedBytes, totalBytes } = site.storage(name);
    usedBytes.set(shared ? '' : site.node(2).name, Math.floor(ratio * totalBytes));
  };

export const setReachable =
  (name: string, isReachable: boolean): Step =>
  (site) => {
    site.storage(name).isUnreachable = !isReachable;
  };

export const deleteStorage =
  (name: string): Step =>
  ({ actualState }) =>
    Object.assign(actualState, { storages: actualState.storages.filter(({ storage }) => storage !== name) });

export const setBackupJob =
  (fields: Partial<SimBackupJob>): Step =>
  ({ actualState }) => {
    actualState.backupJobs = actualState.backupJobs.map((job) => ({ ...job, ...fields }));
  };

/** Runs the backup job on every node. */
export const runBackups =
  (faults: RunFaults = {}): Step =>
  ({ actualState, nodes, clock }) => {
    for (const node of nodes)
      runBackupJob(actualState, node, { startMs: clock.now(), endMs: clock.now() + 1_000 }, faults);
  };

/** Deletes a guest's backups, except for the newest `keptCount`. */
export const deleteBackups =
  (vmid: number, keptCount = 0): Step =>
  ({ actualState: { volumes } }) => {
    const backups = [...volumes.listByGuest(vmid)].filter(({ content }) => content === 'backup');
    for (const backup of backups.sort((a, b) => b.ctime - a.ctime).slice(keptCount)) volumes.free(backup);
  };

/** Includes a VM's disk in its backups, or excludes it. */
export const setDiskBackup =
  (vmid: number, key: string, isIncluded: boolean): Step =>
  (site) => {
    const disk = site
      .guest(vmid)
      .config.get(key)
      ?.replace(/,backup=\d/, '');
    return perform(site, operate(vmid, 'config', { [key]: `${disk},backup=${Number(isIncluded)}` }));
  };

/** Makes the HA status report a daemon as dead, with the time of its last sign of life. */
export const stallHaDaemon =
  (id: string): Step =>
  (site) => {
    const timestamp = Math.floor(site.clock.now() / 1000) - 40;
    return perform(
      site,
      editRows('haStatus', (row) =>
        row.id === id
          ? { timestamp, status: String(row.status).replace(/\([^,]+/, '(old timestamp - dead?') }
          : {},
      ),
    );
  };

/** Adds a finished task for a VMID or a node name, without its effect. */
export const endTask = (
  owner: number | string,
  type: string,
  status = 'OK',
  log: readonly string[] = [],
): Step => [
  (site) => {
    const { tasks } = site.actualState;
    const [node, id] = typeof owner === 'number' ? [nodeOf(site, owner), String(owner)] : [owner, ''];
    const task = tasks.start(node, type, id, site.clock.now());
    task.log.push(...log);
    tasks.finish(task, site.clock.now(), status);
  },
  wait(2_000),
];
