import assert from 'node:assert/strict';
import type { ClusterApi } from '../../../src/aggregator/changes/facts/clusterAccess.ts';
import type { IntentActor } from '../../../src/aggregator/changes/facts/intentActor.ts';
import { IntentService } from '../../../src/aggregator/changes/workflows/intentService.ts';
import { listNotices } from '../../../src/aggregator/changes/workflows/notices/listNotices.ts';
import { createClusterLookup } from '../../../src/aggregator/changes/workflows/rolling/rollingClusters.ts';
import type { RollingControl } from '../../../src/aggregator/changes/workflows/rolling/rollingControl.ts';
import { RollingService } from '../../../src/aggregator/changes/workflows/rolling/rollingService.ts';
import { toWireRollingUpdate } from '../../../src/aggregator/changes/workflows/rolling/rollingView.ts';
import { readWorkInProgress } from '../../../src/aggregator/changes/workflows/rolling/workInProgress.ts';
import { readPredictionSnapshot } from '../../../src/aggregator/serve/routes/readPredictionSnapshot.ts';
import type { AuditJournal } from '../../../src/aggregator/store/audit/auditJournal.ts';
import { createInMemoryKernelObservationStore } from '../../../src/aggregator/store/records/pinnedKernel.ts';
import { createMemoryBackupInventories } from '../../../src/aggregator/store/repositories/backupInventoryRepository.ts';
import type { RollingPreview } from '../../../src/contract/rolling/rollingPreview.ts';
import type { RollingPreviewRequest } from '../../../src/contract/rolling/rollingRoutes.ts';
import type { ManualStep, RollingUpdate } from '../../../src/contract/rolling/rollingUpdate.ts';
import type { SimCeph } from '../../../src/simulator/world/cephModel.ts';
import type { ClusterSpec } from '../../../src/simulator/world/clusterSpec.ts';
import { ceph, local, nfs } from '../../../src/simulator/world/defaultWorld/commonSpecs.ts';
import type { GuestSpec } from '../../../src/simulator/world/guestSpec.ts';
import type { SimNode, Timings } from '../../../src/simulator/world/model.ts';
import { installUpdates } from '../../../src/simulator/world/packages.ts';
import type { ReceivedWrite } from '../../../src/simulator/world/world.ts';
import { actorNamed, lostResponse, settingsWith } from '../../unit/aggregator/changes/fakeCluster.ts';
import { KillSwitch } from '../../unit/aggregator/changes/killableProcess.ts';
import { MemoryJournal, MemoryStore } from '../../unit/aggregator/changes/memoryStore.ts';
import { WatchedCluster, type WatchedClusterOptions } from '../alarmSimulation/watchedCluster.ts';
import { SecondAggregator } from './secondAggregator.ts';

/** A test rig that runs rolling updates on a simulated cluster. */

export interface RigOptions
  extends Pick<WatchedClusterOptions, 'seed' | 'release' | 'addressing' | 'permissions' | 'hasPast'> {
  /** The nodes are named `n1`, `n2` and so on. Default: 3. */
  readonly nodes?: number;
  readonly hasCeph?: boolean;
  readonly guests?: readonly Omit<GuestSpec, 'name'>[];
  readonly spec?: Partial<ClusterSpec>;
  /** The simulator runs at four times the real speed, so HA fences a node after 15 seconds. */
  readonly timings?: Partial<Timings>;
}

/** The aggregator's default for the time between two checks of a gate. */
export const gatePollMs = 2_000;
const runUuid = 'weekly';

/** Rolling updates of a simulated cluster on a fake clock, in aggregator processes that can be killed. */
export class RollingRig {
  readonly cluster: WatchedCluster;
  readonly store = new MemoryStore();
  readonly journal: MemoryJournal;
  /** The writes that Proxmox has received. */
  readonly writes: ReceivedWrite[] = [];
  readonly operator = actorNamed('operator');
  readonly revokedActors = new Set<string>();
  readonly second: SecondAggregator;
  writesEnabled = true;
  localMacAddresses: readonly string[] = [];
  /** Whether an `--exec` process holds its lease. */
  hasExecutor = false;
  /** Whether Proxmox executes the next write, but its reply is lost. */
  losesNextReply = false;
  /** The process that receives requests. */
  service: RollingService;
  #killSwitch = new KillSwitch(Number.POSITIVE_INFINITY, false);
  #processCount = 0;
  readonly #kernels = createInMemoryKernelObservationStore();

