import assert from 'node:assert/strict';
import { type GuestKind, guestPath, type HaService, haServices, listGuests } from './clusterState.ts';
import type { Params, Proxmox } from './proxmox.ts';

/** Inspects and prepares a guest of the acceptance suite, bypassing the aggregator. */

export interface GuestState {
  readonly node: string;
  /** `running`, `stopped` or `paused`. */
  readonly status: string;
}

export type GuestConfig = Partial<Record<string, string | number>>;

/** One guest, read and prepared directly through Proxmox. */
export class Guest {
  readonly vmid: number;
  readonly kind: GuestKind;
  /** Its ID as an HA resource. */
  readonly sid: string;
  readonly #pve: Proxmox;

  constructor(pve: Proxmox, kind: GuestKind, vmid: number) {
    this.#pve = pve;
    this.kind = kind;
    this.vmid = vmid;
    this.sid = `${kind === 'qemu' ? 'vm' : 'ct'}:${vmid}`;
  }

  async exists(): Promise<boolean> {
    return (await listGuests(this.#pve)).some(({ vmid }) => vmid === this.vmid);
  }

  async node(): Promise<string> {
    const listed = (await listGuests(this.#pve)).find(({ vmid }) => vmid === this.vmid);
    assert.ok(listed, `${this.sid} does not exist`);
    return listed.node;
  }

  /** Reads a path below the guest's own. */
  async get<T>(path: string, params?: Params): Promise<T> {
    return this.#pve.get(this.#path(await this.node(), path), params);
  }

  /** Writes to a path below the guest's own, and waits for the task. */
  async write(method: 'POST' | 'PUT' | 'DELETE', path: string, params?: Params): Promise<void> {
    await this.#pve.write(method, this.#path(await this.node(), path), params);
  }

  config(): Promise<GuestConfig> {
    return this.get('/config');
  }

  async tags(): Promise<string[]> {
    return String((await this.config()).tags ?? '').split(/[;, ]/);
  }

  async state(): Promise<GuestState> {
    const node = await this.node();
    const { status, qmpstatus } = await this.#pve.get<{ status: string; qmpstatus?: string }>(
      this.#path(node, '/status/current'),
    );
    return { node, status: qmpstatus ?? status };
  }

  async status(): Promise<string> {
    return (await this.state()).status;
  }

  /** The process ID, which changes when the guest is restarted. */
  async pid(): Promise<number | undefined> {
    return (await this.get<{ pid?: number }>('/status/current')).pid;
  }

  async snapshots(): Promise<string[]> {
    const rows = await this.get<{ name: string }[]>('/snapshot');
    return rows.map(({ name }) => name).filter((name) => name !== 'current');
  }

  /** Returns the UPIDs of the guest's tasks on its current node, including those that are running. */
  async tasks(): Promise<string[]> {
    const rows = await this.#pve.get<{ upid: string }[]>(`/nodes/${await this.node()}/tasks`, {
      vmid: this.vmid,
      source: 'all',
    });
    return rows.map(({ upid }) => upid).sort();
  }

  /** Returns the HA configuration, or `undefined` if the guest has none. */
  async haConfig(): Promise<GuestConfig | undefined> {
    const rows = await this.#pve.get<GuestConfig[]>('/cluster/ha/resources');
    return rows.find(({ sid }) => sid === this.sid);
  }

  async haService(): Promise<HaService | undefined> {
    return (await haServices(this.#pve))[this.sid];
  }

  /** Waits until the guest has been running long enough to react to a shutdown request. */
  async waitForBoot(seconds: number): Promise<void> {
    await this.#pve.until(`${this.sid} to boot`, async () => {
      const { status, uptime } = await this.get<{ status: string; uptime: number }>('/status/current');
      return status === 'running' && uptime >= seconds;
    });
  }

  /** Starts, resumes or stops a guest that HA does not manage, unless it already has that status. */
  async ensure(desired: 'running' | 'stopped'): Promise<void> {
    const status = await this.status();
    if (status === desired) return;
    const action = desired === 'stopped' ? 'stop' : status === 'stopped' ? 'start' : 'resume';
    await this.write('POST', `/status/${action}`);
  }

  /** Configures the guest as an HA resource and waits until HA has reached `reached`. */
  async ensureHa(state: 'started' | 'stopped', reached: string = state, options: Params = {}): Promise<void> {
    const config = await this.haConfig();
    if (config === undefined)
      await this.#pve.write('POST', '/cluster/ha/resources', { sid: this.sid, state, ...options });
    else if (config.state !== state)
      await this.#pve.write('PUT', `/cluster/ha/resources/${this.sid}`, { state });
    await this.#pve.until(
      `HA to report ${this.sid} as ${reached}`,
      async () =>
        (await this.haService())?.state === reached &&
        (await this.status()) === (reached === 'started' ? 'running' : 'stopped'),
    );
  }

  /** Removes the guest from HA, if it is there, and waits until the manager has dropped it. */
  async ensureNoHa(): Promise<void> {
    if ((await this.haConfig()) !== undefined)
      await this.#pve.write('DELETE', `/cluster/ha/resources/${this.sid}`);
    await this.#pve.until(`HA to drop ${this.sid}`, async () => (await this.haService()) === undefined);
  }

  #path(node: string, path: string): string {
    return guestPath({ node, type: this.kind, vmid: this.vmid }) + path;
  }
}
