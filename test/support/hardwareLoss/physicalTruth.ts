import assert from 'node:assert/strict';
import { dayMs, replicatedDisks } from './siteHistory.ts';
import { firstNode, type GuestPlan, type HostPlan, type JobPlan, type SitePlan } from './sitePlan.ts';
import { mainStore, type SyncedCopy } from './siteServers.ts';
import type { WatchedSite } from './watchedSite.ts';

/**
 * Where each disk, replica and backup physically is, and what is left after a loss. Hardware is named by a path, such
 * as `cluster/pve1/rpool`, and a loss destroys everything below one path. This uses none of the product's logic.
 */

/** A piece of hardware to destroy, and the request that asks the product about it. */
export interface Loss {
  readonly kind: 'pool' | 'node' | 'machine' | 'cluster';
  readonly hardware: string;
  readonly url: string;
}

/** A backup or a replica. */
export interface Source {
  /** The names of its place: `storage`, `storage@node`, `server:datastore` or `replica@node`. */
  readonly names: readonly string[];
  readonly timeMs: number;
  readonly disks: readonly string[];
  readonly isReplica?: boolean;
  /** Whether its data is intact, but has to be salvaged from a destroyed server. An answer may count on it or not. */
  readonly needsSalvage?: boolean;
}

/** What a loss leaves of one guest. */
export interface Remains {
  readonly lostDisks: readonly { readonly key: string; readonly sizeBytes: number }[];
  readonly hasIntactDisk: boolean;
  readonly hadBackup: boolean;
  readonly sources: readonly Source[];
}

/** `apparent` is the site without the facts of which no reply holds any evidence. */
export type View = 'actual' | 'apparent';

interface Place {
  readonly hardware: string;
  /** The hardware that serves the data, without storing it. */
  readonly servedBy?: string;
}

/** Lists every pool and machine of a site that the product can be asked about, and last the cluster. */
export function lossesOf({ plan, actualState, servers, random }: WatchedSite): Loss[] {
  const url = `/fleet/clusters/${actualState.name}/data-loss`;
  const losses: Loss[] = [];
  for (const { name: node, pools = [] } of actualState.nodes.values()) {
    for (const { name, storages } of pools.filter((pool) => pool.storages.length > 0)) {
      const query = new URLSearchParams({ storage: random.pick(storages).name });
      if (plan.nodes.length > 1) query.set('node', node);
      losses.push({ kind: 'pool', hardware: `cluster/${node}/${name}`, url: `${url}?${query}` });
    }
    losses.push({ kind: 'node', hardware: `cluster/${node}`, url: `${url}?node=${node}` });
  }
  if (plan.layout === 'ceph')
    losses.push({ kind: 'pool', hardware: 'cluster/ceph', url: `${url}?storage=ceph-vm` });
  const serverUrl = (name: string): string => `/fleet/backup-servers/${name}/data-loss`;
  for (const { storage, target } of plan.jobs)
    if (target.on === 'machine' || target.on === 'hosted')
      losses.push({
        kind: 'machine',
        hardware: target.kind,
        url: target.isMonitored ? serverUrl('primary') : `${url}?storage=${storage}`,
      });
  if (servers?.monitored.includes(servers.offsite))
    losses.push({ kind: 'machine', hardware: 'offsite', url: serverUrl('offsite') });
  return [...losses, { kind: 'cluster', hardware: 'cluster', url }];
}

/** Returns what is left of a guest without some hardware. `null` destroys nothing. */
export function remainsOf(
  site: WatchedSite,
  guest: GuestPlan,
  destroyed: string | null,
  view: View,
): Remains {
  const isDestroyed = (hardware?: string): boolean =>
    destroyed !== null && `${hardware}/`.startsWith(`${destroyed}/`);
  const backups = backupsOf(site, guest, view);
  const sources: Source[] = backups
    .filter(({ hardware }) => !isDestroyed(hardware))
    .map((backup) => ({ ...backup, needsSalvage: isDestroyed(backup.servedBy) }));
  for (const { guest: vmid, target, lastSync } of site.actualState.replications) {
    if (vmid !== guest.vmid) continue;
    const disks = replicatedDisks(guest)
      .filter(({ storage }) => !isDestroyed(hardwareOf(site, target, storage)))
      .map(({ key }) => key);
    if (disks.length > 0)
      sources.push({ names: [`replica@${target}`], timeMs: lastSync * 1000, disks, isReplica: true });
  }
  const lostDisks = guest.disks
    .filter(({ storage }) => isDestroyed(hardwareOf(site, guest.node, storage)))
    .map(({ key, gib }) => ({ key, sizeBytes: gib * 1024 ** 3 }));
  return {
    lostDisks,
    hasIntactDisk: lostDisks.length < guest.disks.length,
    hadBackup: backups.length > 0,
    sources,
  };
}

