import type { Clock } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import { SingleFlight } from '../../../base/singleFlight.ts';
import { minuteMs } from '../../../base/units.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { Guest } from '../../../contract/model/guests/guest.ts';
import { orNull } from '../../../http/orNull.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveGet } from '../../../pve/api/reader.ts';
import { GuestReadThrottle } from '../guestConfigs/guestReadThrottle.ts';
import { isBeingCreated } from '../tasks/lifecycleTasks.ts';
import { type Period, periodAt, toNodeSeconds, type VmidTimeline } from '../vmids/vmidTimeline.ts';
import { inspectBackups, readSavedContent, toBackupSubject } from './backupEvidence.ts';
import type { BackupListing } from './backupListing.ts';
import type { GuestProfiles } from './guestProfiles.ts';
import type { BackupEvidence } from './judgeBackups.ts';
import { judgeBackups, judgeListings } from './judgeBackups.ts';
import { unexpectedFailure } from './readFailure.ts';
import { hashProfile, type SavedInspection } from './savedInspections.ts';
import type { StoredEvidenceCache } from './storedEvidenceCache.ts';

/** Inspects each guest's newest backups in the background, one guest at a time. */

/** How many guests are inspected between two pauses, unless the throttle allows fewer. */
const maxBatchSize = 25;
/** An inspection reads the guest's configuration, and that in its newest backup, which costs the node twice as much. */
const readsPerGuest = 3;
/** A cluster that is not polled for this long after its pause gives up its share of the throttle. */
const maxPollDelayMs = minuteMs;
/** A batch ends early on a slow storage, so that it does not keep one of the node's API workers busy. */
const maxBatchMs = 15_000;
/** The pause after a batch: while a verdict is open, otherwise, and before first inspections of backups that count already. */
const pausesMs = { urgent: 2_000, routine: 30_000, first: 60_000 };
/** Beyond this many guests, an open verdict does not speed up a first inspection, which starts processes on the node. */
const maxFastFirstInspections = 100;
/** While further batches are waiting, the due guests are selected and the results are saved only this often. */
const backlogIntervalMs = 2 * minuteMs;
/** When a guest is compared again although it has no new backup. */
const maxAgesMs = { usable: 24 * 60 * minuteMs, other: 30 * minuteMs };
/** A first failure is retried early, because only a second one is reported. */
const retryMs = 2 * minuteMs;
/** A request waits for this many guests at most. If more are due, it leaves all of them to the background. */
const maxOnDemand = 50;
/** How long the inspections continue after a request while the cluster is not polled. */
const maxFollowUpMs = 60 * minuteMs;

export interface BackupInspectorOptions {
  readonly get: PveGet;
  readonly clock: Clock;
  /** Limits the background reads of all clusters. A request that a user waits for is not limited. */
  readonly throttle?: GuestReadThrottle | undefined;
  readonly records: () => FleetRecords;
  readonly listingsOf: (vmid: number) => BackupListing[];
  readonly timelineOf: (vmid: number) => VmidTimeline;
  /** Whether a node's task list has failed, and has never been read. */
  readonly hasUnreadTasks: (node: string) => boolean;
  /** Returns the volume IDs of the originals of a guest's newest synced copies. */
  readonly copiedVolumesOf: (vmid: number) => string[];
  readonly profiles: GuestProfiles;
  readonly stored: StoredEvidenceCache;
  readonly changed: (vmid: number) => void;
  readonly internalError: (error: unknown) => void;
}

interface Inspection {
  readonly evidence: Pick<BackupEvidence, 'subject' | 'saved'>;
  /** The period of the guest that was inspected. A restore begins a new one, but can continue its line. */
  readonly period: Period;
  readonly signature: string;
  /** Whether an inspected backup was damaged or had no data. */
  readonly hasFinding: boolean;
  /** Whether a read failed. The finding of the inspection before it is then kept. */
  readonly hasFailed?: boolean;
  /** On the monotonic clock. */
  readonly dueAtMs: number;
  /** `undefined` if a read failed. */
  readonly savedForm: SavedInspection | undefined;
}

