import type { Clock } from '../../../base/clock.ts';
import { groupBy } from '../../../base/groupBy.ts';
import { dayMs } from '../../../base/units.ts';
import { ownName } from '../../../contract/guestName.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import { unlistedVmids } from '../../../contract/model/unlistedObjects.ts';
import { orNull } from '../../../http/orNull.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveGet } from '../../../pve/api/reader.ts';
import { parseGuestConfig } from '../../../pve/guestConfig.ts';
import { type GuestIdentity, toGuestIdentity } from '../../../pve/guestIdentity.ts';
import { originalsIn, type RecoveryStore } from '../../store/repositories/recoveryRepository.ts';
import {
  findLookAlikes,
  hasKnownBackup,
  lastIdentityOf,
  type VanishedGuest,
} from '../backups/backupInventory.ts';
import type { BackupReader } from '../backups/backupReader.ts';
import { areDistinctRows, findMissing, findVanished } from '../backups/vanishedGuests.ts';
import type { LossResult } from '../guests/lostGuestSubject.ts';
import { onlineNodesOf } from '../model/onlineNodes.ts';
import { attempts, isBeingCreated } from '../tasks/lifecycleTasks.ts';
import { isOriginalIn } from '../vmids/recoveredGuests.ts';
import { relateGuests } from '../vmids/relateGuests.ts';
import { periodAt, restoreOf, toNodeSeconds } from '../vmids/vmidTimeline.ts';
import { judgeLoss, type LossEvidence, mayBeBack } from './judgeLoss.ts';
import { type KnownBackupSources, updateKnownBackups } from './knownBackups.ts';

const storeTimeoutMs = 1_000;
/** How long versions before 0.8.0 reported a loss. */
const formerReportMs = 30 * dayMs;

interface Options {
  readonly sources: KnownBackupSources;
  readonly recoveries: RecoveryStore | undefined;
  readonly clusterKeys: () => readonly string[];
  readonly clock: Clock;
}

/** Decides which vanished guests are lost, and stores that, because the tasks that prove it do not last. */
export class LostGuestFinder {
  readonly #options: Options;
  /** The identities of listed guests by cluster, for as long as it has lost guests. */
  readonly #identities = new Map<string, Map<string, GuestIdentity>>();

  constructor(options: Options) {
    this.#options = options;
  }

  /** Checks a cluster whose list of guests is current. Rejects or resolves to `null` if the store fails. */
  async check(key: string, get: PveGet): Promise<LossResult | null> {
    const { sources, clock } = this.#options;
    const { inventory } = sources;
    const reader = sources.getTracker(key)?.reader;
    const saved = await inventory.load(key, storeTimeoutMs);
    if (reader === undefined || saved === undefined) return null;
    await reader.vmids.update();
    const readTasks = createTaskReader(reader);
    if (saved !== null) {
      const [cluster] = reader.records.clusters;
      const hidden = unlistedVmids(cluster?.unlisted?.isHidden ? cluster : undefined);
      for (const { vmid, node } of findMissing(reader, saved)) if (!hidden.has(vmid)) await readTasks(node);
      const vanished = findVanished(reader, saved);
      if (
        vanished.length > 0 &&
        !(await inventory.keepVanished(
          key,
          saved,
          vanished,
          (a, b) => areDistinctRows(reader, a, b),
          storeTimeoutMs,
        ))
      )
        return null;
    }
    let { guests } = await inventory.loadVanished(key);
    const open = guests.filter(({ loss }) => loss !== 'closed' && loss !== 'dismissed');
    const dismissed = guests.flatMap(({ vmid, loss }) => (loss === 'dismissed' ? vmid : []));
    if (open.length === 0) {
      this.#identities.delete(key);
      return { lost: [], dismissed, hasSuspects: false };
    }
    const evidence: LossEvidence = {
      reader,
      get,
      readTasks,
      candidatesFor: indexCandidates(reader, Math.min(...open.map(({ lastSeenMs }) => lastSeenMs))),
      identityOf: this.#createIdentityReader(key, reader, get),
      isRecovered: await this.#readRecovered(key, findLookAlikes(guests)),
    };
    const changes = new Map<VanishedGuest, VanishedGuest['loss'] | null>();
    for (const row of open) {
      if (row.loss === undefined) await readTasks(row.node);
      const isObsolete = row.loss === undefined && !isStillReported(row, guests, reader, clock.now());
      const loss = isObsolete ? 'closed' : await judgeLoss(row, evidence);
      if (loss !== row.loss) changes.set(row, loss);
    }
    if (changes.size > 0) {
      // A guest that is back must be saved first, or a second loss would go unnoticed.
      await updateKnownBackups(sources, key);
      await inventory.setLosses(key, changes);
      ({ guests } = await inventory.loadVanished(key));
    }
    const lost: LossResult['lost'] = [];
    for (const row of guests.filter(({ loss }) => loss === 'confirmed'))
      lost.push({
        vmid: row.vmid,
        kind: row.kind ?? null,
        name: ownName(row),
        hasKnownBackup: hasKnownBackup(row),
        ...((await mayBeBack(row, evidence)) && { canConfirm: true }),
      });
    return {
      lost: lost.sort((a, b) => a.vmid - b.vmid),
      dismissed,
      hasSuspects: guests.some(({ loss }) => loss === 'suspected'),
    };
  }

