import type { IntentCluster } from '../../../../src/aggregator/changes/facts/clusterAccess.ts';
import type { IntentActor } from '../../../../src/aggregator/changes/facts/intentActor.ts';
import type { IntentSettings } from '../../../../src/aggregator/changes/facts/intentSettings.ts';
import type { Clock } from '../../../../src/base/clock.ts';
import { HttpFailure } from '../../../../src/http/httpFailure.ts';
import { type PveParams, sendDestroy } from '../../../../src/pve/pveClient.ts';

/** A fake Proxmox cluster for tests of the services that change guests. */

/** One write that the fake cluster received. */
export interface RecordedWrite {
  readonly method: string;
  readonly path: string;
  readonly params: PveParams;
}

const gib = 1024 ** 3;

/** A fake three-node Proxmox cluster that responds by path. Tests can change responses, delay calls or make them fail. */
export class FakeCluster implements IntentCluster {
  readonly key = 'lab';
  readonly endpointIds = [1];
  readonly users = ['root@pam'];
  readonly responses = new Map<string, unknown>();
  readonly writes: RecordedWrite[] = [];
  readonly destroys: string[] = [];
  readonly readPaths: string[] = [];
  /** Guests that exist but that the token cannot see. */
  readonly hidden = new Set<number>();
  /** Whether the listed tasks belong to the next call, and stay hidden until it arrives. */
  tasksStartWithNextCall = false;
  /** Handlers for subsequent writes and destroys. */
  onWrite: (write: RecordedWrite) => Promise<unknown> = (write) => Promise.resolve(this.applyWrite(write));
  onDestroy: (path: string) => Promise<unknown> = () =>
    Promise.resolve('UPID:pve1:0001:0002:69200000:qmdestroy:105:root@pam:');

