import assert from 'node:assert/strict';
import { dayMs } from '../../../src/base/units.ts';
import { initialSettings } from '../../../src/cli/init/initialSettings.ts';
import { commandLineActor } from '../../../src/cli/withStore.ts';
import { ownerPermissions } from '../../../src/contract/access/rolePermissions.ts';
import { setupBlock } from '../../../src/contract/config/pveumCommands.ts';
import { stepBackupJobs } from '../../../src/simulator/world/backupJobs.ts';
import type { VolumeStore } from '../../../src/simulator/world/volumes.ts';
import { jumpMs, recordedChannel, Site } from '../alarmLifecycle/site.ts';
import type { SimulatedCluster } from '../alarmSimulation/simulatedCluster.ts';
import { RootShell } from './rootShell.ts';
import { type SitePlan, secondBridge, tokenId } from './sitePlan.ts';
import { Story } from './story.ts';

/** Rounds take most of the test's time, so the clusters are polled less often than by default. */
const pollIntervalMs = 60_000;

/** The aggregator's reason for not doing something. */
export class Refusal extends Error {}

/** A site whose aggregator has only the configuration, the token and the key that the setup creates. */
export class OwnedSite extends Site {
  readonly plan: SitePlan;
  readonly story = new Story(this.clock);
  readonly clusters: SimulatedCluster[] = [this];
  readonly #shells = new Map<string, RootShell>();

  constructor(plan: SitePlan) {
    super(plan.main);
    this.plan = plan;
    if (plan.spare !== null) {
      this.addSpare(plan.spare);
      this.clusters.push(this.spare);
      const job = {
        id: 'spare',
        storage: 'nas',
        schedule: '04:00',
        nextRunMs: 0,
        vmids: this.spare.guests.map(({ vmid }) => vmid),
      };
      this.spare.actualState.backupJobs = [job];
      shareNas(this.actualState.volumes, this.spare.actualState.volumes);
    }
    if (this.nodes.length === 2) this.actualState.qdevice = 'connected';
    for (const { actualState, nodes } of this.clusters) {
      // Waiting for copies would take much of the test's time.
      Object.assign(actualState.timings, { copyMsPerGib: 50 });
      actualState.bridgeNodes.set(secondBridge, nodes);
      for (const { usedBytes, totalBytes } of actualState.storages)
        for (const node of usedBytes.keys()) usedBytes.set(node, Math.round(0.15 * totalBytes));
    }
    const { minSeverity: _, ...channel } = recordedChannel;
    Object.assign(this.config, initialSettings, {
      apiKeys: [],
      notifications: { channels: [channel] },
      pollIntervalMs: pollIntervalMs - jumpMs,
    });
  }

  /** Does what the setup does, and starts the aggregator. */
  async install(): Promise<void> {
    for (const { actualState } of this.clusters) await this.createToken(actualState.name);
    await this.start();
    const firstKey = { actor: 'owner', label: null, permissions: ownerPermissions, expiresAtMs: null };
    this.apiKey = (await this.store.keys.bootstrap(null, firstKey, commandLineActor())).key;
  }

  /** Pastes the setup's commands into a new installation. */
  async createToken(cluster: string): Promise<void> {
    this.#shells.set(cluster, new RootShell(this.cluster(cluster)));
    assert.ok(
      await this.runAsRoot(cluster, setupBlock({ level: this.plan.access, readsLogs: false, tokenId })),
    );
  }

  /** Whether both write switches are on for a cluster. */
  async canWrite(name: string): Promise<boolean> {
    const settings = await this.request<{
      netbox_to_proxmox_enabled: boolean;
      endpoints: { cluster: string; allow_writes: boolean }[];
    }>('GET', '/intent/settings');
    const own = settings.endpoints.find(({ cluster }) => cluster === name);
    const mayOperate = this.shell(name).hasGranted('VM.PowerMgmt');
    return settings.netbox_to_proxmox_enabled && own?.allow_writes === true && mayOperate;
  }

  cluster(name: string): SimulatedCluster {
    return this.clusters.find(({ actualState }) => actualState.name === name) ?? assert.fail(name);
  }

  shell(cluster: string): RootShell {
    return this.#shells.get(cluster) ?? assert.fail(cluster);
  }

  /** Runs commands in one root shell. Returns false if the test cannot interpret them. */
  async runAsRoot(cluster: string, block: string, node: string | null = null): Promise<boolean> {
    const lines = block.trim().split('\n');
    this.story.add('rootShell', `${lines.length > 1 ? '… ' : ''}${lines.at(-1)}`);
    const result = await this.waitFor(
      this.shell(cluster).run(block, node ?? this.cluster(cluster).node(0).name),
      120_000 + lines.length * 5_000,
    );
    if (result.status === 'failed') this.story.add('action', `The command fails: ${result.error.trim()}`);
    if (result.status === 'uninterpreted') this.story.add('uninterpreted', block);
    return result.status !== 'uninterpreted';
  }

  /** Rejects with a {@link Refusal} unless the route succeeds. */
  override async request<Body>(...call: Parameters<Site['send']>): Promise<Body> {
    const { statusCode, body } = await this.send(...call);
    if (statusCode >= 300) throw new Refusal(body);
    return JSON.parse(body || 'null');
  }

  /** The clusters advance in short steps, but the aggregator's timers fire only once for each poll. */
  override async run(durationMs: number): Promise<void> {
    this.#updateSystemDisks();
    for (let leftMs = durationMs - jumpMs; leftMs >= 0; leftMs -= jumpMs) {
      if (leftMs % pollIntervalMs === 0) await super.run(jumpMs);
      else {
        this.clock.sleep(jumpMs);
        this.#stepClusters();
      }
    }
  }

  /** Jumps one day ahead. The backup jobs run on time, and the aggregator notices that when time next passes. */
  skipDay(): void {
    const endMs = this.clock.now() + dayMs;
    const states = this.clusters.map(({ actualState }) => actualState);
    while (this.clock.now() < endMs) {
      const dueMs = states.flatMap(({ backupJobs }) => backupJobs.map(({ nextRunMs }) => nextRunMs));
      this.clock.sleep(Math.max(0, Math.min(endMs, ...dueMs) - this.clock.now()));
      for (const state of states) stepBackupJobs(state, this.clock.now());
    }
    this.#stepClusters();
  }

  #stepClusters(): void {
    for (const { live } of this.clusters) {
      live.behavior.step(this.clock.now());
      live.workers.step(this.clock.now());
    }
  }

  /** The storage `local` is a folder on the system disk. */
  #updateSystemDisks(): void {
    for (const cluster of this.clusters) {
      const { usedBytes, totalBytes } = cluster.storage('local');
      for (const node of cluster.actualState.nodes.values()) {
        node.rootBytes = totalBytes;
        node.diskFaults = { systemDiskRatio: (usedBytes.get(node.name) ?? 0) / totalBytes };
      }
    }
  }
}

/** Makes each file that a cluster adds to the NAS or deletes from it appear or disappear for all of them. */
function shareNas(...stores: VolumeStore[]): void {
  for (const method of ['add', 'free'] as const) {
    const originals = new Map(stores.map((store) => [store, store[method].bind(store)]));
    for (const store of stores)
      store[method] = (volume) => {
        for (const each of volume.storage === 'nas' ? stores : [store]) originals.get(each)?.(volume);
      };
  }
}