  private constructor({ nodes = 3, hasCeph = false, guests = [], spec, timings, ...options }: RigOptions) {
    const shared = hasCeph ? ceph : nfs;
    this.cluster = new WatchedCluster({
      ...options,
      speed: 4,
      customize: ({ name, release }) => ({
        name,
        release,
        standalone: nodes === 1,
        nodes: Array.from({ length: nodes }, (_, index) => ({
          name: `n${index + 1}`,
          ip: `192.0.2.${index + 1}`,
          memoryGib: 256,
          updates: 'kernel' as const,
        })),
        storages: [local, shared],
        guests: guests.map((guest) => ({
          name: `g${guest.vmid}`,
          storage: shared.storage,
          memoryGib: 1,
          ...guest,
        })),
        ...spec,
      }),
    });
    for (const pool of this.cluster.actualState.ceph?.pools ?? [])
      Object.assign(pool, { pgCount: Math.min(pool.pgCount, 8) });
    Object.assign(this.cluster.actualState.timings, timings);
    this.journal = new MemoryJournal(this.cluster.clock);
    this.cluster.live.writes.event((write) => this.writes.push(write));
    this.service = this.startProcess();
    this.second = new SecondAggregator(this);
  }

  /** Returns a rig whose collector has read the cluster. */
  static async start(options: RigOptions = {}): Promise<RollingRig> {
    const rig = new RollingRig(options);
    await rig.cluster.clock.advance(10_000);
    return rig;
  }

  get ceph(): SimCeph {
    return this.cluster.actualState.ceph ?? assert.fail('the cluster has no Ceph');
  }

  /** The nodes for which Proxmox has received a reboot request, in order. */
  get reboots(): string[] {
    return this.writes.flatMap(({ template, pathParameters: { node = '' } }) =>
      template === '/nodes/{node}/status' ? node : [],
    );
  }

  /** Whether the newest process has been killed. */
  get isDead(): boolean {
    return this.#killSwitch.isDead;
  }

  node(name: string): SimNode {
    return this.cluster.actualState.nodes.get(name) ?? assert.fail(`no node ${name}`);
  }

  /** Returns the node of a guest, followed by ` stopped` if it is not running. */
  placementOf(vmid: number): string {
    const { store, guests } = this.cluster.actualState;
    return `${store.guestNodes.get(vmid)}${guests.get(vmid)?.startedAtMs === null ? ' stopped' : ''}`;
  }

  /** Starts another aggregator on the same store. Earlier ones keep running unless they were killed. */
  startProcess(): RollingService {
    const { cluster, store } = this;
    const { clock, logger, collector } = cluster;
    const killSwitch = new KillSwitch(Number.POSITIVE_INFINITY, false);
    this.#killSwitch = killSwitch;
    this.#processCount += 1;
    const { intentCluster } = cluster;
    const api: ClusterApi = {
      ...intentCluster.api,
      localMacAddresses: async () => this.localMacAddresses,
      readWorkInProgress: () => readWorkInProgress(store, 'sim'),
      write: async (method, path, params) => {
        const reply = await intentCluster.api.write(method, path, params);
        if (!this.losesNextReply) return reply;
        this.losesNextReply = false;
        throw lostResponse();
      },
    };
    const shared = {
      clock,
      logger,
      owner: `process-${this.#processCount}`,
      journal: killSwitch.wrap<AuditJournal>(this.journal),
      findActorByKey: async (_keyId: string, name: string) =>
        this.revokedActors.has(name) ? null : actorNamed(name),
    };
    const intent = new IntentService({
      ...shared,
      clusters: [{ ...intentCluster, api: killSwitch.wrap(api) }],
      store: {
        plans: store.plans,
        runs: killSwitch.wrap(store.runs),
        approvalRequests: store.approvalRequests,
        leases: store.leases,
        restoreTests: store.restoreTests,
      },
      settings: async () => settingsWith({ writesEnabled: this.writesEnabled }),
      hasAnyPermission: async () => true,
      taskPollMs: 2_000,
    });
    this.service = new RollingService({
      ...shared,
      intent,
      collector,
      pollMs: gatePollMs,
      store: killSwitch.wrap(store.rolling),
      clusterOf: createClusterLookup({
        intent,
        collector,
        clock,
        alarms: cluster.engine,
        kernels: this.#kernels,
        readSnapshot: (key, node) =>
          readPredictionSnapshot({ collector, maxAgeMs: 5_000, waitMs: 2_000 }, key, [node]),
      }),
    });
    intent.cleanup.start();
    void this.service.continueRuns();
    return this.service;
  }