  constructor() {
    const node = (name: string, memGib: number) => ({
      type: 'node',
      id: `node/${name}`,
      node: name,
      status: 'online',
      maxmem: 64 * gib,
      mem: memGib * gib,
      uptime: 365 * 86_400,
    });
    const guest = (vmid: number, name: string, nodeName: string, rest: object = {}) => ({
      type: 'qemu',
      id: `qemu/${vmid}`,
      vmid,
      name,
      node: nodeName,
      status: 'stopped',
      template: 0,
      ...rest,
    });
    const storage = (name: string, nodeName: string, shared: 0 | 1, freeGib: number, content: string) => ({
      type: 'storage',
      id: `storage/${nodeName}/${name}`,
      storage: name,
      node: nodeName,
      status: 'available',
      shared,
      disk: 0,
      maxdisk: freeGib * gib,
      content,
    });
    this.set('/cluster/status', [
      { type: 'cluster', name: 'lab', quorate: 1, nodes: 3 },
      { type: 'node', name: 'pve1', online: 1, local: 1 },
      { type: 'node', name: 'pve2', online: 1 },
      { type: 'node', name: 'pve3', online: 0 },
    ]);
    this.set('/cluster/resources', [
      node('pve1', 10),
      node('pve2', 60),
      guest(105, 'db-01', 'pve1'),
      guest(106, 'web-01', 'pve1', { status: 'running' }),
      guest(107, 'locked', 'pve1', { lock: 'backup' }),
      guest(9000, 'debian', 'pve1', { template: 1 }),
      { type: 'lxc', id: 'lxc/201', vmid: 201, name: 'dns', node: 'pve2', status: 'running', template: 0 },
      storage('local-lvm', 'pve1', 0, 100, 'images,rootdir'),
      storage('local-lvm', 'pve2', 0, 100, 'images,rootdir'),
      storage('local', 'pve1', 0, 100, 'iso,vztmpl,snippets'),
      storage('ceph', 'pve1', 1, 40, 'images,rootdir'),
      storage('ceph', 'pve2', 1, 40, 'images,rootdir'),
    ]);
    this.set('/cluster/ha/resources', [{ sid: 'vm:105', type: 'vm', state: 'started', group: null }]);
    this.set('/cluster/ha/groups', []);
    this.set('/cluster/replication', []);
    this.set('/cluster/options', {});
    this.set('/storage', [
      { storage: 'local-lvm', type: 'lvmthin', vgname: 'pve' },
      { storage: 'local', type: 'dir', path: '/var/lib/vz' },
      { storage: 'ceph', type: 'rbd', pool: 'vms', shared: 1 },
    ]);
    this.set('/cluster/ha/rules', [
      { rule: 'keep-db', type: 'node-affinity', resources: 'vm:105', nodes: 'pve1' },
      { rule: 'apart', type: 'resource-affinity', affinity: 'negative', resources: 'vm:105,vm:106' },
    ]);
    this.set('/cluster/ha/status/manager_status', {
      manager_status: { node_status: { pve1: 'online', pve2: 'online', pve3: 'fence' } },
    });
    for (const name of ['pve1', 'pve2'])
      this.set(`/nodes/${name}/network?type=any_bridge`, [{ iface: 'vmbr0' }, { iface: 'vmbr1' }]);
    this.set('/nodes/pve1/storage/local/content?content=iso', [
      { volid: 'local:iso/debian-13.iso', size: 1 },
    ]);
    this.set('/nodes/pve1/storage/local/content?content=vztmpl', [
      { volid: 'local:vztmpl/debian.tar.zst', size: 1 },
    ]);
    this.setConfig('pve1', 'qemu', 105, {
      name: 'db-01',
      cores: 2,
      memory: '2048',
      scsi0: 'local-lvm:vm-105-disk-0,size=32G',
      net0: 'virtio=BC:24:11:00:00:05,bridge=vmbr0,firewall=1',
      tags: 'prod;db',
      vmgenid: 'a-105',
      digest: 'd105',
    });
    this.setConfig('pve1', 'qemu', 106, {
      name: 'web-01',
      cores: 2,
      memory: '2048',
      vmgenid: 'a-106',
      digest: 'd106',
    });
    this.setConfig('pve1', 'qemu', 107, { name: 'locked', cores: 1, lock: 'backup', digest: 'd107' });
    this.setConfig('pve1', 'qemu', 9000, {
      name: 'debian',
      scsi0: 'local-lvm:base-9000-disk-0,size=8G',
      digest: 'd9000',
    });
    this.setConfig('pve2', 'lxc', 201, {
      hostname: 'dns',
      cores: 1,
      memory: 512,
      net0: 'name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:02:01,ip=dhcp',
      digest: 'd201',
    });
  }

  set(path: string, response: unknown): void {
    this.responses.set(path, response);
  }

  setConfig(node: string, kind: 'qemu' | 'lxc', vmid: number, config: object): void {
    this.set(`/nodes/${node}/${kind}/${vmid}/config`, config);
  }

  /** Applies the settings of a call to the guest's configuration, as Proxmox does for a stopped guest. */
  applyWrite({ path, params }: RecordedWrite): null {
    const before = this.responses.get(path);
    if (path.endsWith('/config') && before !== undefined && !(before instanceof Error)) {
      const { digest: _digest, delete: cleared, ...settings } = params;
      const config: Record<string, unknown> = { ...(before as object), ...settings };
      for (const key of String(cleared ?? '').split(',')) delete config[key];
      this.set(path, config);
    }
    return null;
  }

  /** Makes a node report a time that is `aheadSeconds` seconds ahead of the given clock. */
  setNodeClock(node: string, clock: Clock, aheadSeconds = 0): void {
    this.set('/nodes', [{ node, status: 'online' }]);
    this.set(`/nodes/${node}/time`, {
      get time() {
        return Math.floor(clock.now() / 1000) + aheadSeconds;
      },
    });
  }

  /** Gives the online nodes empty task lists, and the token the privileges to see them and to delete a guest. */
  allowDeletions(): void {
    for (const node of ['pve1', 'pve2']) this.set(`/nodes/${node}/tasks`, []);
    this.set('/access/permissions', {
      '/': { 'Sys.Audit': 1, 'VM.Audit': 1, 'VM.Allocate': 1, 'VM.Config.Options': 1 },
    });
  }