/** Caches the evidence about each guest's backups. A failed read keeps the previous evidence. */
export class BackupInspector {
  readonly #options: BackupInspectorOptions;
  readonly #throttle: GuestReadThrottle;
  readonly #inspections = new Map<number, Inspection>();
  readonly #singleFlight = new SingleFlight<void>();
  /** The inspections from before a restart that have not been compared with their guests yet. */
  readonly #restored = new Map<number, SavedInspection>();
  /** The errors of the guests whose last two inspections have failed, by VMID. */
  readonly failures = new Map<number, string>();
  #restoring: Promise<void> | null = null;
  #shareTimer: Disposable | null = null;
  #followUp: Disposable | null = null;
  #followUpEndMs = Number.NEGATIVE_INFINITY;
  /** The due guests that the last batch has left. */
  #backlog: { readonly vmids: readonly number[]; readonly untilMs: number } | null = null;
  #savedAtMs = Number.NEGATIVE_INFINITY;
  #isDisposed = false;
  #nextPollMs = Number.NEGATIVE_INFINITY;

  constructor(options: BackupInspectorOptions) {
    this.#options = options;
    this.#throttle = options.throttle ?? new GuestReadThrottle();
  }

  /** Returns what is known about a guest's backups. Evidence about an earlier guest with its VMID is left out. */
  evidenceOf(guest: Pick<Guest, 'vmid' | 'kind' | 'node'>): BackupEvidence {
    return this.#withContext(guest, this.#inspectionOf(guest.vmid)?.evidence);
  }

