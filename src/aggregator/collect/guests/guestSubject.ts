import * as z from 'zod';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { HealthChecks } from '../../../contract/model/healthChecks.ts';
import {
  addressConflictSchema,
  fullFilesystemSchema,
  guestCrashSchema,
  movedGuestSchema,
} from '../../../contract/model/healthChecks.ts';
import { unlistedVmids } from '../../../contract/model/unlistedObjects.ts';
import type { BackgroundCheck, CheckInput } from '../checks/check.ts';
import type { GuestConfigCache } from '../guestConfigs/guestConfigCache.ts';
import { BackupProcesses } from '../model/backupProcesses.ts';
import type { ClusterParts } from '../model/clusterParts.ts';
import { ConfirmedStatuses } from '../model/confirmedStatuses.ts';
import type { Subject, SubjectContext, SubjectInputs } from '../subject.ts';
import { BootProgress } from '../tasks/bootProgress.ts';
import { savedTaskListSchema } from '../tasks/savedTasks.ts';
import { listedTasksPerNode, type TaskHistory } from '../tasks/taskHistory.ts';
import { AddressConflictCheck } from './addressConflictCheck.ts';
import { CrashCheck } from './crashCheck.ts';
import { DuplicateGuestCheck, duplicateGuestSchema } from './duplicateGuestCheck.ts';
import { FilesystemCheck } from './filesystemCheck.ts';
import type { FleetGuest, FleetIdentities } from './fleetIdentities.ts';
import { HangCheck } from './hangCheck.ts';
import { LockCheck } from './lockCheck.ts';
import { MissedStartDetector } from './missedStartDetector.ts';
import { MovedGuestCheck } from './movedGuestCheck.ts';
import { OriginalCheck } from './originalCheck.ts';
import { StartCheck } from './startCheck.ts';
import { StopCauses } from './stopCauses.ts';
import { UnexpectedStopDetector } from './unexpectedStopDetector.ts';

const vmidsSchema = z.array(z.number()).catch([]);

export const savedGuestsSchema = z.object({
  running: vmidsSchema,
  stops: z
    .array(
      z.object({
        vmid: z.number(),
        node: z.string().nullable(),
        sinceMs: z.number(),
        afterMs: z.number().nullable(),
        runningSinceMs: z.number(),
        unlockedSinceMs: z.number().nullable(),
        isConfirmed: z.boolean(),
        isAfterRestart: z.boolean().optional(),
      }),
    )
    .catch([]),
  missedStarts: vmidsSchema,
  failedStarts: savedTaskListSchema,
  fullFilesystems: z.array(fullFilesystemSchema).catch([]),
  crashes: z.array(guestCrashSchema).catch([]),
  hungVms: vmidsSchema,
  returnedOriginals: vmidsSchema,
  replacedGuests: vmidsSchema,
  originalsStayingOff: vmidsSchema,
  movedGuests: z.array(movedGuestSchema).catch([]),
  idleCopies: z.array(z.string()).catch([]),
  duplicateGuests: z.array(duplicateGuestSchema).catch([]),
  addressConflicts: z.array(addressConflictSchema).optional().catch(undefined),
});
type SavedGuests = z.infer<typeof savedGuestsSchema>;

/** Tracks the guests that have stopped, crashed, hung, filled up or stayed locked. */
export class GuestSubject implements Subject<SavedGuests> {
  readonly checks: readonly BackgroundCheck[];
  readonly missedStarts: MissedStartDetector;
  readonly stops: UnexpectedStopDetector;
  readonly originals: OriginalCheck;
  readonly moved: MovedGuestCheck;
  readonly addresses: AddressConflictCheck;
  readonly #context: SubjectContext;
  readonly #starts: StartCheck;
  readonly #stopCauses: StopCauses;
  readonly #backupProcesses = new BackupProcesses();
  readonly #confirmedStatuses = new ConfirmedStatuses();
  readonly #locks: LockCheck;
  readonly #crashes: CrashCheck;
  readonly #filesystems: FilesystemCheck;
  readonly #hangs: HangCheck;
  readonly #duplicates: DuplicateGuestCheck;

