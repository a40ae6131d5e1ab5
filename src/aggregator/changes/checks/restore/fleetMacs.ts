import * as z from 'zod';
import type { Clock } from '../../../../base/clock.ts';
import { forEachBounded } from '../../../../base/forEachBounded.ts';
import { parseJson } from '../../../../base/parseJson.ts';
import { waitWithTimeout } from '../../../../base/waitWithTimeout.ts';
import { orNull } from '../../../../http/orNull.ts';
import { holdsPrivilege } from '../../../../pve/api/holdsPrivilege.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { PveGuestRow } from '../../../../pve/clusterResources.ts';
import { parseNics } from '../../../../pve/guestConfig.ts';
import type { KnownMacs } from '../../../collect/details/lastKnownMacs.ts';
import type { RunStore } from '../../../store/repositories/runRepository.ts';
import { parseSentRecord } from '../../execution/runs/sentRecord.ts';
import { locateGuest } from '../../facts/cluster/guestState.ts';
import { readMembership } from '../../facts/cluster/membership.ts';
import type { ClusterApi, FleetMacs, IntentCluster, MacOwner } from '../../facts/clusterAccess.ts';

/** Reads which MAC addresses are in use. A guest that cannot be read counts with its last known addresses. */

type Runs = Pick<RunStore, 'listUnfinishedSteps'> | undefined;

const listTimeoutMs = { reachable: 10_000, unreachable: 2_000 };
const readTimeoutMs = 20_000;
/** In a larger fleet, a preview and the restores that follow it share their reads of running guests. */
const maxGuestsWithoutReuse = 500;
const reuseMs = 60_000;
const maxConcurrentClusters = 16;
const maxConcurrentReads = 4;

const keepingOptionsSchema = z.object({ backup: z.string(), keep_mac_addresses: z.literal(true) });

/** Returns the MAC addresses in a configuration, in uppercase. */
export function macsIn(config: Readonly<Record<string, string>>): string[] {
  return parseNics(config).flatMap(({ mac }) => mac ?? []);
}

/** Implements `ClusterApi.readClaimedMacs` for the cluster `ownKey`. */
export async function readClaimedMacs(runs: Runs, ownKey: string): Promise<MacOwner[]> {
  const steps = (await runs?.listUnfinishedSteps(['restore'])) ?? [];
  return steps.map(({ cluster, vmid, sent_json: json, options_json: options }) => ({
    vmid: cluster === ownKey ? vmid : null,
    macs: parseSentRecord(json)?.claimedMacs ?? [],
    backup: keepingOptionsSchema.safeParse(parseJson(options ?? 'null')).data?.backup,
  }));
}

export interface FleetMacReaderOptions {
  readonly runs: Runs;
  readonly clock: Clock;
  /** Whether the last poll of a cluster failed. */
  readonly isUnreachable: (key: string) => boolean;
  readonly readLastKnown: (key: string) => Promise<KnownMacs | null>;
}

/** What one search has found in a cluster so far. */
interface ClusterScan {
  readonly cluster: IntentCluster;
  readonly guests: readonly PveGuestRow[];
  readonly offlineNodes?: ReadonlySet<string> | undefined;
  readonly listsAllGuests: boolean;
  readonly hasMalformedRows: boolean;
  readonly macs: Map<number, readonly string[] | null>;
}

/** Implements `ClusterApi.readFleetMacs`. */
export class FleetMacReader {
  readonly #options: FleetMacReaderOptions;
  /** By cluster and VMID. */
  readonly #recent = new Map<string, { readonly macs: readonly string[]; readonly atMs: number }>();

  constructor(options: FleetMacReaderOptions) {
    this.#options = options;
  }

