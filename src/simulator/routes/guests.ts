import { parameterError } from '../pveError.ts';
import { hostMemory } from '../world/broadcast.ts';
import type { ClusterView } from '../world/clusterView.ts';
import { configRow, configValue } from '../world/guestConfig.ts';
import { disksOf } from '../world/guestDisks.ts';
import type { GuestType } from '../world/guestType.ts';
import { runningQemu } from '../world/machineVersions.ts';
import { type SimGuest, sidOf } from '../world/model.ts';
import { canSnapshot, snapshotConfig, snapshotRows } from '../world/snapshots.ts';
import { storageOf } from '../world/volumes.ts';
import {
  enumParameter,
  get,
  guestFromPath,
  nodeFromPath,
  type Route,
  type RouteContext,
  reply,
} from './route.ts';
import { guestSeries, timeframes } from './rrd.ts';
import { guestUptime } from './stats.ts';

type Row = Record<string, unknown>;

/** Routes for guest lists, configuration, status and metrics, for both VMs and containers. */
export const guestRoutes: readonly Route[] = (['qemu', 'lxc'] as const).flatMap((type) => {
  const withGuestType = (handle: (context: RouteContext) => unknown) => (context: RouteContext) =>
    reply(handle({ ...context, parameters: { ...context.parameters, type } }));
  const path = `/nodes/{node}/${type}/{vmid}`;
  const audit = ['/vms/{vmid}', 'VM.Audit'] as const;
  return [
    get(
      `/nodes/{node}/${type}`,
      null,
      withGuestType((context) => guestList(context, type)),
    ),
    get(
      path,
      null,
      withGuestType((context) => {
        guestFromPath(context);
        return ['config', 'status', 'rrddata', 'pending', 'snapshot', 'migrate'].map((subdir) => ({
          subdir,
        }));
      }),
    ),
    get(
      `${path}/config`,
      audit,
      withGuestType((context) => {
        const guest = guestFromPath(context);
        const name = context.query.get('snapshot');
        return name === null
          ? configRow(guest, context.query.get('current') === '1')
          : snapshotConfig(guest, name);
      }),
    ),
    get(
      `${path}/snapshot`,
      audit,
      withGuestType((context) => snapshotRows(guestFromPath(context))),
    ),
    get(
      `${path}/snapshot/{snapname}/config`,
      ['/vms/{vmid}', 'VM.Audit'],
      withGuestType((context) => {
        const { digest: _digest, ...config } = snapshotConfig(
          guestFromPath(context),
          context.parameters.snapname ?? '',
        );
        return config;
      }),
    ),
    get(
      `${path}/feature`,
      audit,
      withGuestType((context) => featureRow(context, guestFromPath(context))),
    ),
    get(
      `${path}/pending`,
      audit,
      withGuestType((context) => pendingRows(guestFromPath(context))),
    ),
    get(
      `${path}/status`,
      null,
      withGuestType((context) => {
        guestFromPath(context);
        return ['current', 'start', 'stop', 'shutdown', 'reboot', 'suspend', 'resume'].map((subdir) => ({
          subdir,
        }));
      }),
    ),
    get(
      `${path}/status/current`,
      audit,
      withGuestType((context) => guestStatus(context.view.localGuest(guestFromPath(context)), context.view)),
    ),
    get(
      `${path}/rrddata`,
      audit,
      withGuestType((context) => {
        const timeframe = enumParameter(context.query, 'timeframe', timeframes);
        if (timeframe === null)
          throw parameterError({ timeframe: 'property is missing and it is not optional' });
        enumParameter(context.query, 'cf', ['AVERAGE', 'MAX']);
        return guestSeries(guestFromPath(context), timeframe, context.view);
      }),
    ),
  ];
});

/** Reports whether a guest supports snapshots, clones or copies, and for VMs, which nodes have its disks. */
function featureRow({ query, view }: RouteContext, guest: SimGuest): Row {
  const { cluster } = view;
  const isSupported = query.get('feature') === 'snapshot' ? canSnapshot(cluster, guest) : true;
  if (guest.type === 'lxc') return { hasFeature: isSupported ? 1 : 0 };
  const isLocal = disksOf(guest.type, guest.config).some(
    ({ volid }) => cluster.volumes.storage(storageOf(volid))?.shared === false,
  );
  return {
    hasFeature: isSupported ? 1 : 0,
    nodes: isLocal ? [view.nodeOf(guest)] : [...cluster.nodes.keys()],
  };
}

