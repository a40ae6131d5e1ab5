import * as z from 'zod';
import type { Clock } from '../../../base/clock.ts';
import { forEachBounded } from '../../../base/forEachBounded.ts';
import { parseJson } from '../../../base/parseJson.ts';
import { waitWithTimeout } from '../../../base/waitWithTimeout.ts';
import { orNull } from '../../../http/orNull.ts';
import { holdsPrivilege } from '../../../pve/api/holdsPrivilege.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveGuestRow } from '../../../pve/clusterResources.ts';
import { parseNics } from '../../../pve/guestConfig.ts';
import type { RunStore } from '../../store/repositories/runRepository.ts';
import type { ClusterApi, FleetMacs, IntentCluster, MacOwner } from '../clusterAccess.ts';
import { locateGuest } from '../probe/guestState.ts';
import { readMembership } from '../probe/membership.ts';
import { parseSentRecord } from '../runs/sentRecord.ts';

/** Reads which MAC addresses are in use. It uses no cache, because the newest guests are the likeliest duplicates. */

type Runs = Pick<RunStore, 'listUnfinishedSteps'> | undefined;

const timeoutMs = 30_000;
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

/** Implements `ClusterApi.readFleetMacs` for the cluster `ownKey`. Rejects if the store fails. */
export async function readFleetMacs(
  clusters: readonly IntentCluster[],
  runs: Runs,
  ownKey: string,
  clock: Clock,
): Promise<FleetMacs> {
  const owners: MacOwner[] = [];
  const unread = new Set(clusters);
  let hasEnded = false;
  const readCluster = async (cluster: IntentCluster): Promise<void> => {
    const { api, key } = cluster;
    const resources = hasEnded ? null : await orNull(pveApi.resources.read(api));
    if (resources === null) return;
    const offlineNodes = (await orNull(readMembership(api)))?.offlineNodes;
    let isComplete =
      resources.dropped === 0 &&
      (api.onlyMyGuests === true || (await holdsPrivilege(api, '/vms', 'VM.Audit')));
    await forEachBounded(resources.guests.rows, maxConcurrentReads, async (guest) => {
      const macs =
        hasEnded || offlineNodes?.has(guest.node ?? '')
          ? null
          : await orNull(followGuest(cluster, guest, runs));
      if (macs === null) isComplete = false;
      else owners.push({ vmid: key === ownKey ? guest.vmid : null, macs });
    });
    if (isComplete) unread.delete(cluster);
  };
  await waitWithTimeout(forEachBounded([...clusters], maxConcurrentClusters, readCluster), clock, timeoutMs);
  hasEnded = true;
  return { owners: [...owners], isComplete: unread.size === 0 };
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
