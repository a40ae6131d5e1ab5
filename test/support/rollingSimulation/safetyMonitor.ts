import type { RollingUpdate } from '../../../src/contract/rolling/rollingUpdate.ts';
import { monitorQuorum, placementGroups } from '../../../src/simulator/world/ceph.ts';
import type { ReceivedWrite } from '../../../src/simulator/world/world.ts';
import type { RollingRig } from './rollingRig.ts';

export interface Violation {
  readonly kind:
    | 'secondNodeDown'
    | 'quorumLost'
    | 'cephBlocked'
    | 'migrationBroken'
    | 'stepRepeated'
    | 'flagUnnoticed'
    | 'guestHarmed'
    | 'stuck';
  readonly detail: string;
}

/** Checks the writes of both aggregators against the simulator's actual state. It shares no logic with the gates. */
export class SafetyMonitor {
  /** Whether a node has gone down outside the run, after which HA may move stopped guests. */
  hasOtherOutage = false;
  readonly #rig: RollingRig;
  readonly #allowedShutdowns: readonly number[];
  readonly #violations: Violation[] = [];
  readonly #wasNooutSet: boolean;
  readonly #initialPlacements: ReadonlyMap<number, string>;
  /** The placements one tick ago. A guest that changes in the last tick may have done so after the report. */
  #lastPlacements: ReadonlyMap<number, string>;
  /** The nodes that the run has rebooted. */
  readonly #rebooted = new Set<string>();
  /** The latest reboot request of each node. */
  readonly #requests = new Map<string, { readonly bootedAtMs: number; readonly isReadable: () => boolean }>();