  /** Changes rows of `/cluster/resources`. */
  change(vmid: number, fields: object | null): void {
    const rows = this.responses.get('/cluster/resources') as Record<string, unknown>[];
    this.set(
      '/cluster/resources',
      rows.flatMap((row) => (row.vmid !== vmid ? [row] : fields === null ? [] : [{ ...row, ...fields }])),
    );
  }

  readonly api = {
    get: async (path: string): Promise<unknown> => {
      this.readPaths.push(path);
      if (this.tasksStartWithNextCall && /\/tasks\?/.test(path)) return [];
      const response =
        this.responses.get(path) ?? this.#checkVmid(path) ?? this.#byPrefix(path) ?? this.#guest(path);
      if (response instanceof Error) throw response;
      if (response === undefined)
        throw new HttpFailure('httpError', 'pve1:8006', `no answer for ${path}`, { httpStatus: 500 });
      return structuredClone(response);
    },
    write: async (method: 'POST' | 'PUT', path: string, params: PveParams): Promise<unknown> => {
      const write = { method, path, params };
      this.writes.push(write);
      this.tasksStartWithNextCall = false;
      return this.onWrite(write);
    },
  };

  readonly deleteClient = {
    [sendDestroy]: (path: string): Promise<unknown> => {
      this.destroys.push(path);
      this.tasksStartWithNextCall = false;
      return this.onDestroy(path);
    },
  };

  /** Responds to a VMID availability check, which, unlike the resource list, considers hidden guests. */
  #checkVmid(path: string): unknown {
    const vmid = /^\/cluster\/nextid\?vmid=(\d+)$/.exec(path)?.[1];
    if (vmid === undefined) return undefined;
    const rows = this.responses.get('/cluster/resources') as Record<string, unknown>[];
    return rows.some((row) => row.vmid === Number(vmid)) || this.hidden.has(Number(vmid))
      ? new HttpFailure('httpError', 'pve1:8006', `VM ${vmid} already exists`, { httpStatus: 400 })
      : vmid;
  }

  /** Returns a guest's default responses, derived from its configuration and its resource row. */
  #guest(path: string): unknown {
    const [, guest = '', vmid, subPath] =
      /^(\/nodes\/[^/]+\/[a-z]+\/(\d+))\/(pending|snapshot|status\/current)$/.exec(path) ?? [];
    if (subPath === 'pending') {
      const config = this.responses.get(`${guest}/config`);
      if (config === undefined || config instanceof Error) return config;
      return Object.entries(config as object).map(([key, value]) => ({ key, value }));
    }
    if (subPath === 'snapshot') return [];
    if (subPath === undefined) return undefined;
    const rows = this.responses.get('/cluster/resources') as Record<string, unknown>[];
    const row = rows.find((item) => item.vmid === Number(vmid));
    return row === undefined ? undefined : { status: row.status, vmid: row.vmid };
  }

  /** Returns the response set for a path, ignoring the query. */
  #byPrefix(path: string): unknown {
    return this.responses.get(path.split('?', 1)[0] ?? path);
  }
}

/** Returns an actor with the given permissions; all permissions by default. */
export function actorNamed(actor: string, permissions: readonly string[] | 'all' = 'all'): IntentActor {
  const intentActor: IntentActor = {
    actor,
    keyId: `key-${actor}`,
    keyIssuer: null,
    keyIssuers: [],
    has: (permission) => permissions === 'all' || permissions.includes(permission),
    refresh: () => Promise.resolve(intentActor),
  };
  return intentActor;
}

export function settingsWith(changes: Partial<IntentSettings> = {}): IntentSettings {
  return {
    writesEnabled: true,
    selfApprovalAllowed: false,
    warnPlaintextPassword: true,
    requestTtlDays: 7,
    allowsWrites: () => true,
    ...changes,
  };
}

export function lostResponse(): HttpFailure {
  return new HttpFailure('connectionReset', 'pve1:8006', 'other side closed');
}