  #withContext(
    { vmid, kind, node }: Pick<Guest, 'vmid' | 'kind' | 'node'>,
    evidence: Inspection['evidence'] | undefined,
  ) {
    const { series } = this.#options.stored;
    return {
      ...evidence,
      subject: evidence?.subject && series.withRestoredIds(vmid, evidence.subject),
      timeline: this.#options.timelineOf(vmid),
      hasUnreadTasks: node !== null && this.#options.hasUnreadTasks(node),
      series: series.under(vmid),
      kind: kind === 'unknown' ? undefined : kind,
      tests: this.#options.stored.testsOf(vmid),
      newVolumes: this.#options.stored.newVolumesOf(vmid),
    };
  }

  /** Whether an inspection has read a guest's configuration, and those in its newest backups. */
  hasReadContent(vmid: number): boolean {
    return isComplete(this.#inspectionOf(vmid)?.evidence);
  }

  /** Whether a guest's last inspection found a damaged or empty backup, and its current backups have not been read. */
  awaitsRecheck(guest: Pick<Guest, 'vmid' | 'kind' | 'name'>): boolean {
    const { listingsOf, stored } = this.#options;
    const last = this.#inspectionOf(guest.vmid);
    return (
      last?.hasFinding === true &&
      (last.hasFailed === true ||
        last.signature !== signatureOf(guest, listingsOf(guest.vmid), stored.testsOf(guest.vmid)))
    );
  }

  /** The guests whose last successful inspection found a damaged or empty backup. */
  get vmidsWithFinding(): number[] {
    return [...this.#inspections.keys()].filter((vmid) => this.#inspectionOf(vmid)?.hasFinding);
  }

  /** Whether a guest has listed backups, but no complete inspection of the current list. */
  awaitsInspection(guest: Guest): boolean {
    const { listingsOf, stored } = this.#options;
    const listings = listingsOf(guest.vmid);
    if (listings.length === 0) return false;
    const last = this.#inspectionOf(guest.vmid);
    return (
      last === undefined ||
      last.hasFailed === true ||
      last.signature !== signatureOf(guest, listings, stored.testsOf(guest.vmid))
    );
  }

  /** Whether a guest can be inspected, but the first attempt has not ended. */
  awaitsFirstInspection(guest: Guest): boolean {
    return (
      guest.kind !== 'unknown' &&
      this.#inspectionOf(guest.vmid) === undefined &&
      this.#isDue(guest, this.#options.listingsOf(guest.vmid))
    );
  }

  /** Ends the pause, because a list has changed. */
  wake(): void {
    this.#backlog = null;
    if (Number.isFinite(this.#nextPollMs)) this.#nextPollMs = Number.NEGATIVE_INFINITY;
  }

  /** Inspects the next guests that are due, unless the pause has not ended, and saves the results. */
  async poll(): Promise<void> {
    const { clock } = this.#options;
    if (clock.monotonicMs() < this.#nextPollMs) return;
    this.#nextPollMs = Number.POSITIVE_INFINITY;
    let pauseMs = pausesMs.routine;
    try {
      await this.#restore();
      const { vmids, untilMs } = this.#takeBacklog();
      const guestMs = readsPerGuest * this.#throttle.intervalMs;
      const batchSize = Math.min(maxBatchSize, Math.ceil(pausesMs.routine / guestMs));
      const guests = new Map(this.#options.records().guests.map((guest) => [guest.vmid, guest]));
      const due = vmids.flatMap((vmid) => guests.get(vmid) ?? []);
      const next = due[batchSize];
      this.#backlog =
        next === undefined ? null : { vmids: due.slice(batchSize).map(({ vmid }) => vmid), untilMs };
      const isUrgent = next !== undefined && this.#isUrgent(next);
      if (next !== undefined)
        pauseMs = Math.max(isUrgent ? pausesMs.urgent : this.#routinePauseMs(next), batchSize * guestMs);
      // Routine batches of the full size need less than a share, so they do not slow down other reads.
      this.#setSharing(isUrgent || (next !== undefined && batchSize < maxBatchSize), maxBatchMs + pauseMs);
      const isCutShort = !(await this.#inspectAll(due.slice(0, batchSize)));
      if (isCutShort) this.#backlog = null;
      const isRecent = clock.monotonicMs() - this.#savedAtMs < backlogIntervalMs;
      if (next === undefined || !isRecent) await this.#save();
    } finally {
      this.#nextPollMs = clock.monotonicMs() + pauseMs;
    }
  }

  /** Inspects the guests that are due, or one of them, while a user is waiting. */
  async read(vmid?: number): Promise<void> {
    await this.#restore();
    const due = this.#dueGuests().filter((guest) => vmid === undefined || guest.vmid === vmid);
    if (due.length <= maxOnDemand) {
      await this.#inspectAll(due);
      await this.#save();
    }
    if (vmid !== undefined || due.length === 0) return;
    this.#followUpEndMs = this.#options.clock.monotonicMs() + maxFollowUpMs;
    this.#scheduleFollowUp();
  }

  dispose(): void {
    this.#isDisposed = true;
    this.#followUp?.dispose();
    this.#setSharing(false);
  }

  /** Inspects a guest's backups if that is due. */
  inspect(
    guest: Guest,
    listings: readonly BackupListing[] = this.#options.listingsOf(guest.vmid),
  ): Promise<void> {
    return this.#singleFlight.run(String(guest.vmid), async () => {
      const { clock, profiles, stored } = this.#options;
      let failure: string | null = null;
      const get: PveGet = (...request) =>
        this.#options.get(...request).catch((error: unknown) => {
          failure = unexpectedFailure(error) ?? failure;
          throw error;
        });
      const { node, kind, vmid } = guest;
      if (node === null || kind === 'unknown' || !this.#isDue(guest, listings)) return;
      const period = periodAt(this.#options.timelineOf(vmid));
      const tests = stored.testsOf(vmid);
      let evidence = this.#inspectionOf(vmid)?.evidence ?? {};
      const config = await orNull(pveApi.guestConfig.read(get, { node, kind, vmid, current: 1 }));
      if (config !== null) {
        profiles.record({ node, kind, vmid }, config);
        if (this.#adoptRestored(guest, listings)) return;
        const known = evidence.saved;
        const subject = toBackupSubject(
          config,
          (await stored.readIdChanges(vmid)) ?? evidence.subject?.idChanges,
        );
        const { timeline, hasUnreadTasks } = this.#withContext(guest, undefined);
        const { saved } = await inspectBackups(
          get,
          { kind, timeline, hasUnreadTasks, subject: stored.series.withRestoredIds(vmid, subject) },
          listings,
          { tests, saved: known ?? this.#restoredDamage(vmid) },
        );
        evidence = { subject, saved: await this.#withCopies({ vmid, kind }, listings, saved, known) };
      }
      const hasFailed = config === null || !isComplete(evidence);
      const isUsable =
        !hasFailed && judgeListings(listings, this.#withContext(guest, evidence))[0]?.verdict === 'usable';
      const { subject, saved = [] } = evidence;
      const profile = profiles.get(vmid);
      const signature = signatureOf(guest, listings, tests);
      const maxAgeMs = isUsable ? maxAgesMs.usable : maxAgesMs.other;
      const savedForm =
        !hasFailed && subject !== undefined && profile !== undefined
          ? {
              vmid,
              subject,
              contents: [...saved],
              signature,
              profileHash: hashProfile(profile),
              inspectedAtMs: clock.now(),
              maxAgeMs,
            }
          : undefined;
      const isRepeated = this.#inspectionOf(vmid)?.hasFailed === true;
      const error = hasFailed ? failure : null;
      this.#record(guest, listings, {
        evidence,
        hasFailed,
        period,
        signature,
        dueAtMs: clock.monotonicMs() + (error !== null && !isRepeated ? retryMs : maxAgeMs),
        savedForm,
      });
      if (error !== null && isRepeated) this.failures.set(vmid, error);
    });
  }

  #record(
    guest: Guest,
    listings: readonly BackupListing[],
    inspection: Omit<Inspection, 'hasFinding'>,
  ): void {
    const { vmid, kind } = guest;
    const evidence = this.#withContext(guest, inspection.evidence);
    const keepsFinding = inspection.hasFailed === true && this.#inspectionOf(vmid)?.hasFinding === true;
    const hasFinding =
      kind !== 'unknown' && listings.some((listing) => hasBadNewestBackup(listing, evidence));
    this.#inspections.set(vmid, { ...inspection, hasFinding: hasFinding || keepsFinding });
    this.#restored.delete(vmid);
    this.failures.delete(vmid);
    this.#options.changed(vmid);
  }

  /** Takes a share of the throttle until the next batch, or releases it. */
  #setSharing(isSharing: boolean, untilNextBatchMs = 0): void {
    const isActive = isSharing && !this.#isDisposed;
    this.#throttle.setActive(this, isActive);
    this.#shareTimer?.dispose();
    this.#shareTimer = isActive
      ? this.#options.clock.setTimeout(() => this.#setSharing(false), untilNextBatchMs + maxPollDelayMs)
      : null;
  }

  /** Finishes what a request has left, because an aggregator without clients does not call {@link poll}. */
  #scheduleFollowUp(): void {
    const { clock, internalError } = this.#options;
    if (this.#isDisposed) return;
    this.#followUp ??= clock.setTimeout(() => {
      this.#followUp = null;
      if (clock.monotonicMs() >= this.#followUpEndMs || this.#dueGuests().length === 0) return;
      this.poll().then(() => this.#scheduleFollowUp(), internalError);
    }, pausesMs.routine);
  }

  /** Returns the VMIDs that are due, without visiting all guests for each batch. */
  #takeBacklog(): { readonly vmids: readonly number[]; readonly untilMs: number } {
    const nowMs = this.#options.clock.monotonicMs();
    // Selecting the guests also adopts the inspections from before a restart.
    if (this.#backlog !== null && nowMs < this.#backlog.untilMs && this.#restored.size === 0)
      return this.#backlog;
    return { vmids: this.#dueGuests().map(({ vmid }) => vmid), untilMs: nowMs + backlogIntervalMs };
  }

  /** Returns whether the time was enough for all guests. */
  async #inspectAll(guests: readonly Guest[]): Promise<boolean> {
    const { clock } = this.#options;
    const endMs = clock.monotonicMs() + maxBatchMs;
    for (const guest of guests) {
      if (this.#isDisposed || clock.monotonicMs() >= endMs) return false;
      await this.inspect(guest);
    }
    return true;
  }

  async #save(): Promise<void> {
    if (this.#isDisposed) return;
    this.#savedAtMs = this.#options.clock.monotonicMs();
    const current = [...this.#inspections.keys()].flatMap(
      (vmid) => this.#inspectionOf(vmid)?.savedForm ?? [],
    );
    await this.#options.stored.saveInspections([...current, ...this.#restored.values()]);
  }

  #restore(): Promise<void> {
    this.#restoring ??= this.#options.stored.readInspections().then((inspections) => {
      for (const saved of inspections) {
        if (!this.#inspections.has(saved.vmid)) this.#restored.set(saved.vmid, saved);
      }
    });
    return this.#restoring;
  }

  /**
   * Uses an inspection from before a restart, and returns whether it did. The guest may have been replaced meanwhile, so
   * its configuration must have been read since, and must match, like its list of backups.
   */
  #adoptRestored(guest: Guest, listings: readonly BackupListing[]): boolean {
    const { clock, profiles, stored } = this.#options;
    const { vmid } = guest;
    const savedForm = this.#restored.get(vmid);
    const profile = profiles.get(vmid);
    if (savedForm === undefined || profile === undefined) return false;
    const { subject, contents, signature, profileHash, inspectedAtMs, maxAgeMs } = savedForm;
    const ageMs = clock.now() - inspectedAtMs;
    const timeline = this.#options.timelineOf(vmid);
    const period = periodAt(timeline);
    if (ageMs < 0 || ageMs >= maxAgeMs || period.fromSeconds >= toNodeSeconds(timeline, inspectedAtMs))
      return false;
    if (
      signature !== signatureOf(guest, listings, stored.testsOf(vmid)) ||
      profileHash !== hashProfile(profile)
    )
      return false;
    const evidence = { subject, saved: new Map(contents) };
    this.#record(guest, listings, {
      evidence,
      period,
      signature,
      dueAtMs: clock.monotonicMs() + maxAgeMs - ageMs,
      savedForm,
    });
    return true;
  }

  /** Damage belongs to the backup, so it also holds if the rest of an inspection from before a restart is outdated. */
  #restoredDamage(vmid: number): NonNullable<BackupEvidence['saved']> {
    return new Map(this.#restored.get(vmid)?.contents.filter(([, content]) => content === 'damaged'));
  }

  /** A synced copy can lag behind, and so hold other disks than the newest backup. Only its original can be read. */
  async #withCopies(
    { vmid, kind }: { readonly vmid: number; readonly kind: 'qemu' | 'lxc' },
    listings: readonly BackupListing[],
    inspected: BackupEvidence['saved'],
    known: BackupEvidence['saved'],
  ): Promise<NonNullable<BackupEvidence['saved']>> {
    const { get, copiedVolumesOf } = this.#options;
    const saved = new Map(inspected);
    for (const volume of this.#hasSeveralDisks(vmid) ? copiedVolumesOf(vmid) : []) {
      const listing = listings.find(({ volumes }) => volumes.some(({ volid }) => volid === volume));
      const content =
        saved.get(volume) ??
        known?.get(volume) ??
        (listing && (await readSavedContent(get, listing.node, kind, volume)));
      if (typeof content === 'object') saved.set(volume, content);
    }
    return saved;
  }

  #hasSeveralDisks(vmid: number): boolean {
    return (this.#options.profiles.get(vmid)?.disks.length ?? 0) > 1;
  }

  #routinePauseMs({ vmid, backup }: Guest): number {
    const isFirst = !this.#inspections.has(vmid) && this.#inspections.size >= maxFastFirstInspections;
    return isFirst && backup?.state === 'usable' ? pausesMs.first : pausesMs.routine;
  }

  /** Only an inspection shows which of several disks a backup contains. */
  #isUrgent({ vmid, backup }: Guest): boolean {
    const last = this.#inspectionOf(vmid);
    if (backup?.state === 'usable') return last?.hasFinding === true || this.#hasSeveralDisks(vmid);
    return last !== undefined || this.#restored.has(vmid) || this.#inspections.size < maxFastFirstInspections;
  }

  #inspectionOf(vmid: number): Inspection | undefined {
    const inspection = this.#inspections.get(vmid);
    if (inspection === undefined) return undefined;
    const timeline = this.#options.timelineOf(vmid);
    // The timeline of that time may have lacked an event, or a proof.
    const then = periodAt(timeline, Math.max(inspection.period.fromSeconds, 0) + 1);
    const now = periodAt(timeline);
    return then === now || (now.line.key !== null && now.line.key === then.line.key) ? inspection : undefined;
  }

  #isDue(guest: Guest, listings: readonly BackupListing[]): boolean {
    const { records, clock } = this.#options;
    // A guest that is being created or restored has no identity yet.
    if (listings.length === 0 || isBeingCreated(guest)) return false;
    if (!records().nodes.some(({ name, online }) => name === guest.node && online === true)) return false;
    const last = this.#inspectionOf(guest.vmid);
    return (
      last === undefined ||
      clock.monotonicMs() >= last.dueAtMs ||
      periodAt(this.#options.timelineOf(guest.vmid)).fromSeconds !== last.period.fromSeconds ||
      last.signature !== signatureOf(guest, listings, this.#options.stored.testsOf(guest.vmid))
    );
  }

  #dueGuests(): Guest[] {
    const { records, listingsOf } = this.#options;
    const { guests, clusters } = records();
    const vmids = new Set([...guests.map(({ vmid }) => vmid), ...(clusters[0]?.unlisted?.vmids ?? [])]);
    for (const vmid of this.#inspections.keys()) if (!vmids.has(vmid)) this.#inspections.delete(vmid);
    for (const vmid of this.failures.keys())
      if (this.#inspectionOf(vmid) === undefined) this.failures.delete(vmid);
    for (const vmid of this.#restored.keys())
      if (vmids.size > 0 && !vmids.has(vmid)) this.#restored.delete(vmid);
    for (const guest of guests)
      if (this.#restored.has(guest.vmid)) this.#adoptRestored(guest, listingsOf(guest.vmid));
    const dueAtMs = ({ vmid }: Guest): number => this.#inspectionOf(vmid)?.dueAtMs ?? 0;
    return guests
      .filter((guest) => this.#isDue(guest, listingsOf(guest.vmid)))
      .sort((a, b) => Number(this.#isUrgent(b)) - Number(this.#isUrgent(a)) || dueAtMs(a) - dueAtMs(b));
  }
}

/** Whether an inspection found a damaged or empty backup that no newer, usable one replaces. */
function hasBadNewestBackup(listing: BackupListing, evidence: BackupEvidence): boolean {
  for (const { volume, verdict } of judgeBackups(listing, evidence)) {
    const content = evidence.saved?.get(volume.volid);
    if (content === 'damaged' || (content !== undefined && verdict === 'noData')) return true;
    if (typeof content === 'object' && verdict === 'usable') return false;
  }
  return false;
}

function isComplete(evidence: Inspection['evidence'] | undefined): boolean {
  return evidence?.saved !== undefined && ![...evidence.saved.values()].includes('unreadable');
}

/** Changes if the guest is renamed, or if a backup is added, finished, removed, tested or found to be damaged. */
function signatureOf(
  { kind, name }: Pick<Guest, 'kind' | 'name'>,
  listings: readonly BackupListing[],
  tests: BackupEvidence['tests'],
): string {
  let sum = 0;
  for (const { volumes } of listings)
    for (const { ctime, size, verification } of volumes)
      sum += (ctime ?? 0) + (size ?? 0) + Number(verification?.state === 'failed');
  return `${kind} ${name} ${sum} ${tests?.at(-1)?.atMs}`;
}