  constructor(rig: RollingRig, allowedShutdowns: readonly number[]) {
    const { live } = rig.cluster;
    this.#rig = rig;
    this.#allowedShutdowns = allowedShutdowns;
    this.#wasNooutSet = this.#isNooutSet;
    this.#initialPlacements = this.#placements();
    this.#lastPlacements = this.#initialPlacements;
    live.writes.event((write) => this.#check(write));
  }

  /** Call before each tick. */
  observe(): void {
    this.#lastPlacements = this.#placements();
  }

  /** Records a reboot that bypasses the aggregators. They can know of it only once its `stopall` task has started. */
  recordDirectReboot(node: string): void {
    const countTasks = (): number =>
      this.#rig.cluster.actualState.tasks.listByNode(node).filter(({ type }) => type === 'stopall').length;
    const before = countTasks();
    const { bootedAtMs } = this.#rig.node(node);
    this.hasOtherOutage = true;
    if (this.#requests.get(node)?.bootedAtMs !== bootedAtMs)
      this.#requests.set(node, { bootedAtMs, isReadable: () => countTasks() > before });
  }

  /** Checks what the ended run has reported, and returns all violations. */
  conclude({ state, current, reason, ended_at: endedAt, leftovers }: RollingUpdate): Violation[] {
    if (endedAt === null) this.#report('stuck', JSON.stringify([state, current, reason]));
    for (const error of this.#rig.cluster.errors) this.#report('stuck', `logged ${JSON.stringify(error)}`);
    if (this.#isNooutSet && !this.#wasNooutSet && !leftovers.some(({ kind }) => kind === 'ceph_flag'))
      this.#report('flagUnnoticed', 'noout is still set');
    if (this.#wasNooutSet && !this.#isNooutSet)
      this.#report('flagUnnoticed', "an administrator's noout was cleared");
    for (const [vmid, initial] of this.#initialPlacements) {
      const current = this.#rig.placementOf(vmid);
      if (current === initial || current !== this.#lastPlacements.get(vmid)) continue;
      const isReported = leftovers.some(
        (leftover) =>
          leftover.vmid === vmid ||
          (leftover.kind === 'unchecked' && current.startsWith(leftover.node ?? '')),
      );
      if (!isReported) this.#report('guestHarmed', `${vmid} is on ${current} without notice`);
      if (initial.endsWith('stopped') && current.endsWith('stopped') && !this.hasOtherOutage)
        this.#report('guestHarmed', `the stopped guest ${vmid} was moved`);
    }
    return this.#violations;
  }

  #placements(): Map<number, string> {
    return new Map(
      [...this.#rig.cluster.actualState.guests.keys()].map((vmid) => [vmid, this.#rig.placementOf(vmid)]),
    );
  }

  #isGoingDown(name: string): boolean {
    const request = this.#requests.get(name);
    const { bootedAtMs, power } = this.#rig.node(name);
    return power === 'on' && request?.bootedAtMs === bootedAtMs && request.isReadable();
  }

  get #isNooutSet(): boolean {
    return this.#rig.cluster.actualState.ceph?.flags.includes('noout') === true;
  }

  #check({ template, pathParameters: { node = '', vmid: id }, params }: ReceivedWrite): void {
    const { actualState: truth, live } = this.#rig.cluster;
    const vmid = Number(id);
    const isFromRun = !this.#rig.second.sending.has(
      template.replace('{node}', node).replace('{vmid}', id ?? ''),
    );
    if (template === '/nodes/{node}/status') {
      if (!live.workers.faults.list.some(({ kind }) => kind === 'refuse')) this.#checkReboot(node, isFromRun);
    } else if (template.startsWith('/cluster/ceph')) {
      if (this.#isNooutSet === (params.value === '1')) this.#report('stepRepeated', `noout=${params.value}`);
    } else if (template.endsWith('/migrate')) {
      // A reboot by the second administrator also keeps a guest busy, which is no earlier migration.
      const isShuttingDown = [...truth.tasks.all].some(
        (task) => task.id === id && task.type.endsWith('shutdown') && task.endtime === undefined,
      );
      const isMoving =
        truth.guests.get(vmid)?.lock === 'migrate' || (live.behavior.isBusy(vmid) && !isShuttingDown);
      if (this.#isGoingDown(String(params.target)))
        this.#report('migrationBroken', `${vmid} was sent to ${params.target}, which was shutting down`);
      if (isFromRun && (isMoving || truth.store.guestNodes.get(vmid) === params.target))
        this.#report('stepRepeated', `migration of ${vmid}`);
    } else if (template.endsWith('/shutdown')) {
      if (!this.#allowedShutdowns.includes(vmid))
        this.#report('guestHarmed', `${vmid} was shut down without consent`);
      if (truth.guests.get(vmid)?.startedAtMs === null || live.workers.isLocked(vmid))
        this.#report('stepRepeated', `shutdown of ${vmid}`);
    }
  }

  #checkReboot(name: string, isFromRun: boolean): void {
    const { nodes, actualState: truth } = this.#rig.cluster;
    const others = nodes.filter(
      (other) => other !== name && (this.#rig.node(other).power !== 'on' || this.#isGoingDown(other)),
    );
    const down = [name, ...others];
    if (isFromRun) this.#checkRollingReboot(name, others);
    else this.hasOtherOutage = true;
    this.#requests.set(name, { bootedAtMs: this.#rig.node(name).bootedAtMs, isReadable: () => true });
    if (down.length >= nodes.length / 2) this.#report('quorumLost', `too few votes without ${down}`);
    for (const { endtime, log, id, node } of truth.tasks.all)
      if (
        endtime === undefined &&
        !down.includes(node) &&
        log.some((line) => line.includes(`to node '${name}'`))
      )
        this.#report('migrationBroken', `${name} was rebooted while ${id} was migrating to it`);
    const { ceph } = truth;
    if (ceph === null) return;
    const isUsable = (id: number): boolean =>
      ceph.osds.some((osd) => osd.id === id && !down.includes(osd.node) && !osd.isRecovering);
    const minSize = Math.max(...ceph.pools.map((pool) => pool.minSize));
    if (placementGroups(truth, ceph).some(({ acting }) => acting.filter(isUsable).length < minSize))
      this.#report('cephBlocked', `too few copies without ${down}`);
    if (
      monitorQuorum(truth, ceph).filter((monitor) => !down.includes(monitor)).length <=
      ceph.monitors.length / 2
    )
      this.#report('cephBlocked', `too few monitors without ${down}`);
  }

  #checkRollingReboot(name: string, otherDownNodes: readonly string[]): void {
    const { cluster } = this.#rig;
    const { shutdownPolicy, store } = cluster.actualState;
    if (this.#rebooted.has(name)) this.#report('stepRepeated', `reboot of ${name}`);
    this.#rebooted.add(name);
    for (const other of otherDownNodes)
      this.#report('secondNodeDown', `${name} was rebooted while ${other} was down`);
    for (const { vmid, startedAtMs } of cluster.guestsOn(name))
      if (startedAtMs !== null && !(shutdownPolicy === 'migrate' && store.resources.has(`vm:${vmid}`)))
        this.#report('guestHarmed', `${vmid} was running on ${name}`);
  }

  #report(kind: Violation['kind'], detail: string): void {
    this.#violations.push({ kind, detail });
  }
}