  /** Returns the addresses as the cluster `ownKey` may see them. Rejects if the store fails. */
  async read(clusters: readonly IntentCluster[], ownKey: string): Promise<FleetMacs> {
    const scans = await Promise.all(clusters.map((cluster) => this.#list(cluster)));
    await this.#readGuests(scans);
    const owners: MacOwner[] = [];
    const unknownVmids: (number | null)[] = [];
    for (const { cluster, guests, listsAllGuests, hasMalformedRows, macs } of scans) {
      const isRead = listsAllGuests && macs.size === guests.length;
      const known = isRead ? macs : await this.#options.readLastKnown(cluster.key);
      if (known === null || hasMalformedRows) unknownVmids.push(null);
      const unlisted = listsAllGuests ? [] : (known?.keys() ?? []);
      for (const id of new Set([...guests.map(({ vmid }) => vmid), ...unlisted])) {
        const vmid = cluster.key === ownKey ? id : null;
        const found = macs.has(id) ? macs.get(id) : known?.get(id);
        if (found == null) unknownVmids.push(vmid);
        else owners.push({ vmid, macs: found });
      }
    }
    return { owners, unknownVmids };
  }

  async #list(cluster: IntentCluster): Promise<ClusterScan> {
    const { api, key } = cluster;
    const { clock, isUnreachable } = this.#options;
    let scan: ClusterScan = {
      cluster,
      guests: [],
      listsAllGuests: false,
      hasMalformedRows: false,
      macs: new Map(),
    };
    const list = async (): Promise<void> => {
      const { guests, dropped } = await pveApi.resources.read(api);
      scan = { ...scan, guests: guests.rows, hasMalformedRows: dropped > 0 };
      const offlineNodes = (await orNull(readMembership(api)))?.offlineNodes;
      const listsAllGuests = api.onlyMyGuests === true || (await holdsPrivilege(api, '/vms', 'VM.Audit'));
      scan = { ...scan, offlineNodes, listsAllGuests };
    };
    await waitWithTimeout(
      orNull(list()),
      clock,
      listTimeoutMs[isUnreachable(key) ? 'unreachable' : 'reachable'],
    );
    return scan;
  }

  async #readGuests(scans: readonly ClusterScan[]): Promise<void> {
    const { clock, readLastKnown } = this.#options;
    for (const [id, { atMs }] of this.#recent)
      if (clock.monotonicMs() - atMs > reuseMs) this.#recent.delete(id);
    const isLarge = scans.reduce((sum, { guests }) => sum + guests.length, 0) > maxGuestsWithoutReuse;
    let hasEnded = false;
    const readAll = (select: (scan: ClusterScan) => Promise<readonly PveGuestRow[]>) =>
      forEachBounded(scans, maxConcurrentClusters, async (scan) => {
        await forEachBounded(hasEnded ? [] : await select(scan), maxConcurrentReads, async (guest) => {
          if (!hasEnded) await orNull(this.#readGuest(scan, guest));
        });
      });
    const read = async (): Promise<void> => {
      // The time may not suffice for all guests, so those without known addresses come first.
      if (isLarge)
        await readAll(async (scan) => {
          this.#reuseReads(scan);
          const known = await readLastKnown(scan.cluster.key);
          return scan.guests.filter(({ vmid }) => known?.get(vmid) == null);
        });
      await readAll(async ({ guests }) =>
        guests.toSorted((a, b) => Number(isRunning(a)) - Number(isRunning(b))),
      );
    };
    await waitWithTimeout(read(), clock, readTimeoutMs).finally(() => {
      hasEnded = true;
    });
  }

  /** A restore needs a stopped guest, so only a guest that was running and still is can be skipped. */
  #reuseReads({ cluster, guests, macs }: ClusterScan): void {
    for (const { vmid } of guests.filter(isRunning)) {
      const recent = this.#recent.get(`${cluster.key}/${vmid}`);
      if (recent !== undefined) macs.set(vmid, recent.macs);
    }
  }

  async #readGuest(scan: ClusterScan, guest: PveGuestRow): Promise<void> {
    if (scan.macs.has(guest.vmid) || scan.offlineNodes?.has(guest.node ?? '')) return;
    const atMs = this.#options.clock.monotonicMs();
    const macs = await followGuest(scan.cluster, guest, this.#options.runs);
    scan.macs.set(guest.vmid, macs);
    const id = `${scan.cluster.key}/${guest.vmid}`;
    if (macs !== null && isRunning(guest)) this.#recent.set(id, { macs, atMs });
    else this.#recent.delete(id);
  }
}

function isRunning({ status }: PveGuestRow): boolean {
  return status === 'running';
}

/** Since it was listed, a guest may have been migrated or deleted, or its restore may have ended. */
async function followGuest(
  { api, key }: IntentCluster,
  guest: PveGuestRow,
  runs: Runs,
): Promise<string[] | null> {
  const macs = await orNull(readMacs(api, guest));
  if (macs !== null) return macs;
  const steps = (await runs?.listUnfinishedSteps(['restore', 'test_restore'])) ?? [];
  // A restore of an aggregator has claimed the addresses that it keeps.
  if (steps.some((step) => step.cluster === key && step.vmid === guest.vmid && step.sent_json !== null))
    return [];
  const current = await locateGuest(api, guest.vmid);
  return current === null ? [] : readMacs(api, current);
}

/** Returns the current and pending addresses; `null` if a restore has not written them yet. */
async function readMacs(api: ClusterApi, { node, type: kind, vmid }: PveGuestRow): Promise<string[] | null> {
  if (node === null) return null;
  const { live, next } = await pveApi.guestPending.read(
    (path) => (api.getWithoutFailover ?? api.get).call(api, path),
    { node, kind, vmid },
  );
  const macs = [...macsIn(live), ...macsIn(next)];
  return macs.length === 0 && live.lock === 'create' ? null : macs;
}
