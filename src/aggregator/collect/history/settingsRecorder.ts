import type { Clock } from '../../../base/clock.ts';
import { deepEqual } from '../../../base/deepEqual.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import type { Logger } from '../../../base/logger.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import type { HistoryEntry, SettingChange } from '../../../contract/model/history.ts';
import { activationPrefix } from '../../../contract/model/history.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { ConfigLogLine } from '../../../pve/configLog.ts';
import { parseGuestConfig } from '../../../pve/guestConfig.ts';
import { wasReplaced } from '../../../pve/guestIdentity.ts';
import { isJsonObject } from '../../../pve/values.ts';
import type { AuditJournal } from '../../store/audit/auditJournal.ts';
import { clockSkewMs, eventId, type HistoryStore } from '../../store/records/historyStore.ts';
import { compareSettings, redactSetting, type SettingsComparison } from '../guestConfigs/compareSettings.ts';
import type { GuestConfigCache } from '../guestConfigs/guestConfigCache.ts';
import type { GuestConfigView } from '../guestConfigs/guestConfigView.ts';
import type { GuestLocation } from '../guestConfigs/guestQueue.ts';
import {
  activeValues,
  findActivated,
  findReverted,
  fromStoredSettings,
  type TrackedSettings,
  toStoredSettings,
} from '../guestConfigs/pendingChanges.ts';
import { computeCompleteness } from '../model/completeness.ts';
import { GuestTasks } from '../tasks/guestTasks.ts';
import { BaselineBatch } from './baselineBatch.ts';
import { ConfigLogReader } from './configLogReader.ts';
import { readOwnChanges } from './journalEntries.ts';
import { findNewVolumes } from './newVolumes.ts';

/** Adds the changed settings of a cluster's guests to its history. */

export interface SettingsRecorderOptions {
  /** The cluster's key. */
  readonly key: string;
  readonly cache: GuestConfigCache;
  readonly store: HistoryStore;
  /** `null` without a store. */
  readonly journal: AuditJournal | null;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Whether the fleet is small enough to read every guest. Otherwise a guest is read from its first change on. */
  readonly readsAllGuests: () => boolean;
}

/** How often the log is read, and how often at most while a user is waiting. */
const logIntervalMs = 30_000;
const minLogIntervalMs = 2_000;
/** How often a guest is read without a sign of a change. Proxmox logs no update of a container. */
const refreshAfterMs = { qemu: 60 * 60_000, lxc: 10 * 60_000, busy: 15_000 };
/** How long a logged change may take to appear in the configuration. */
const applyTimeoutMs = 60_000;
/** Under these locks, a configuration is incomplete. */
const incompleteLocks = ['create', 'clone', 'rollback', 'destroyed'];
/** In a larger cluster, the first settings of the guests are stored in batches. */
const maxUnbatchedGuests = 100;
/** Limits for each guest. */
const maxPendingLines = 200;
const maxSources = 1_000;

interface ObservedChanges extends SettingsComparison {
  readonly active?: TrackedSettings['active'];
  /** The earlier changes that have taken effect. */
  readonly activated?: SettingChange[];
  readonly revertedKeys?: readonly string[];
}

interface ReadGuest {
  readonly digest: string | null;
  readonly refreshAfterMs: number;
}

/**
 * Compares each guest's configuration with the stored one. The cluster log says who changed a VM, but has no old values,
 * and nothing about containers.
 */
export class SettingsRecorder implements Disposable {
  readonly #options: SettingsRecorderOptions;
  readonly #log: ConfigLogReader;
  readonly #view: GuestConfigView<ReadGuest>;
  readonly #batch: BaselineBatch;
  /** The guests whose last configuration a batch could not store. */
  readonly #unsavedVmids = new Set<number>();
  readonly #guests = new Map<number, Guest>();
  readonly #changedVmids = new Set<number>();
  /** The lines that have not been compared with their guest's configuration, and when each was first read. */
  readonly #pending = new Map<number, Map<ConfigLogLine, number>>();
  #onlineNodes: ReadonlySet<string> = new Set();
  #isReadable = false;
  /** After a start, the nodes can be known before the guests. An absent guest has then not been deleted. */
  #hasAllGuests = false;
  #logReadMs = Number.NEGATIVE_INFINITY;
  #catchUp: Promise<void> | null = null;