  /** Adds a channel that gets the alarms and the notices. */
  startNotifying(): Promise<void> {
    const sources = {
      ...this.store,
      audit: { list: async () => ({ entries: [], nextBefore: null }) },
      leases: { isHeld: async () => this.hasExecutor },
      recoveries: { list: async () => [] },
      backupInventories: createMemoryBackupInventories(),
    };
    return this.cluster.startNotifying(() => listNotices(sources, this.cluster.clock.now()));
  }

  /** The status and the kind of each event that the channel has received. */
  get notified(): string[] {
    return this.cluster.notifications.flatMap(({ status, events }) =>
      events.map(({ incident }) => `${status} ${incident.alarm.kind}`),
    );
  }

  /** Reboots a node as an administrator would in Proxmox. */
  rebootDirectly(node: string): void {
    this.cluster.command((world, nowMs) => world.shutDownNode(node, 'reboot', nowMs));
  }

  /** Kills the newest process before or right after one of its next calls to the store or to Proxmox. */
  killAfter(ioCalls: number, isKilledAfter = false): void {
    this.#killSwitch.arm(ioCalls, isKilledAfter);
  }

  preview(request: Partial<RollingPreviewRequest> = {}): Promise<RollingPreview> {
    return this.settle(this.service.preview(this.operator, { cluster: 'sim', mode: 'reboot', ...request }));
  }

  /** Previews and starts a run, and allows its shutdowns. */
  async begin(request: Partial<RollingPreviewRequest> = {}): Promise<RollingPreview> {
    const preview = await this.preview(request);
    assert.deepEqual(preview.blockers, []);
    await this.startPreview(preview);
    return preview;
  }

  async startPreview(
    preview: RollingPreview,
    uuid = runUuid,
    allowed = preview.shutdown_vmids,
  ): Promise<void> {
    const request = {
      run_uuid: uuid,
      cluster: 'sim',
      preview_id: preview.preview_id,
      allow_shutdown: allowed,
    };
    await this.settle(this.service.start(this.operator, request));
  }

  async read(): Promise<RollingUpdate> {
    return toWireRollingUpdate((await this.store.rolling.find(runUuid)) ?? assert.fail('no run has started'));
  }

  async control(control: RollingControl, actor: IntentActor = this.operator): Promise<void> {
    await this.service.control((await this.store.rolling.find(runUuid)) ?? assert.fail(), actor, control);
  }

  /** Advances time until the run matches, and returns it. */
  async until(
    matches: (run: RollingUpdate) => boolean | Promise<boolean>,
    maxMinutes = 20,
  ): Promise<RollingUpdate> {
    for (let elapsedMs = 0; ; elapsedMs += 1_000) {
      const run = await this.read();
      if (await matches(run)) return run;
      assert.ok(elapsedMs < maxMinutes * 60_000, JSON.stringify([run.state, run.current, run.reason]));
      await this.cluster.clock.advance(1_000);
    }
  }

  /** Performs the manual steps until the run has ended or paused. */
  finish(): Promise<RollingUpdate> {
    return this.until(async ({ state, ended_at: endedAt, manual_step: manualStep }) => {
      if (manualStep !== null) await this.perform(manualStep);
      return endedAt !== null || state === 'paused';
    });
  }

  /** Does what the command of a manual step does, and confirms it if that is required. */
  async perform({ node, step, command, needs_confirmation: needsConfirmation }: ManualStep): Promise<void> {
    const words = command.split(' ');
    if (words[0] === 'apt') installUpdates(this.node(node).packages);
    else if (words[0] === 'ceph') this.ceph.flags = words[2] === 'set' ? ['noout'] : [];
    else if (words[0] === 'systemctl') this.rebootDirectly(node);
    else
      this.cluster.command((world, nowMs) =>
        world.setNodeMaintenance(words[4] ?? '', words[3] === 'enable', nowMs),
      );
    if (needsConfirmation && step !== 'unknown') await this.control({ action: 'confirm', node, step });
  }

  /** Advances time until a promise has settled. */
  async settle<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false;
    const onSettled = (): void => {
      isSettled = true;
    };
    promise.then(onSettled, onSettled);
    await this.cluster.clock.advance(0);
    while (!isSettled) await this.cluster.clock.advance(100);
    return promise;
  }
}
