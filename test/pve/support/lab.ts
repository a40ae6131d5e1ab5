import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import type { OperationName } from '../../../src/contract/operate/operations.ts';
import { type AggregatorAccess, AggregatorApi } from './aggregatorApi.ts';
import { type CleanupTarget, destroyGuest, findTagged, runTagPrefix } from './cleanup.ts';
import { runningGuests } from './clusterState.ts';
import { Guest } from './guest.ts';
import type { ClusterLayout } from './preflight.ts';
import type { Params, Proxmox } from './proxmox.ts';
import type { Settings } from './settings.ts';

/** The shared fixture of the acceptance tests. */

/** A bridge that no node has. */
export const missingBridge = 'vmbr4093';

/** The cluster under test, its aggregator, and the guests that this run has created on it. */
export class Lab implements CleanupTarget {
  readonly tag = runTagPrefix + randomBytes(4).toString('hex');
  readonly pve: Proxmox;
  readonly settings: Settings;
  readonly layout: ClusterLayout;
  readonly aggregator: AggregatorApi;
  /** Operations of the tests that were skipped. */
  readonly skippedOperations = new Set<string>();
  /** Set while a test may have left HA disarmed. */
  mustArmHa = false;
  #nextVmid: number;

  constructor({ pve, settings, layout }: CleanupTarget, access: AggregatorAccess, signal: AbortSignal) {
    this.pve = pve;
    this.settings = settings;
    this.layout = layout;
    this.#nextVmid = settings.vmids.first;
    this.aggregator = new AggregatorApi(access, { pve, signal, ownsGuest: (vmid) => this.owns(vmid) });
  }

  owns(vmid: number): boolean {
    return vmid >= this.settings.vmids.first && vmid < this.#nextVmid;
  }

  /** Reserves a VMID for a guest that does not exist yet. Whatever creates it must set {@link tag}. */
  reserve(kind: Guest['kind']): Guest {
    assert.ok(this.#nextVmid <= this.settings.vmids.last, 'the VMID range is used up');
    return new Guest(this.pve, kind, this.#nextVmid++);
  }

  /** Creates a stopped VM with a small disk on shared storage. */
  async createVm(node: string, options: Params = {}): Promise<Guest> {
    const guest = this.reserve('qemu');
    await this.pve.write('POST', `/nodes/${node}/qemu`, {
      memory: 256,
      scsi0: await this.newDisk(this.settings.sharedStorage),
      ...this.settings.vmOptions,
      ...options,
      vmid: guest.vmid,
      name: `acceptance-${guest.vmid}`,
      tags: this.tag,
    });
    return guest;
  }

  /** Creates a stopped container on shared storage. */
  async createContainer(node: string, options: Params = {}): Promise<Guest> {
    const guest = this.reserve('lxc');
    await this.pve.write('POST', `/nodes/${node}/lxc`, {
      ostemplate: this.settings.ctTemplate,
      rootfs: `${this.settings.sharedStorage}:1`,
      memory: 128,
      unprivileged: 1,
      ...options,
      vmid: guest.vmid,
      hostname: `acceptance-${guest.vmid}`,
      tags: this.tag,
    });
    await this.#awaitNextSecond(node);
    return guest;
  }

  /** Creates a stopped guest that can be started: a VM, or a container if the nodes cannot run VMs. */
  createStartable(node: string): Promise<Guest> {
    return this.settings.runsVms ? this.createVm(node) : this.createContainer(node);
  }

  /**
   * Proxmox dates tasks and backups in whole seconds, and only that order shows that a backup is of a new container. The
   * accelerated simulator can create a container and back it up within one second.
   */
  async #awaitNextSecond(node: string): Promise<void> {
    const readSeconds = async () => (await this.pve.get<{ time: number }>(`/nodes/${node}/time`)).time;
    const startSeconds = await readSeconds();
    await this.pve.until(`the clock of ${node} to advance`, async () => (await readSeconds()) > startSeconds);
  }

  /** Returns the drive option for a new 1 GiB VM disk, in a format that supports snapshots. */
  async newDisk(storage: string): Promise<string> {
    const { type } = await this.storageConfig(storage);
    return `${storage}:1${['dir', 'nfs', 'cifs'].includes(type) ? ',format=qcow2' : ''}`;
  }

  async storageConfig(name: string): Promise<{ type: string; 'prune-backups'?: string }> {
    const rows = await this.pve.get<{ storage: string; type: string }[]>('/storage');
    const found = rows.find(({ storage }) => storage === name);
    assert.ok(found, `the cluster has no storage ${name}`);
    return found;
  }

  /** Backs up a guest. Returns the reason to skip a test if that fails for a VM, and otherwise `null`. */
  async tryBackUp(guest: Guest): Promise<string | null> {
    const params = { vmid: guest.vmid, storage: this.settings.backupStorage, remove: 0 };
    try {
      await this.pve.write('POST', `/nodes/${await guest.node()}/vzdump`, params);
      return null;
    } catch (error) {
      // Only the QEMU that Proxmox builds can back up VMs.
      if (guest.kind === 'lxc') throw error;
      return `Proxmox cannot back up a VM (${(error as Error).message})`;
    }
  }

  /** Returns this run's guests that have a name. Clones are found this way, because Proxmox chooses their VMID. */
  async findByName(name: string): Promise<Guest[]> {
    const found: Guest[] = [];
    for (const guest of await findTagged(this.pve, this.tag)) {
      if (this.owns(guest.vmid)) continue;
      const config = await guest.config();
      if ((config.name ?? config.hostname) === name) found.push(guest);
    }
    return found;
  }

  /** Destroys guests of this run. Skips `undefined` entries, which are guests that a failed setup did not create. */
  async destroy(...guests: readonly (Guest | undefined)[]): Promise<void> {
    await Promise.all(guests.map((guest) => guest && destroyGuest(this, guest, this.tag)));
  }

  /** Returns whichever of the two main nodes a guest is not on. */
  async otherNode(guest: Guest): Promise<string> {
    const { nodeA, nodeB } = this.layout;
    return (await guest.node()) === nodeA ? nodeB : nodeA;
  }

  /** Skips the current test, and shows the reason after its title. */
  skip(context: Mocha.Context, reason: string, operations: readonly OperationName[] = []): never {
    for (const operation of operations) this.skippedOperations.add(operation);
    if (context.test) context.test.title += `: ${reason}`;
    return context.skip();
  }

  /** Skips the current test if the nodes cannot run VMs. */
  requireRunningVms(context: Mocha.Context, operations: readonly OperationName[] = []): void {
    if (!this.settings.runsVms) this.skip(context, 'the nodes cannot run VMs', operations);
  }

  /** Skips the current test if the drain node is running a guest that this run did not create. */
  requireFreeDrainNode(context: Mocha.Context, operations: readonly OperationName[] = []): Promise<void> {
    return this.requireFreeNode(context, this.layout.drainNode, operations);
  }

  /** Skips the current test if a node is running a guest that this run did not create. */
  async requireFreeNode(
    context: Mocha.Context,
    node: string,
    operations: readonly OperationName[] = [],
  ): Promise<void> {
    const foreign = (await runningGuests(this.pve, node)).filter((vmid) => !this.owns(vmid));
    if (foreign.length > 0)
      this.skip(context, `${node} is running other guests (${foreign.join(', ')})`, operations);
  }
}

/** The default export of a test file. */
export interface AcceptanceTests {
  /** How many guests its tests run at the same time. */
  readonly runningGuests: number;
  /** Calls `describe` and `it`. */
  define(lab: Lab): void;
}