  /** A cached profile may be that of the guest that had the VMID before, so the configuration is read once. */
  #createIdentityReader(key: string, reader: BackupReader, get: PveGet): LossEvidence['identityOf'] {
    const known = this.#identities.get(key);
    const used = new Map<string, GuestIdentity>();
    const unreadable = new Set<string>();
    this.#identities.set(key, used);
    const online = onlineNodesOf(reader.records);
    const read = async (guest: Guest): Promise<GuestIdentity | null> => {
      const { node, kind, vmid } = guest;
      if (node === null || !online.has(node) || kind === 'unknown' || isBeingCreated(guest)) return null;
      const config = await orNull(pveApi.guestConfig.read(get, { node, kind, vmid }));
      if (config === null || !('digest' in config) || config.lock === 'create') return null;
      reader.profiles.record({ node, kind, vmid }, config);
      return toGuestIdentity(parseGuestConfig(config));
    };
    return async (guest) => {
      const version = `${guest.vmid} ${guest.name} ${periodAt(reader.vmids.timelineOf(guest.vmid)).fromSeconds}`;
      if (unreadable.has(version)) return null;
      const identity = used.get(version) ?? known?.get(version) ?? (await read(guest));
      if (identity === null) unreadable.add(version);
      else used.set(version, identity);
      return identity;
    };
  }

  async #readRecovered(
    key: string,
    lookAlikes: ReadonlySet<VanishedGuest>,
  ): Promise<LossEvidence['isRecovered']> {
    const { recoveries, sources, clusterKeys } = this.#options;
    const restored = (await recoveries?.listGuests(key)) ?? [];
    // An original that had vanished cannot return, so a later guest that looks like it is a loss of its own.
    const replaced = new Set(originalsIn(key, restored).filter(({ hasVanished }) => !hasVanished));
    const byVmid = groupBy(
      restored.filter(({ recovery }) => recovery.source === key),
      ({ vmid }) => vmid,
    );
    const elsewhere = clusterKeys()
      .filter(
        (other) =>
          other !== key && sources.getTracker(other)?.reader.records.clusters[0]?.duplicateOf === null,
      )
      .flatMap((other) => {
        const { guests, readAtMs = 0 } = sources.inventory.get(other) ?? {};
        const reader = sources.getTracker(other)?.reader;
        return [...(guests?.values() ?? [])].flatMap((row) =>
          reader && row.setup?.wasRunning ? { row, readAtMs, reader } : [],
        );
      });
    const byMac = groupBy(elsewhere, ({ row }) => row.profile?.networks[0]?.mac);
    return (row) => {
      if (lookAlikes.has(row)) return false;
      const identity = lastIdentityOf(row);
      return (
        (byVmid.get(row.vmid) ?? []).some(
          (copy) =>
            (copy.recovery.createdAtMs >= row.lastSeenMs || replaced.has(copy)) &&
            isOriginalIn(copy, { identity }),
        ) ||
        identity.macs
          .flatMap((mac) => byMac.get(mac) ?? [])
          .some((copy) => {
            const timeline = copy.reader.vmids.timelineOf(copy.row.vmid);
            const past = { timeline: null, atSeconds: toNodeSeconds(timeline, row.lastSeenMs), identity };
            return (
              copy.readAtMs > row.lastSeenMs &&
              relateGuests(past, { timeline, identity: lastIdentityOf(copy.row) }) === 'same'
            );
          })
      );
    };
  }
}

/** Reads all online nodes once, because a guest may have migrated before its deletion. */
function createTaskReader({ tasks, records, vmids }: BackupReader): LossEvidence['readTasks'] {
  const online = [...onlineNodesOf(records)];
  let reads: Promise<unknown[]> | undefined;
  return async (node) => {
    const isOffline = records.nodes.some(({ name }) => name === node && !online.includes(name));
    if (isOffline || online.length === 0 || !online.every((name) => tasks.canSee(name))) return false;
    reads ??= Promise.all(online.map((name) => orNull(tasks.readNow(name))));
    const isRead = !(await reads).includes(null);
    await vmids.update();
    return isRead && vmids.isCurrent;
  };
}

function indexCandidates(reader: BackupReader, sinceMs: number): LossEvidence['candidatesFor'] {
  const { guests } = reader.records;
  const byVmid = groupBy(guests, ({ vmid }) => vmid);
  const byName = groupBy(guests, ownName);
  const restored = guests.filter(({ vmid }) => {
    const timeline = reader.vmids.timelineOf(vmid);
    return (restoreOf(periodAt(timeline))?.atSeconds ?? 0) >= toNodeSeconds(timeline, sinceMs);
  });
  // A guest is listed without its name for the first seconds.
  const others = [...restored, ...guests.filter(({ name }) => name === null)];
  return (row) => [...(byVmid.get(row.vmid) ?? []), ...(byName.get(ownName(row)) ?? []), ...others];
}

/** Earlier versions also kept renamed and hidden guests, and did not record which guests were restored by hand. */
function isStillReported(
  row: VanishedGuest,
  all: readonly VanishedGuest[],
  reader: BackupReader,
  nowMs: number,
): boolean {
  const hasOthers = all.some((other) => other !== row && other.lastSeenMs === row.lastSeenMs);
  const wasDeletedLater = attempts(reader.tasks.index.of(row.vmid)[0], 'destroy');
  return (
    row.lastSeenMs > nowMs - formerReportMs &&
    !wasDeletedLater &&
    (hasOthers || reader.records.guests.length === 0)
  );
}
