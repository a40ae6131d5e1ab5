import type { ServiceState } from '../../ha/haRecords.ts';
import type { ShutdownKind } from '../../ha/lrm.ts';
import type { TaskFaults } from '../faults/taskFault.ts';
import { stepBackupJobs } from './backupJobs.ts';
import { type WorldBehavior, WorldCommandError } from './behavior.ts';
import { BootStarts } from './bootStarts.ts';
import { broadcastOf } from './broadcast.ts';
import { stepCeph } from './ceph.ts';
import { hasCorosyncLink, isServiceStopped } from './connectivity.ts';
import { GuestJobs, startGuest, stopGuest } from './guestJobs.ts';
import { HaStack } from './ha/haStack.ts';
import { newUid } from './ha/uid.ts';
import { endBoot, logOutOfMemoryKill } from './journal.ts';
import { refreshGuest, refreshNode } from './load.ts';
import {
  copyStore,
  type DisarmMode,
  type QdeviceState,
  type RequestState,
  type SimCluster,
  type SimGuest,
  type SimNode,
  sidOf,
} from './model.ts';
import { bootKernel } from './packages.ts';
import { isMainPartitionQuorate } from './quorum.ts';
import type { Random } from './random.ts';
import { stepReplication } from './replication.ts';
import { SpontaneousMoves } from './spontaneousMoves.ts';
import type { Task } from './tasks.ts';

/** Simulates a running cluster: varying load, occasional migrations, node failures and the HA stack. */

export interface LiveBehaviorOptions {
  readonly cluster: SimCluster;
  readonly random: Random;
  /** Injected faults that apply to guest tasks. */
  readonly faults: TaskFaults;
  /** Migrates a random guest every few minutes. */
  readonly spontaneousMoves: boolean;
  /** The speed factor, by which every delay is divided. */
  readonly speed: number;
  readonly nowMs: number;
}

/** Creates the behavior of a live cluster: varying load, occasional migrations, and a running HA stack. */
export function createLiveBehavior(options: LiveBehaviorOptions): WorldBehavior {
  return new LiveBehavior(options);
}

class LiveBehavior implements WorldBehavior {
  readonly #cluster: SimCluster;
  readonly #random: Random;
  readonly #jobs: GuestJobs;
  readonly #ha: HaStack;
  readonly #moves: SpontaneousMoves | null;
  readonly #bootStarts: BootStarts;
  /** The nodes that have been asked to shut down and have not stopped their guests yet. */
  readonly #shutdowns = new Map<
    SimNode,
    { readonly kind: ShutdownKind; readonly sinceMs: number; task?: Task }
  >();
  #statsAtMs = new Map<string, number>();