  constructor(
    context: SubjectContext,
    tasks: TaskHistory,
    configs: GuestConfigCache,
    identities: FleetIdentities,
  ) {
    const { reader, rounds, clock, changed } = context;
    this.#context = context;
    const boots = new BootProgress(context, tasks.index);
    this.stops = new UnexpectedStopDetector((node) => boots.isStartingGuests(node));
    this.#starts = new StartCheck(context, tasks, (guest) => {
      if (!this.missedStarts.list.includes(guest.vmid)) this.stops.recordExit(guest, clock.now());
    });
    this.missedStarts = new MissedStartDetector(
      configs,
      tasks,
      ({ node, vmid }) => this.#starts.reports(vmid) || boots.isStartingGuests(node),
    );
    this.#stopCauses = new StopCauses(configs);
    this.#locks = new LockCheck(clock);
    this.#crashes = new CrashCheck(clock);
    this.#filesystems = new FilesystemCheck(context);
    this.#hangs = new HangCheck(context);
    this.#duplicates = new DuplicateGuestCheck(context, identities);
    this.originals = new OriginalCheck(context, identities);
    this.moved = new MovedGuestCheck(context);
    this.addresses = new AddressConflictCheck(context);
    // A token for some guests does not see the start tasks that reveal a crash.
    const taskChecks = reader.onlyMyGuests ? [] : [this.#crashes, this.#starts];
    this.checks = [
      this.#locks,
      ...taskChecks,
      this.#filesystems,
      this.#hangs,
      this.#duplicates,
      this.originals,
      this.moved,
      this.addresses,
    ];
    tasks.onDidFail(({ message }) => this.#locks.recordTasks(message));
    tasks.onDidRead((list) => {
      this.#starts.observe(context.records());
      this.#locks.recordTasks(list);
      this.#crashes.recordTasks(list);
      this.#filesystems.recordTasks(list);
    });
    tasks.onDidReadNode(() => this.#starts.observe(context.records()));
    tasks.onDidPoll((list) => {
      const pendingCount = this.stops.pending.length;
      this.stops.evaluate(list, clock.now(), tasks.index);
      // The list is ordered by start, so a slow shutdown can be missing from it without a visible gap.
      for (const { node, sinceMs } of this.stops.unexplained)
        if (node !== null && list.filter((task) => task.node === node).length >= listedTasksPerNode)
          void tasks.readDue([node], clock.now() - sinceMs);
      if (this.stops.pending.length !== pendingCount) changed();
    });
    rounds.onDidSetClockBack((jumpMs) => this.stops.shift(-jumpMs));
    reader.endpoints.onDidConfirmStatus(({ vmid, status }) => {
      if (this.#confirmedStatuses.record(rounds.parts, vmid, status, clock.now())) changed();
    });
  }

  /** The usage of each guest's fullest file system, by VMID. */
  get diskRatios(): ReadonlyMap<number, number> {
    return this.#filesystems.full.usedRatios;
  }

  afterRound(records: FleetRecords): void {
    this.#starts.observe(records);
    this.#stopCauses.update(records);
    this.missedStarts.update(records);
  }

  applyToLists(lists: ClusterParts): ClusterParts {
    const { records, clock } = this.#context;
    return this.#confirmedStatuses.apply(this.#backupProcesses.apply(lists, records().guests), clock.now());
  }

  inputs(): SubjectInputs {
    return {
      replacedGuests: this.originals.replaced,
      metadata: {
        unexpectedStops: this.#stopCauses.describe(this.stops.list),
        failedStarts: this.#starts.failedStarts,
        unexplainedStops: this.stops.pending,
        missedStarts: this.missedStarts.list,
      },
    };
  }

  evaluate({ records: { guests, nodes, clusters } }: CheckInput): Partial<HealthChecks> {
    const { reader, rounds, clock } = this.#context;
    const { readAtMs } = rounds.parts.sections.resources;
    // Without the tasks of other users, a crash cannot be distinguished from a shutdown.
    if (!reader.onlyMyGuests)
      this.stops.observe(guests, clock.now(), readAtMs, nodes, unlistedVmids(clusters[0]));
    const guestsStayingOff = this.#stopCauses.stayingOff;
    return {
      ...(guestsStayingOff.length > 0 && { guestsStayingOff }),
      fullFilesystems: this.#filesystems.full.list,
      staleLocks: this.#locks.stale,
      stalledSnapshots: this.#locks.stalled,
      crashes: this.#crashes.crashes,
      hungVms: [...this.#hangs.hung],
      ...(this.originals.vmids.length > 0 && { returnedOriginals: this.originals.vmids }),
      ...(this.originals.withUnknownCopy.length > 0 && {
        originalsWithUnknownCopy: this.originals.withUnknownCopy,
      }),
      ...(this.originals.stayingOff.length > 0 && { originalsStayingOff: this.originals.stayingOff }),
      ...(this.moved.guests.length > 0 && { movedGuests: this.moved.guests }),
      ...(this.addresses.conflicts.length > 0 && { addressConflicts: this.addresses.conflicts }),
      // A key that is limited to this cluster must not learn the name of the other one.
      duplicateGuests: this.#duplicates.duplicates.map(({ vmid, mac }) => ({ vmid, mac })),
    };
  }

  /** Returns the guests of other clusters that are running with a guest's identity. */
  copiesOf(vmid: number): FleetGuest[] {
    return this.#duplicates.duplicates
      .filter((duplicate) => duplicate.vmid === vmid)
      .map(({ other }) => other);
  }

  save(): SavedGuests {
    return {
      ...this.stops.save(),
      missedStarts: [...this.missedStarts.list],
      failedStarts: this.#starts.save(),
      fullFilesystems: this.#filesystems.full.list,
      crashes: this.#crashes.crashes,
      hungVms: [...this.#hangs.hung],
      duplicateGuests: this.#duplicates.duplicates,
      returnedOriginals: this.originals.vmids,
      replacedGuests: [...this.originals.replaced],
      originalsStayingOff: this.originals.stayingOff,
      movedGuests: this.moved.guests,
      ...(this.addresses.conflicts.length > 0 && { addressConflicts: this.addresses.conflicts }),
      idleCopies: [...this.originals.idleCopies],
    };
  }

  restore(saved: SavedGuests, savedAtMs: number): void {
    this.stops.restore(saved, savedAtMs);
    this.missedStarts.restore(saved.missedStarts);
    this.#starts.restore(saved.failedStarts);
    this.#filesystems.full.restore(saved.fullFilesystems);
    this.#crashes.crashes = saved.crashes;
    this.#hangs.hung = new Set(saved.hungVms);
    this.#duplicates.duplicates = saved.duplicateGuests;
    this.originals.vmids = saved.returnedOriginals;
    this.originals.replaced = new Set(saved.replacedGuests);
    this.originals.stayingOff = saved.originalsStayingOff;
    this.moved.guests = saved.movedGuests;
    this.addresses.conflicts = saved.addressConflicts ?? [];
    this.originals.idleCopies = new Set(saved.idleCopies);
  }
}