  constructor(options: SettingsRecorderOptions) {
    this.#options = options;
    this.#log = new ConfigLogReader(options.cache.get);
    this.#view = options.cache.backgroundView({
      refreshAfterMs: (value) => value.refreshAfterMs,
      derive: (config, guest) => this.#compare(config, guest),
    });
    this.#batch = new BaselineBatch({
      ...options,
      cluster: options.key,
      onDidSkip: (vmids) => {
        for (const vmid of vmids) this.#unsavedVmids.add(vmid);
        this.#view.invalidate(vmids);
      },
    });
  }

  get cache(): GuestConfigCache {
    return this.#options.cache;
  }

  /** Applies a delta of the collector. @param all the cluster's records after the delta. */
  update(changed: FleetRecords, removed: readonly string[], all: FleetRecords): void {
    const edited: number[] = [];
    let hasMoved = false;
    for (const guest of changed.guests) {
      const before = this.#guests.get(guest.vmid);
      this.#guests.set(guest.vmid, guest);
      hasMoved ||= before?.node !== guest.node || before.kind !== guest.kind;
      if (before !== undefined && looksEdited(before, guest)) edited.push(guest.vmid);
    }
    for (const id of removed) {
      const vmid = Number(/^guest:.+\/(\d+)$/.exec(id)?.[1]);
      if (!this.#guests.delete(vmid)) continue;
      hasMoved = true;
      this.#changedVmids.delete(vmid);
      void this.#inBackground(this.#saveWithoutGuest(vmid));
    }
    const onlineNodes = new Set(all.nodes.flatMap(({ name, online }) => (online === true ? name : [])));
    const isReadable = all.clusters[0]?.freshness.error === null && onlineNodes.size > 0;
    hasMoved ||= isReadable !== this.#isReadable || !deepEqual([...onlineNodes], [...this.#onlineNodes]);
    this.#onlineNodes = onlineNodes;
    this.#isReadable = isReadable;
    this.#hasAllGuests = all.clusters.some((cluster) => computeCompleteness(cluster).guests === 'complete');
    if (hasMoved) this.#selectGuests();
    if (edited.length > 0) void this.#inBackground(this.#readGuests(edited));
    this.#pollLog(logIntervalMs);
  }

  /** Records the changes that the log reports, and any change of these guests. Never rejects. */
  async catchUp(vmids: readonly number[]): Promise<void> {
    this.#pollLog(minLogIntervalMs);
    await this.#catchUp;
    const isOld = (vmid: number): boolean =>
      this.#options.clock.now() - (this.#view.entries.get(vmid)?.readAtMs ?? 0) >= minLogIntervalMs;
    await this.#readGuests(vmids.filter(isOld));
  }

  dispose(): void {
    this.#isReadable = false;
    this.#view.dispose();
    this.#batch.dispose();
  }

  #pollLog(maxAgeMs: number): void {
    const nowMs = this.#options.clock.monotonicMs();
    if (this.#catchUp !== null || !this.#isReadable || nowMs - this.#logReadMs < maxAgeMs) return;
    this.#logReadMs = nowMs;
    this.#catchUp = this.#inBackground(this.#processLog()).finally(() => {
      this.#catchUp = null;
    });
  }

  #inBackground(work: Promise<unknown>): Promise<void> {
    const { key, logger } = this.#options;
    return work.then(
      () => undefined,
      (error: unknown) => logger.debug('could not record changed settings', { cluster: key, error }),
    );
  }

  #selectGuests(): void {
    const readsAll = this.#options.readsAllGuests();
    const guests = [...this.#guests.values()].filter(
      (guest): guest is Guest & GuestLocation =>
        guest.kind !== 'unknown' && guest.node !== null && (readsAll || this.#changedVmids.has(guest.vmid)),
    );
    this.#view.setGuests(guests, { onlineNodes: this.#onlineNodes, isReadable: this.#isReadable });
  }

  async #readGuests(vmids: readonly number[]): Promise<void> {
    const known = vmids.filter((vmid) => this.#guests.has(vmid));
    if (known.length === 0) return;
    const count = this.#changedVmids.size;
    for (const vmid of known) this.#changedVmids.add(vmid);
    if (this.#changedVmids.size > count) this.#selectGuests();
    this.#view.invalidate(known);
    await this.#view.ensure(known, logIntervalMs);
  }

  #readLog(): Promise<void> {
    return this.#log.read((line) => {
      const lines = this.#pending.get(line.vmid) ?? new Map<ConfigLogLine, number>();
      if (lines.size < maxPendingLines) lines.set(line, this.#options.clock.monotonicMs());
      this.#pending.set(line.vmid, lines);
    });
  }

  async #processLog(): Promise<void> {
    await this.#readLog();
    // A new guest appears in the log before it is listed.
    for (const vmid of [...this.#pending.keys()])
      if (this.#hasAllGuests && !this.#guests.has(vmid) && !this.#hasRecentLines(vmid))
        await this.#saveWithoutGuest(vmid);
    await this.#readGuests([...this.#pending.keys()]);
  }

  /** Both clocks are checked, because the first read returns old lines, and a node's clock can be ahead. */
  #hasRecentLines(vmid: number): boolean {
    const { clock } = this.#options;
    return [...(this.#pending.get(vmid) ?? [])].some(
      ([{ atMs }, readMs]) => Math.max(clock.now() - atMs, clock.monotonicMs() - readMs) < applyTimeoutMs,
    );
  }

  async #compare(config: unknown, { vmid, kind, node }: GuestLocation): Promise<ReadGuest | null> {
    const { key, store, clock, cache } = this.#options;
    if (!isJsonObject(config) || !('digest' in config)) return null;
    const { values, digest } = parseGuestConfig(config);
    const readAtMs = clock.now();
    const previous = this.#view.entries.get(vmid);
    const done = { digest, refreshAfterMs: refreshAfterMs[kind] };
    const postponed = { digest: null, refreshAfterMs: refreshAfterMs.busy };
    const needsComparison = this.#pending.has(vmid) || this.#unsavedVmids.has(vmid);
    if (digest !== null && previous?.value.digest === digest && !needsComparison) return previous.value;
    if (incompleteLocks.includes(values.lock ?? '')) return postponed;

    const settings = Object.fromEntries(
      Object.entries(values).map(([name, value]) => [name, redactSetting(name, value)]),
    );
    await this.#batch.flush(vmid);
    const baseline = await store.baseline(key, vmid);
    // Another aggregator has read a later configuration.
    if (baseline !== null && baseline.readAtMs > readAtMs && baseline.readAtMs < readAtMs + clockSkewMs)
      return postponed;
    const known =
      baseline !== null && !wasReplaced(baseline.settings, settings)
        ? fromStoredSettings(baseline.settings)
        : null;
    const before = known?.settings ?? null;
    // This also holds while a change is pending, because the baseline then has its active value.
    const mayHaveChanged = !deepEqual(
      baseline?.settings,
      toStoredSettings({ settings, active: {}, newVolumes: known?.newVolumes ?? {} }),
    );
    if (mayHaveChanged && before !== null) await this.#readLog();

    const read = [...(this.#pending.get(vmid)?.keys() ?? [])];
    const sources = baseline?.sources ?? [];
    const lines = read.filter(({ id }) => !sources.includes(id));
    if (mayHaveChanged || lines.length > 0) {
      const sinceMs = Math.min(baseline?.readAtMs ?? readAtMs, ...lines.map(({ atMs }) => atMs));
      const isFirstRead = before === null && lines.length === 0;
      const own = isFirstRead ? [] : await this.#ownChanges(vmid, sinceMs);
      const unused = own.filter(({ id }) => !sources.includes(id));
      const comparison = compareSettings(before, settings, lines, unused);
      if (!comparison.isSettled && this.#hasRecentLines(vmid)) return postponed;
      const pending = isFirstRead ? null : await pveApi.guestPending.read(cache.get, { node, kind, vmid });
      if ((pending?.digest ?? digest) !== digest) return postponed;
      const observed = { settings, active: pending === null ? {} : activeValues(pending) };
      const afterMs = (previous?.value.digest == null ? baseline : previous)?.readAtMs ?? null;
      const tasks = new GuestTasks(cache.get);
      // The guest may have been on any node since it was last read.
      const readUse = (fromMs: number) =>
        tasks.useOf(vmid, [node, ...this.#onlineNodes], (fromMs - clockSkewMs) / 1000);
      const newVolumes = await findNewVolumes(known, observed, lines, afterMs, readUse);
      const current = { ...observed, newVolumes };
      const next = {
        seq: (baseline?.seq ?? 0) + 1,
        readAtMs,
        settings: toStoredSettings(current),
        sources: [...sources, ...lines.map(({ id }) => id), ...comparison.ownIds].slice(-maxSources),
      };
      const events = this.#toEvents(
        vmid,
        {
          ...comparison,
          active: current.active,
          activated: known === null ? [] : findActivated(known, current),
          revertedKeys: known === null ? [] : findReverted(known, current),
        },
        readAtMs,
        afterMs,
      );
      // After a failed batch, each guest is saved alone, so that a failing store makes its reads back off.
      const isBatched =
        baseline === null &&
        events.length === 0 &&
        !needsComparison &&
        this.#guests.size > maxUnbatchedGuests;
      if (isBatched) this.#batch.add(vmid, next);
      else if (!(await store.saveSettings(key, vmid, next, events))) return postponed;
    }
    this.#unsavedVmids.delete(vmid);
    this.#discard(vmid, read);
    return done;
  }

  /** Stores the lines about a guest that no longer exists, and removes its settings. */
  async #saveWithoutGuest(vmid: number): Promise<void> {
    const { key, store, clock } = this.#options;
    const lines = [...(this.#pending.get(vmid)?.keys() ?? [])];
    const own = lines[0] === undefined ? [] : await this.#ownChanges(vmid, lines[0].atMs);
    const comparison = compareSettings(null, null, lines, own);
    await this.#batch.flush(vmid);
    this.#unsavedVmids.delete(vmid);
    await store.saveSettings(key, vmid, null, this.#toEvents(vmid, comparison, clock.now(), null));
    this.#discard(vmid, lines);
  }

  async #ownChanges(vmid: number, sinceMs: number) {
    const { key, journal } = this.#options;
    return journal === null ? [] : readOwnChanges(journal, key, vmid, sinceMs - clockSkewMs);
  }

  #discard(vmid: number, lines: readonly ConfigLogLine[]): void {
    const pending = this.#pending.get(vmid);
    for (const line of lines) pending?.delete(line);
    if (pending?.size === 0) this.#pending.delete(vmid);
  }

  #toEvents(
    vmid: number,
    { logged, unexplained, active = {}, activated = [], revertedKeys = [] }: ObservedChanges,
    atMs: number,
    afterMs: number | null,
  ): HistoryEntry[] {
    const { key: cluster } = this.#options;
    const { name = null, node = null } = this.#guests.get(vmid) ?? {};
    const toEvent = (subject: string, fields: Partial<HistoryEntry>): HistoryEntry => ({
      id: eventId(cluster, subject, 1),
      cluster,
      kind: 'config',
      subject,
      vmid,
      name,
      node,
      atMs,
      afterMs: null,
      endMs: null,
      from: null,
      fromNode: null,
      to: null,
      detail: null,
      user: null,
      ...fields,
    });
    const withState = (change: SettingChange): SettingChange => {
      if (change.key in active) return { ...change, isPending: true };
      return revertedKeys.includes(change.key) ? { ...change, isReverted: true } : change;
    };
    const confirmed = (changes: readonly SettingChange[]): Partial<HistoryEntry> => ({
      settings: changes.map(withState),
      result: changes.some(({ key }) => key in active) ? 'pending' : 'succeeded',
    });
    return [
      ...logged.map(({ line, settings, isApplied }) =>
        toEvent(`log:${line.id}`, {
          atMs: line.atMs,
          node: line.node,
          user: line.user,
          ...(isApplied ? confirmed(settings) : { settings, result: 'requested' }),
        }),
      ),
      toEvent(`settings:${vmid}:${atMs}`, { afterMs, ...confirmed(unexplained) }),
      toEvent(`${activationPrefix}${vmid}:${atMs}`, { afterMs, ...confirmed(activated) }),
    ].filter(({ settings }) => settings?.length);
  }
}

/** Whether the guest list shows that a configuration has changed. */
function looksEdited(before: Guest, after: Guest): boolean {
  const differs = <T>(a: T | null, b: T | null): boolean => a !== null && b !== null && a !== b;
  return (
    differs(before.maxMemoryBytes, after.maxMemoryBytes) ||
    differs(before.maxCpu, after.maxCpu) ||
    differs(before.name, after.name) ||
    (before.tags !== after.tags && !deepEqual(before.tags, after.tags))
  );
}
