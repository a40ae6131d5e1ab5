import { parseJson } from '../../../base/parseJson.ts';
import { cacheUntilChanged } from '../../store/changes/storeReader.ts';
import type { InspectedRecords } from '../../store/inspectedRecords.ts';
import {
  type GuestMove,
  originalsIn,
  type RecoveredGuest,
} from '../../store/repositories/recoveryRepository.ts';
import type { StoredRestoreTest, TestedBackup } from '../../store/repositories/restoreTestRepository.ts';
import type { Store } from '../../store/store.ts';
import { fromStoredSettings, newVolumePrefix, type TrackedSettings } from '../guestConfigs/pendingChanges.ts';
import type { IdChange } from '../vmids/relateGuests.ts';
import type { LedgerStore } from '../vmids/vmidRecorder.ts';
import { loadVanished, type VanishedGuest } from './backupInventory.ts';
import { type BackupProtection, loadProtections } from './backupProtections.ts';
import { ledgerStoreOf } from './ledgerStore.ts';
import { loadOwnership, type Ownership } from './ownership.ts';
import { type SavedInspection, savedInspectionsSchema } from './savedInspections.ts';

/** The earliest time at which each of a guest's newer volumes can have been created, in epoch milliseconds. */
export type NewVolumes = TrackedSettings['newVolumes'];

/** What the store knows about one cluster's backups, and Proxmox does not. Methods reject if the store fails. */
export interface StoredEvidence {
  /** The same evidence for periodic readers. It is read again only after a change, so it can lag by two seconds. */
  readonly cached?: Required<Pick<StoredEvidence, 'originals' | 'moves' | 'lastTests' | 'newVolumes'>> & {
    testedBackups(): Promise<TestedBackup[]>;
  };
  /** The guests that were recovered elsewhere. */
  originals?(): Promise<RecoveredGuest[]>;
  /** The guests that were moved away from a lost node. */
  moves?(): Promise<GuestMove[]>;
  /** The guests that have vanished, and are neither back nor marked as not needed. */
  lostGuests?(): Promise<VanishedGuest[]>;
  readonly ledger?: LedgerStore;
  ownership?(): Promise<Ownership>;
  protections?(): Promise<BackupProtection[]>;
  saveOwnership?(ownership: Ownership, nowMs: number): Promise<void>;
  lastTests(): Promise<StoredRestoreTest[]>;
  testedBackups(vmid?: number): Promise<TestedBackup[]>;
  saveTestedBackup(backup: TestedBackup): Promise<void>;
  inspections(): Promise<SavedInspection[]>;
  /** Saves inspections by VMID. `null` removes one. */
  saveInspections(changes: ReadonlyMap<number, SavedInspection | null>): Promise<void>;
  /** Newest first. */
  idChanges(vmid: number): Promise<IdChange[]>;
  /** By VMID. */
  newVolumes(): Promise<Map<number, NewVolumes>>;
}

type EvidenceStore = InspectedRecords & Partial<Pick<Store, 'changes'>>;

const maxEvents = 200;
const idPattern = /(?:[\da-f]{2}:){5}[\da-f]{2}|(?<=uuid=)[\da-f-]+/g;

/** Returns the stored evidence about a cluster. */
export function storedEvidenceOf(store: EvidenceStore, cluster: string): StoredEvidence {
  const { changes } = store;
  const live = liveEvidenceOf(store, cluster);
  if (changes === undefined) return live;
  const recoveryTables = ['recoveries', 'intent_runs', 'intent_run_items'] as const;
  return {
    ...live,
    cached: {
      originals: cacheUntilChanged(changes, recoveryTables, live.originals),
      moves: cacheUntilChanged(changes, recoveryTables, live.moves),
      lastTests: cacheUntilChanged(changes, ['restore_tests'], live.lastTests),
      testedBackups: cacheUntilChanged(changes, ['tested_backups'], live.testedBackups),
      newVolumes: cacheUntilChanged(changes, ['guest_settings'], live.newVolumes),
    },
  };
}

function liveEvidenceOf(
  { restoreTests, history, backupInventories, recoveries }: EvidenceStore,
  cluster: string,
): Required<Omit<StoredEvidence, 'cached'>> {
  return {
    originals: async () => originalsIn(cluster, await recoveries.listGuests(cluster)),
    moves: () => recoveries.listMoves(cluster),
    lostGuests: async () =>
      (await loadVanished(backupInventories, cluster)).guests.filter(
        ({ loss }) => loss !== 'closed' && loss !== 'dismissed',
      ),
    ledger: ledgerStoreOf(backupInventories, cluster),
    ownership: () => loadOwnership(backupInventories, cluster),
    protections: async () =>
      (await loadProtections(backupInventories)).filter((row) => row.cluster === cluster),
    saveOwnership: (ownership, nowMs) =>
      backupInventories.save(`owners:${cluster}`, nowMs, JSON.stringify(ownership)),
    lastTests: () => restoreTests.list(cluster),
    testedBackups: (vmid) => restoreTests.listBackups(cluster, vmid),
    saveTestedBackup: (backup) => restoreTests.saveBackup(cluster, backup),
    async inspections() {
      const rows = await backupInventories.loadGuests(cluster, 'inspection');
      return savedInspectionsSchema.safeParse([...rows.values()].map((json) => parseJson(json))).data ?? [];
    },
    saveInspections: (changes) => backupInventories.saveGuests(cluster, 'inspection', changes),
    async newVolumes() {
      const guests = await history.findSettings(cluster, newVolumePrefix);
      return new Map([...guests].map(([vmid, settings]) => [vmid, fromStoredSettings(settings).newVolumes]));
    },
    async idChanges(vmid) {
      const baseline = await history.baseline(cluster, vmid);
      if (baseline === null) return [];
      const { events } = await history.page({ cluster, vmid, kinds: ['config'] }, null, maxEvents);
      const lastIds = Object.entries(baseline.settings).flatMap(([key, value]) => idsIn(key, value));
      return [
        { before: lastIds, after: null, seenAtMs: baseline.readAtMs },
        ...events.map(({ settings, afterMs, atMs }) => ({
          before: settings?.flatMap(({ key, before }) => idsIn(key, before)) ?? [],
          after: settings?.flatMap(({ key, after }) => idsIn(key, after)) ?? [],
          seenAtMs: afterMs ?? atMs,
          atMs,
        })),
      ];
    },
  };
}

function idsIn(key: string, value: string | null | undefined): string[] {
  return /^(?:net\d+|smbios1)$/.test(key) ? (value?.toLowerCase().match(idPattern) ?? []) : [];
}