/** Whether any monitored server shows a copy or its sync job. */
export function isVisible({ servers }: WatchedSite, { server, runner }: SyncedCopy): boolean {
  return servers?.monitored.some((monitored) => monitored === server || monitored === runner) === true;
}

function backupsOf(site: WatchedSite, guest: GuestPlan, view: View): (Source & Place)[] {
  const { plan, actualState, servers, todayMs } = site;
  const backupAt = (seconds: number) => {
    const daysAgo = Math.ceil((todayMs - seconds * 1000) / dayMs);
    const disks = guest.disks.filter(({ includedDays }) => daysAgo <= (includedDays ?? 0));
    return { timeMs: seconds * 1000, disks: disks.map(({ key }) => key) };
  };
  const originals = plan.jobs.flatMap((job) => {
    const names = [job.target.kind === 'directory' ? `${job.storage}@${guest.node}` : job.storage];
    if (job.target.kind === 'server') names.push(`primary:${mainStore}`);
    const place = placeOfTarget(site, job, guest.node, view);
    return actualState.volumes
      .listByStorage(guest.node, job.storage)
      .filter(({ vmid, content }) => vmid === guest.vmid && content === 'backup')
      .map(({ ctime }) => ({ names, ...place, ...backupAt(ctime) }));
  });
  if (servers === null) return originals;
  const copies = servers.copies
    .filter((copy) => view === 'actual' || isVisible(site, copy))
    .flatMap(({ plan: { kind, presence }, server, store }) => {
      const hardware = server === servers.offsite ? 'offsite' : kind;
      const isPluggedIn = kind === 'removable' && presence === 'present';
      const place = { hardware, ...(isPluggedIn && { servedBy: systemOf(site, servers.host) }) };
      const group = server
        .datastore(store)
        .groups.get(`${guest.type === 'qemu' ? 'vm' : 'ct'}/${guest.vmid}`);
      return (group?.snapshots ?? []).map(({ time }) => ({
        names: [`${server.name}:${store}`],
        ...place,
        ...backupAt(time),
      }));
    });
  return [...originals, ...copies];
}

function hardwareOf({ actualState }: WatchedSite, node: string, storage: string): string {
  if (storage === 'ceph-vm') return 'cluster/ceph';
  const pool = actualState.nodes
    .get(node)
    ?.pools?.find(({ storages }) => storages.some(({ name }) => name === storage));
  return `cluster/${node}/${pool?.name ?? assert.fail(`no pool has ${storage}`)}`;
}

function placeOfTarget(site: WatchedSite, { storage, target }: JobPlan, node: string, view: View): Place {
  if (target.kind === 'directory') return { hardware: hardwareOf(site, node, storage) };
  const { guest, besideStorage } = target;
  const servedBy = systemOf(site, target);
  if (target.on === 'node') {
    const hardware =
      besideStorage === null ? `cluster/${firstNode}/datastore` : hardwareOf(site, firstNode, besideStorage);
    return { hardware, servedBy };
  }
  if (guest === null || (view === 'apparent' && !leavesEvidence(site.plan, target, guest)))
    return { hardware: target.kind };
  return { hardware: hardwareOf(site, guest.node, guest.disks.at(-1)?.storage ?? ''), servedBy };
}

/** Returns the hardware that has a host's operating system. */
function systemOf(site: WatchedSite, { kind, on, guest }: HostPlan): string {
  if (guest !== null) return hardwareOf(site, guest.node, guest.disks[0]?.storage ?? '');
  return on === 'node' ? hardwareOf(site, firstNode, 'local') : kind;
}

/**
 * Whether some reply links a host to the guest that it runs in. A monitored server always reports the guest's uptime
 * and size. A storage that is about as large as some virtual disk does not count as evidence.
 */
function leavesEvidence({ release }: SitePlan, host: HostPlan, guest: GuestPlan): boolean {
  const isReadable = guest.type === 'lxc' || (guest.hasAgent && release !== '8.4');
  return host.isMonitored || isReadable || host.address.startsWith(`${guest.name}.`);
}