  constructor({ cluster, random, faults, spontaneousMoves, speed, nowMs }: LiveBehaviorOptions) {
    this.#cluster = cluster;
    this.#random = random;
    this.#jobs = new GuestJobs(cluster, random.fork('jobs'), faults);
    this.#bootStarts = new BootStarts(cluster, this.#jobs, (guest) => this.#isHandledByHa(guest));
    this.#ha = new HaStack({
      cluster,
      jobs: this.#jobs,
      random: random.fork('ha'),
      speed,
      nowMs,
      onReset: (node, atMs) => {
        endBoot(node, 'watchdog', atMs);
        this.#reset(node, atMs);
      },
      onDown: (node, kind, atMs) => {
        endBoot(node, 'shutdown', atMs);
        if (kind === 'reboot') this.#reset(node, atMs);
        else this.#powerOff(node, atMs);
      },
    });
    this.#moves =
      spontaneousMoves && cluster.nodes.size > 1
        ? new SpontaneousMoves(cluster, random.fork('moves'), nowMs)
        : null;
  }

  step(nowMs: number): void {
    for (const node of this.#cluster.nodes.values()) {
      this.#continueShutdown(node, nowMs);
      this.#finishBoot(node, nowMs);
      this.#updateMembership(node, nowMs);
    }
    this.#cluster.quorate = isMainPartitionQuorate(this.#cluster);
    this.#bootStarts.step(nowMs);
    for (const node of this.#cluster.nodes.values()) {
      if (node.power === 'on' && !node.isPvestatdStopped && nowMs >= node.nextStatsAtMs)
        this.#refreshStats(node, nowMs);
    }
    this.#jobs.step(nowMs);
    this.#ha.step(nowMs);
    stepCeph(this.#cluster, nowMs);
    stepReplication(this.#cluster, nowMs);
    stepBackupJobs(this.#cluster, nowMs);
    const move = this.#moves?.next(nowMs, (vmid) => this.#jobs.isBusy(vmid)) ?? null;
    if (move !== null) this.migrateGuest(move.vmid, move.target, nowMs);
    this.#cluster.revision += 1;
  }

  setNodePower(name: string, on: boolean, nowMs: number): void {
    const node = this.#node(name);
    if (on) {
      if (node.power !== 'off') return;
      this.#powerOn(node, nowMs);
    } else {
      endBoot(node, 'power', nowMs);
      this.#powerOff(node, nowMs);
    }
    this.#cluster.revision += 1;
  }

  setNodeIsolated(name: string, isolated: boolean, nowMs: number): void {
    const node = this.#node(name);
    if (this.#cluster.standalone) throw new WorldCommandError(`Node '${name}' is not in a cluster.`);
    node.isolated = isolated;
    if (isolated) node.lostAtMs ??= nowMs;
    this.#cluster.revision += 1;
  }

  setNodeMaintenance(name: string, enabled: boolean): void {
    const node = this.#node(name);
    if (this.#cluster.store.managerStatus === null)
      throw new WorldCommandError(
        'Maintenance mode is unavailable because HA has never been active in this cluster.',
      );
    this.#requireQuorum();
    this.#cluster.store.crmCommands.push(`${enabled ? 'enable' : 'disable'}-node-maintenance ${node.name}`);
    this.#cluster.revision += 1;
  }

  setQdevice(state: QdeviceState): void {
    if (this.#cluster.standalone) throw new WorldCommandError('A standalone node has no quorum device.');
    if ((state === 'none') !== (this.#cluster.qdevice === 'none')) this.#cluster.configVersion += 1;
    this.#cluster.qdevice = state;
    this.#cluster.revision += 1;
  }

  migrateGuest(vmid: number, target: string, nowMs: number): void {
    const guest = this.#cluster.guests.get(vmid);
    if (guest === undefined)
      throw new WorldCommandError(`There is no guest ${vmid} in ${this.#cluster.name}.`);
    this.#node(target);
    this.#requireQuorum();
    const source = this.#cluster.store.guestNodes.get(vmid);
    if (source === target) throw new WorldCommandError(`Guest ${vmid} is already on '${target}'.`);
    if (guest.lock !== null) throw new WorldCommandError(`Guest ${vmid} is locked (${guest.lock}).`);
    const sid = sidOf(guest);
    const resource = this.#cluster.store.resources.get(sid);
    if (resource === undefined || resource.state === 'ignored') {
      const wasRunning = guest.startedAtMs !== null;
      const isLive = guest.type === 'qemu' && wasRunning;
      this.#jobs.move(isLive ? 'migrate' : 'relocate', guest, target, nowMs, (_ok, endMs) => {
        if (wasRunning && !isLive) startGuest(guest, endMs, this.#random);
      });
    } else {
      const task = this.#cluster.tasks.start(source ?? target, 'hamigrate', String(vmid), nowMs);
      task.log.push(
        `Requesting HA migration for ${guest.type === 'qemu' ? 'VM' : 'CT'} ${vmid} to node ${target}`,
      );
      this.#cluster.tasks.finish(task, nowMs);
      this.queueHaMove(guest.type === 'qemu' ? 'migrate' : 'relocate', sid, target);
    }
    this.#cluster.revision += 1;
  }

  killForMemory(vmid: number, nowMs: number): void {
    const guest = this.#cluster.guests.get(vmid);
    if (guest?.type !== 'qemu' || guest.startedAtMs === null)
      throw new WorldCommandError(`There is no running VM ${vmid} in ${this.#cluster.name}.`);
    logOutOfMemoryKill(this.#cluster, guest, nowMs);
    const node = this.#cluster.nodes.get(this.#cluster.store.guestNodes.get(vmid) ?? '');
    if (node !== undefined) node.outOfMemoryAtMs = nowMs;
    stopGuest(guest);
    this.#cluster.revision += 1;
  }

  startStoppedGuest(vmid: number, nowMs: number): void {
    const guest = this.#cluster.guests.get(vmid);
    const node = this.#cluster.nodes.get(this.#cluster.store.guestNodes.get(vmid) ?? '');
    if (guest?.startedAtMs === null && node?.power === 'on' && !this.isBusy(vmid))
      this.#jobs.start(guest, nowMs);
    this.#cluster.revision += 1;
  }

  isBusy(vmid: number): boolean {
    return this.#jobs.isBusy(vmid);
  }

  cancelTask(upid: string, nowMs: number): boolean {
    return this.#jobs.cancel(upid, nowMs);
  }

  queueHaMove(command: 'migrate' | 'relocate', sid: string, target: string): void {
    this.#cluster.store.crmCommands.push(`${command} ${sid} ${target}`);
  }

  queueHaStop(sid: string, timeoutSeconds: number): void {
    this.#cluster.store.crmCommands.push(`stop ${sid} ${timeoutSeconds}`);
  }

  setHaResource(sid: string, change: { state?: RequestState; crmState?: ServiceState }): void {
    const resource = this.#cluster.store.resources.get(sid);
    if (resource === undefined)
      throw new WorldCommandError(`'${sid}' is not managed by HA in ${this.#cluster.name}.`);
    this.#requireQuorum();
    if (change.state !== undefined) resource.state = change.state;
    if (change.crmState !== undefined) this.#forceState(sid, change.crmState);
    this.#cluster.revision += 1;
  }

  disarm(mode: DisarmMode): void {
    this.#requireDisarmSupport();
    this.#cluster.store.crmCommands.push(`disarm-ha ${mode}`);
  }

  arm(): void {
    this.#requireDisarmSupport();
    this.#cluster.store.crmCommands.push('arm-ha');
  }

  setNodeLoad(name: string, cpuRatio: number): void {
    for (const guest of this.#guestsOn(this.#node(name))) guest.averageCpu = cpuRatio;
    this.#cluster.revision += 1;
  }

  shutDownNode(name: string, kind: ShutdownKind, nowMs: number): void {
    const node = this.#node(name);
    if (node.power !== 'on') throw new WorldCommandError(`Node '${name}' is not running.`);
    if (!this.#shutdowns.has(node)) this.#shutdowns.set(node, { kind, sinceMs: nowMs });
    this.#continueShutdown(node, nowMs);
    this.#cluster.revision += 1;
  }

  #continueShutdown(node: SimNode, nowMs: number): void {
    const { tasks, timings } = this.#cluster;
    const shutdown = this.#shutdowns.get(node);
    if (shutdown === undefined || nowMs < shutdown.sinceMs + timings.shutdownDelayMs) return;
    if (shutdown.task === undefined) {
      for (const guest of this.#guestsOn(node))
        if (guest.startedAtMs !== null && !this.#isHandledByHa(guest)) this.#jobs.stop(guest, nowMs);
      shutdown.task = tasks.start(node.name, 'stopall', '', nowMs);
    }
    if (nowMs < shutdown.sinceMs + timings.shutdownDelayMs + timings.stopAllMs) return;
    this.#endStopAll(node, nowMs);
    this.#ha.shutDown(node, shutdown.kind);
  }

  #endStopAll(node: SimNode, nowMs: number): void {
    const task = this.#shutdowns.get(node)?.task;
    if (task !== undefined) this.#cluster.tasks.finish(task, nowMs);
    this.#shutdowns.delete(node);
  }

  #forceState(sid: string, state: ServiceState): void {
    const { store } = this.#cluster;
    const record = store.managerStatus?.service_status[sid];
    if (store.managerStatus === null || record === undefined)
      throw new WorldCommandError(`The HA manager has not processed '${sid}' yet.`);
    const forced = {
      state,
      uid: newUid(this.#random),
      ...(record.node === undefined ? {} : { node: record.node }),
    };
    store.managerStatus = {
      ...store.managerStatus,
      service_status: { ...store.managerStatus.service_status, [sid]: forced },
    };
    this.#ha.restartManager();
  }

  #requireDisarmSupport(): void {
    if (!this.#cluster.release.hasFencingStatus) {
      throw new WorldCommandError(`Proxmox VE ${this.#cluster.release.name} cannot disarm HA.`);
    }
    this.#requireQuorum();
  }

  #requireQuorum(): void {
    if (!this.#cluster.quorate) throw new WorldCommandError('cluster not ready - no quorum?');
  }

  #node(name: string): SimNode {
    const node = this.#cluster.nodes.get(name);
    if (node === undefined)
      throw new WorldCommandError(`There is no node '${name}' in ${this.#cluster.name}.`);
    return node;
  }

  #powerOff(node: SimNode, nowMs: number): void {
    if (node.power === 'off') return;
    node.power = 'off';
    node.lostAtMs ??= nowMs;
    this.#killGuests(node, nowMs);
  }

  /** Power-cycles a node. */
  #reset(node: SimNode, nowMs: number): void {
    if (node.power !== 'on') return;
    this.#killGuests(node, nowMs);
    this.#powerOn(node, nowMs);
    node.lostAtMs ??= nowMs;
  }

  #powerOn(node: SimNode, nowMs: number): void {
    node.power = 'booting';
    node.readyAtMs = nowMs + this.#cluster.timings.bootMs;
  }

  /** Kills the node's guests. Other nodes keep their last status until the node returns or HA recovers them. */
  #killGuests(node: SimNode, nowMs: number): void {
    this.#endStopAll(node, nowMs);
    this.#bootStarts.end(node, nowMs, 'unexpected status');
    this.#jobs.abortNodeJobs(node.name, nowMs);
    this.#ha.onNodeLost(node);
  }

  #finishBoot(node: SimNode, nowMs: number): void {
    if (node.power !== 'booting' || nowMs < node.readyAtMs) return;
    node.power = 'on';
    // Set only now, so that other nodes keep reporting the previous boot time while the node boots.
    node.bootedAtMs = node.readyAtMs - this.#cluster.timings.bootMs;
    // The node joins its cluster before pvestatd reports, so the status from before the outage appears current.
    node.nextStatsAtMs = nowMs + (this.#cluster.standalone ? 0 : 9 * this.#cluster.timings.secondMs);
    node.isPvestatdStopped = false;
    node.frozenMembers = isServiceStopped(node, 'corosync') ? null : undefined;
    bootKernel(node.packages);
    for (const guest of this.#guestsOn(node)) stopGuest(guest);
    this.#updateMembership(node, nowMs);
    this.#ha.onNodeBooted(node);
    this.#bootStarts.begin(node, nowMs);
  }

  #isHandledByHa(guest: SimGuest): boolean {
    const resource = this.#cluster.store.resources.get(sidOf(guest));
    return resource !== undefined && resource.state !== 'ignored';
  }

  #updateMembership(node: SimNode, nowMs: number): void {
    const { nodes, guests } = this.#cluster;
    if (!isServiceStopped(node, 'corosync')) node.frozenMembers = undefined;
    else if (node.frozenMembers === undefined)
      node.frozenMembers = {
        online: new Set(
          [...nodes.values()].flatMap(({ name, member }) => (node.member && member ? name : [])),
        ),
        quorate: node.member && this.#cluster.quorate,
      };
    const reachable = node.power === 'on' && (hasCorosyncLink(node) || this.#cluster.standalone);
    if (reachable) {
      node.lostAtMs = null;
      node.member = true;
      node.frozenStore = null;
      node.frozenBroadcasts = undefined;
      return;
    }
    node.lostAtMs ??= nowMs;
    if (node.member && nowMs - node.lostAtMs >= this.#cluster.timings.membershipMs) {
      node.member = false;
      node.frozenBroadcasts = new Map([...guests].map(([vmid, { broadcast }]) => [vmid, broadcast]));
      if (!this.#cluster.standalone) node.frozenStore = copyStore(this.#cluster.store);
    }
  }

  #refreshStats(node: SimNode, nowMs: number): void {
    const elapsed = Math.min(60_000, nowMs - (this.#statsAtMs.get(node.name) ?? nowMs));
    this.#statsAtMs.set(node.name, nowMs);
    node.nextStatsAtMs = nowMs + this.#cluster.timings.statsMs;
    const guests = this.#guestsOn(node);
    for (const guest of guests) {
      refreshGuest(guest, nowMs, elapsed);
      if (!node.isGuestReportDelayed) guest.broadcast = broadcastOf(guest, this.#cluster.release, nowMs);
    }
    refreshNode(node, guests, nowMs);
    node.report = { atMs: nowMs, uptimeSeconds: Math.max(0, Math.floor((nowMs - node.bootedAtMs) / 1000)) };
  }

  #guestsOn(node: SimNode): Set<SimGuest> {
    return this.#cluster.guestsByNode.get(node.name) ?? new Set();
  }
}
