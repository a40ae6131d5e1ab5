import { emptyRecords, type FleetRecords } from '../../src/contract/model/fleet.ts';
import type { GuestCoverage } from '../../src/contract/model/storage/backupCoverage.ts';
import {
  buildCluster,
  buildGuest,
  buildNode,
  buildResource,
  builtAtMs,
  type FakeConnection,
} from './fleetBuilders.ts';

/** Fleets with varied guests, and a server that reports their backups and addresses. */

const roles = ['web', 'db', 'cache', 'ci-runner', 'mail', 'dns', 'monitoring'];
export const dayMs = 86_400_000;

/** Builds a cluster of five nodes. Every second guest is in HA, and every tenth is stopped. */
export function buildGuestFleet(key: string, guestCount: number): FleetRecords {
  const guests = Array.from({ length: guestCount }, (_unused, index) => {
    const scrambled = (index * 7_919 + key.length * 31 + key.charCodeAt(key.length - 1) * 131) % 1_009;
    const role = roles[scrambled % roles.length] ?? '';
    return buildGuest(100 + index, {
      cluster: key,
      name: `${role}-${scrambled}`,
      kind: index % 3 === 2 ? 'lxc' : 'qemu',
      node: `pve${(index % 5) + 1}`,
      status: index % 10 === 9 ? 'stopped' : 'running',
      ...(index % 2 === 0 ? {} : { haManaged: 'notManaged', haState: null }),
      tags: index % 4 === 3 ? [] : [role],
      cpuRatio: (scrambled % 100) / 100,
      memoryBytes: ((scrambled % 31) + 1) * 2 ** 27,
    });
  });
  return {
    ...emptyRecords(),
    clusters: [buildCluster(key)],
    nodes: [1, 2, 3, 4, 5].map((number) => buildNode(`pve${number}`, { cluster: key })),
    guests,
    resources: guests
      .filter(({ haManaged }) => haManaged === 'managed')
      .map(({ vmid, node, name, kind }) =>
        buildResource(vmid, { cluster: key, node, name, kind: kind === 'lxc' ? 'ct' : 'vm' }),
      ),
  };
}

/** Builds the entry of a storage with this many backups, or of one whose content is not listed. */
export function buildBackupStorage(
  count: number | 'notVisible' | 'unknown',
  lastSuccessMs: number | null = null,
): GuestCoverage['storages'][number] {
  const common = { storage: 'pbs', lastSuccessMs, verification: null };
  return typeof count === 'number'
    ? { ...common, content: 'listed', count, reason: null }
    : { ...common, content: count, count: null, reason: 'The token lacks a privilege.' };
}

/** Builds a snapshot that was taken this many days ago. */
export function buildSnapshotEntry(
  name: string,
  days: number,
): NonNullable<GuestCoverage['snapshots']>[number] {
  return { name, takenAtMs: builtAtMs - days * dayMs, ageSeconds: (days * dayMs) / 1000 };
}

/** The coverage of a guest that no job includes and no storage has a backup of. */
export const neverBackedUp = {
  state: 'noJob',
  lastSuccessMs: null,
  storages: [],
} satisfies Partial<GuestCoverage>;

/** Makes a connection report a recent backup and an address for each guest. Returns the requests that it receives. */
export function serveGuestDetails(
  connection: FakeConnection,
  coverageOf: (vmid: number) => Partial<GuestCoverage> | undefined = () => undefined,
  addressOf = (vmid: number, _cluster: string): string => `10.20.${vmid % 7}.${(vmid * 3) % 250}`,
): string[] {
  const requests: string[] = [];
  connection.responder = (path, query) => {
    const cluster = query.cluster ?? path.split('/')[3] ?? '';
    const guests = connection.store.recordsOf(cluster, 'guests');
    requests.push(`${path.split('/').at(-1)} ${cluster}`);
    if (path.endsWith('/guest-addresses'))
      return {
        guests: guests.map(({ vmid }) => ({
          vmid,
          addresses: [
            `bc:24:11:00:00:${(vmid % 256).toString(16).padStart(2, '0')}`,
            addressOf(vmid, cluster),
          ],
        })),
      };
    const lastSuccessMs = builtAtMs - dayMs / 4;
    return {
      serverTimeMs: builtAtMs,
      clusters: [{ cluster, jobs: [], unknown: [] }],
      guests: guests.map(({ vmid }) => ({
        cluster,
        vmid,
        state: 'ok',
        lastSuccessMs,
        snapshots: [],
        storages: [buildBackupStorage(3, lastSuccessMs)],
        ...coverageOf(vmid),
      })),
    };
  };
  return requests;
}
