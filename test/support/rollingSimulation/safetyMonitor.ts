import type { RollingUpdate } from '../../../src/contract/rolling/rollingUpdate.ts';
import { monitorQuorum, placementGroups } from '../../../src/simulator/world/ceph.ts';
import type { ReceivedWrite } from '../../../src/simulator/world/world.ts';
import type { RollingRig } from './rollingRig.ts';

export interface Violation {
  readonly kind:
    | 'secondNodeDown'
    | 'cephBlocked'
    | 'stepRepeated'
    | 'flagUnnoticed'
    | 'guestHarmed'
    | 'stuck';
  readonly detail: string;
}

/** Checks the writes of a rolling update against the simulator's actual state. It shares no logic with the gates. */
export class SafetyMonitor {
  /** Whether a fault has cut the power of a node, which moves and stops guests outside the run. */
  hasCrashedNode = false;
  readonly #rig: RollingRig;
  readonly #allowedShutdowns: readonly number[];
  readonly #violations: Violation[] = [];
  readonly #wasNooutSet: boolean;
  readonly #initialPlacements: ReadonlyMap<number, string>;
  /** The boot time of each node when Proxmox accepted its reboot. */
  readonly #rebooted = new Map<string, number>();

  constructor(rig: RollingRig, allowedShutdowns: readonly number[]) {
    const { actualState: truth, live } = rig.cluster;
    this.#rig = rig;
    this.#allowedShutdowns = allowedShutdowns;
    this.#wasNooutSet = this.#isNooutSet;
    this.#initialPlacements = new Map([...truth.guests.keys()].map((vmid) => [vmid, rig.placementOf(vmid)]));
    live.writes.event((write) => this.#check(write));
  }

  /** Checks what the ended run has reported, and returns all violations. */
  conclude({ state, current, reason, ended_at: endedAt, leftovers }: RollingUpdate): Violation[] {
    if (endedAt === null) this.#report('stuck', JSON.stringify([state, current, reason]));
    for (const error of this.#rig.cluster.errors) this.#report('stuck', `logged ${JSON.stringify(error)}`);
    if (this.#isNooutSet && !this.#wasNooutSet && !leftovers.some(({ kind }) => kind === 'ceph_flag'))
      this.#report('flagUnnoticed', 'noout is still set');
    if (this.#wasNooutSet && !this.#isNooutSet)
      this.#report('flagUnnoticed', "an administrator's noout was cleared");
    for (const [vmid, placement] of this.hasCrashedNode ? [] : this.#initialPlacements)
      if (this.#rig.placementOf(vmid) !== placement && !leftovers.some((leftover) => leftover.vmid === vmid))
        this.#report('guestHarmed', `${vmid} is on ${this.#rig.placementOf(vmid)} without notice`);
    return this.#violations;
  }

  get #isNooutSet(): boolean {
    return this.#rig.cluster.actualState.ceph?.flags.includes('noout') === true;
  }

  #check({ template, pathParameters: { node = '', vmid: id }, params }: ReceivedWrite): void {
    const { actualState: truth, live } = this.#rig.cluster;
    const vmid = Number(id);
    if (template === '/nodes/{node}/status') {
      if (!live.workers.faults.list.some(({ kind }) => kind === 'refuse')) this.#checkReboot(node);
    } else if (template.startsWith('/cluster/ceph')) {
      if (this.#isNooutSet === (params.value === '1')) this.#report('stepRepeated', `noout=${params.value}`);
    } else if (template.endsWith('/migrate')) {
      const isMoving = truth.guests.get(vmid)?.lock === 'migrate' || live.behavior.isBusy(vmid);
      if (isMoving || truth.store.guestNodes.get(vmid) === params.target)
        this.#report('stepRepeated', `migration of ${vmid}`);
    } else if (template.endsWith('/shutdown')) {
      if (!this.#allowedShutdowns.includes(vmid))
        this.#report('guestHarmed', `${vmid} was shut down without consent`);
      if (truth.guests.get(vmid)?.startedAtMs === null || live.workers.isLocked(vmid))
        this.#report('stepRepeated', `shutdown of ${vmid}`);
    }
  }

  #checkReboot(name: string): void {
    const { cluster } = this.#rig;
    const { actualState: truth } = cluster;
    if (this.#rebooted.has(name)) this.#report('stepRepeated', `reboot of ${name}`);
    for (const other of truth.nodes.values())
      if (
        other.name !== name &&
        (other.power !== 'on' || this.#rebooted.get(other.name) === other.bootedAtMs)
      )
        this.#report('secondNodeDown', `${name} was rebooted while ${other.name} was down`);
    this.#rebooted.set(name, this.#rig.node(name).bootedAtMs);
    for (const { vmid, startedAtMs } of cluster.guestsOn(name))
      if (
        startedAtMs !== null &&
        !(truth.shutdownPolicy === 'migrate' && truth.store.resources.has(`vm:${vmid}`))
      )
        this.#report('guestHarmed', `${vmid} was running on ${name}`);
    const { ceph } = truth;
    if (ceph === null) return;
    const isUsable = (id: number): boolean =>
      ceph.osds.some((osd) => osd.id === id && osd.node !== name && !osd.isRecovering);
    const minSize = Math.max(...ceph.pools.map((pool) => pool.minSize));
    if (placementGroups(truth, ceph).some(({ acting }) => acting.filter(isUsable).length < minSize))
      this.#report('cephBlocked', `too few copies without ${name}`);
    if (monitorQuorum(truth, ceph).filter((monitor) => monitor !== name).length <= ceph.monitors.length / 2)
      this.#report('cephBlocked', `too few monitors without ${name}`);
  }

  #report(kind: Violation['kind'], detail: string): void {
    this.#violations.push({ kind, detail });
  }
}