function guestList(context: RouteContext, type: GuestType): Row[] {
  const node = nodeFromPath(context).name;
  const { view } = context;
  const all: Iterable<SimGuest> =
    view.store === view.cluster.store
      ? (view.cluster.guestsByNode.get(node) ?? [])
      : view.cluster.guests.values();
  const rows: Row[] = [];
  for (const guest of all) {
    if (guest.type !== type || view.nodeOf(guest) !== node) continue;
    if (!context.hasPrivilege(`/vms/${guest.vmid}`, 'VM.Audit')) continue;
    rows.push(guestSummary(view.localGuest(guest), view));
  }
  return context.random.shuffle(rows);
}

/** Returns the fields that guest lists and the current status share. */
function guestSummary(guest: SimGuest, view: ClusterView): Row {
  const isRunning = guest.startedAtMs !== null;
  const row: Row = {
    vmid: guest.vmid,
    name: guest.name,
    status: isRunning ? 'running' : 'stopped',
    cpus: guest.cores,
    cpu: guest.cpu,
    maxmem: guest.memoryBytes,
    mem: guest.usedMemoryBytes,
    maxdisk: guest.diskBytes,
    disk: guest.usedDiskBytes,
    netin: guest.netInBytes,
    netout: guest.netOutBytes,
    uptime: guestUptime(view, guest),
  };
  if (guest.type === 'lxc') {
    row.type = 'lxc';
    row.diskread = guest.diskReadBytes;
    row.diskwrite = guest.diskWriteBytes;
    row.maxswap = 536_870_912;
    row.swap = 0;
  }
  if (view.cluster.release.hasHostMemoryStats) {
    if (guest.type === 'qemu') row.memhost = hostMemory(guest);
    if (isRunning) {
      const pressures = [
        'pressurecpusome',
        'pressurecpufull',
        'pressureiosome',
        'pressureiofull',
        'pressurememorysome',
        'pressurememoryfull',
      ];
      for (const key of pressures) row[key] = 0;
      // Guests compete for CPUs once their node is nearly saturated.
      const nodeCpu = view.cluster.nodes.get(view.nodeOf(guest))?.cpu ?? 0;
      row.pressurecpusome = Math.round(Math.max(0, nodeCpu - 0.8) * 20_000) / 100;
      if (guest.lock === 'backup') row.pressureiosome = 34.5;
      // Proxmox sends those of a container as text.
      if (guest.type === 'lxc') for (const key of pressures) row[key] = Number(row[key]).toFixed(2);
    }
  }
  if (isRunning) row.pid = guest.pid;
  if (guest.template) row.template = 1;
  if (guest.tags.length > 0) row.tags = guest.tags.join(';');
  if (guest.lock !== null) row.lock = guest.lock;
  return row;
}

function guestStatus(guest: SimGuest, view: ClusterView): Row {
  const row = guestSummary(guest, view);
  const sid = sidOf(guest);
  const resource = view.store.resources.get(sid);
  const state = view.serviceOf(sid)?.state;
  row.ha =
    resource === undefined
      ? { managed: 0 }
      : {
          managed: 1,
          ...(state === undefined ? {} : { state }),
          ...(resource.group === undefined ? {} : { group: resource.group }),
        };
  if (guest.type === 'lxc') return row;
  row.qmpstatus = guest.status;
  if (guest.startedAtMs !== null && !guest.isHung) {
    row.diskread = guest.diskReadBytes;
    row.diskwrite = guest.diskWriteBytes;
    const { machine, qemu } = runningQemu(view.cluster, guest);
    row['running-machine'] = machine;
    row['running-qemu'] = qemu;
    if (guest.config.has('agent')) row.agent = 1;
    const nics = [...guest.config.keys()].filter((key) => /^net\d+$/.test(key));
    row.nics = Object.fromEntries(
      nics.map((key, index) => [
        `tap${guest.vmid}i${key.slice('net'.length)}`,
        index === 0 ? { netin: guest.netInBytes, netout: guest.netOutBytes } : { netin: 0, netout: 0 },
      ]),
    );
    row.blockstat = Object.fromEntries(
      disksOf('qemu', guest.config).map(({ key }, index) => [
        key,
        index === 0
          ? { rd_bytes: guest.diskReadBytes, wr_bytes: guest.diskWriteBytes }
          : { rd_bytes: 0, wr_bytes: 0 },
      ]),
    );
  }
  return row;
}

/** Returns every key with its current value and, if it differs, its pending value. */
function pendingRows(guest: SimGuest): Row[] {
  const { digest, lxc: _rawLines, ...current } = configRow(guest, true);
  const rows: Row[] = Object.entries(current).map(([key, value]) => {
    const pending = guest.pending.get(key);
    if (pending === undefined) return { key, value };
    return pending === null
      ? { key, value, delete: 1 }
      : { key, value, pending: configValue(guest, key, pending) };
  });
  for (const [key, pending] of guest.pending) {
    if (pending !== null && !guest.config.has(key))
      rows.push({ key, pending: configValue(guest, key, pending) });
  }
  rows.push({ key: 'digest', value: digest });
  return rows;
}
