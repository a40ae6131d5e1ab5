import type { Clock } from '../../../base/clock.ts';
import { Emitter } from '../../../base/event.ts';
import { plainText } from '../../../base/text.ts';
import { hourMs } from '../../../base/units.ts';
import type { RetentionPreview } from '../../../contract/intent/jobChange.ts';
import type { ReclaimableSpace } from '../../../contract/intent/reclaimableSpace.ts';
import { approvalRequired } from '../../../contract/intent/replicaActions.ts';
import { failedBackupsOf } from '../../../contract/model/storage/failedThaw.ts';
import type { OperationStep, StepCheck } from '../../../contract/operate/operationRoutes.ts';
import type { OptionChoices } from '../../../contract/operate/optionChoices.ts';
import type { RecoveryChoices, RecoveryPlan } from '../../../contract/operate/recovery.ts';
import { presetOptionsSchema } from '../../../contract/pages/pageElements.ts';
import { evidenceMessages as messages } from '../../../domain/alarms/evidence/evidenceMessages.ts';
import { type FutileAttempt, placeOf, type StepResult } from '../../../domain/alarms/futileRemedies.ts';
import type { FleetCollector } from '../../collect/collector.ts';

/**
 * The failures that do not depend on the caller's rights or on the moment, by operation. Only a live read finds them, so
 * the rules cannot know them in advance.
 */
const jobRefusals = ['shorter_retention', 'shared_retention', 'other_guest_backups'];
const taskFailures = ['task_failed', 'proxmox_error'];
const recoveryRefusals = [...jobRefusals, 'backup_not_found'];
/** A grant or the next read can end these. */
const passingBlockers = ['rights_missing', 'ha_unknown', 'copy_unknown'];
const lastingReasons: Readonly<Record<string, readonly string[]>> = {
  add_to_backup_job: jobRefusals,
  backup: taskFailures,
  create_backup_job: [...jobRefusals, 'job_exists'],
  enable_backup_job: jobRefusals,
  protect_backups: ['partly_done', 'proxmox_error'],
};
/** The obstacle can be removed in Proxmox without a trace in the records. */
const memoryMs = hourMs;
const maxAttempts = 500;
/** A failure that ends this much later is another one. The margin is for the node's clock. */
const laterMs = 15_000;

/** The size of a storage on ZFS varies with the use of its pool. */
const enlargement = 1.05;

type Attempt = FutileAttempt & {
  /** When a backup failed. */
  readonly failedAtMs?: number;
  /** Whether the cluster has listed a failed backup of its guest since. A refused call is never listed. */
  wasListed?: boolean;
};

type StoredAttempt = Attempt & {
  readonly untilMs: number;
  readonly storageSizes: ReadonlyMap<string, number>;
};

/** Remembers the remedies that have changed nothing, in this process only. */
export class RemedyAttempts {
  readonly #clock: Clock;
  readonly #changed: (cluster: string) => void;
  readonly #attempts = new Map<string, Map<string, StoredAttempt>>();
  readonly #collector: Pick<FleetCollector, 'records'>;
  readonly #startFailed = new Emitter<{ readonly cluster: string; readonly vmid: number }>();
  /** Fires when Proxmox could not start a guest for this process. Polling shows that only up to a minute later. */
  readonly onDidFailToStart = this.#startFailed.event;

  constructor(collector: Pick<FleetCollector, 'records'>, clock: Clock, changed: (cluster: string) => void) {
    this.#collector = collector;
    this.#clock = clock;
    this.#changed = changed;
  }

  of(cluster: string): FutileAttempt[] {
    const nowMs = this.#clock.now();
    const recent = [...(this.#attempts.get(cluster)?.values() ?? [])].filter(
      (attempt) => attempt.untilMs > nowMs && !this.#isOutdated(cluster, attempt),
    );
    if (recent.length === 0) return recent;
    // A backup storage that was added, mounted or enlarged can remove an obstacle. One that is gone cannot.
    const current = [...this.#backupStorageSizes(cluster)];
    return recent.filter(({ storageSizes }) =>
      current.every(([id, bytes]) => bytes <= (storageSizes.get(id) ?? 0) * enlargement),
    );
  }

  /** @param check the step's check. A run does not report the options that would help, so it keeps those of its check. */
  recordStep(cluster: string, result: StepResult, check?: StepCheck): void {
    const { operation, vmid, options, isSuccess, reason, message } = result;
    if (vmid == null) return;
    if (operation === 'start' && taskFailures.includes(reason ?? ''))
      this.#startFailed.fire({ cluster, vmid });
    if (!Object.hasOwn(lastingReasons, operation)) return;
    const place = placeOf(options);
    const key = `${vmid} ${operation} ${place}`;
    const previous = this.#attempts.get(cluster)?.get(key);
    const known = check === undefined && previous?.kind === 'operate' ? previous.retryOptions : undefined;
    const offered = check?.retry_options ?? known;
    // A button cannot carry a longer list.
    const retryOptions = presetOptionsSchema.safeParse(offered).data;
    if (lastingReasons[operation]?.includes(reason ?? ''))
      this.#set(cluster, key, {
        kind: 'operate',
        operation,
        vmid,
        place,
        ...(retryOptions && { retryOptions }),
        ...(operation === 'backup' && { failedAtMs: this.#clock.now() }),
        reason: plainText(message ?? '', 600),
      });
    // Protecting the backups is what the refusal of a job advises.
    else if (isSuccess && operation === 'protect_backups')
      for (const other of this.#attempts.get(cluster)?.keys() ?? [])
        if (other.startsWith(`${vmid} `)) this.#set(cluster, other, null);
    if (isSuccess) this.#set(cluster, key, null);
  }

  recordChecks(cluster: string, steps: readonly OperationStep[], checks: readonly StepCheck[]): void {
    steps.forEach(({ operation, vmid, options }, index) => {
      const { verdict, reason = null, message = null } = checks[index] ?? {};
      if (verdict === 'refused')
        this.recordStep(
          cluster,
          { operation, vmid, options, isSuccess: false, reason, message },
          checks[index],
        );
    });
  }

  /** Also records that a command for `root` cannot replace an approval request, to which the operation itself leads. */
  recordRootChecks(cluster: string, steps: readonly OperationStep[], checks: readonly StepCheck[]): void {
    this.recordChecks(cluster, steps, checks);
    steps.forEach(({ operation, vmid }, index) => {
      const { reason, message } = checks[index] ?? {};
      if (reason === approvalRequired && vmid != null)
        this.#set(cluster, `${vmid} ${operation} root`, {
          kind: 'rootCommand',
          operation,
          vmid,
          place: undefined,
          reason: plainText(message ?? '', 600),
        });
    });
  }

  /** Records that no job or storage could be chosen for a guest. */
  recordChoices(cluster: string, operation: string, vmid: number, { choices }: OptionChoices): void {
    if (!Object.hasOwn(lastingReasons, operation)) return;
    const isBlocked = choices.every(({ unavailableReason }) => unavailableReason !== null);
    const [first] = choices;
    const reason = isBlocked && first ? `${first.value}: ${first.unavailableReason}` : null;
    const attempt = { kind: 'operate', operation, vmid, place: undefined } as const;
    this.#set(
      cluster,
      `${vmid} ${operation} choices`,
      reason === null ? null : { ...attempt, reason: plainText(reason, 600) },
    );
  }

  /** Records that a job can get no retention at all, because another host saves one of its VMIDs to the same place. */
  recordRetention(cluster: string, { job, blocker }: RetentionPreview): void {
    const reason = blocker?.code === 'shared_retention' ? plainText(blocker.message, 600) : null;
    this.#set(cluster, `retention ${job}`, reason === null ? null : { kind: 'setRetention', job, reason });
  }

  recordSpace(cluster: string, list: ReclaimableSpace, isThinned: boolean): void {
    const { storage, node, volumes, snapshots, optional_volumes: optional = [] } = list;
    const mayHaveMore = list.may_hide_volumes === true || (list.has_guest_backups === true && !isThinned);
    const key = `space ${storage} ${node}`;
    if (volumes.length + optional.length + snapshots.length > 0) this.#set(cluster, key, null);
    else if (!mayHaveMore)
      this.#set(cluster, key, { kind: 'freeSpace', storage, node, reason: messages.nothingToDelete() });
  }

  recordPlan(
    { source, target, only, source_node: node, from_backups: isFromBackups }: RecoveryChoices,
    { guests, attach }: RecoveryPlan,
  ): void {
    if (source !== target || only !== undefined) return;
    const open = guests.filter(({ status }) => status !== 'recovered');
    if (isFromBackups === true) {
      const isDone = open.every(({ status }) => status === 'skipped');
      this.#set(
        source,
        'backups',
        isDone ? { kind: 'recoverFromBackups', reason: messages.nothingToRecover() } : null,
      );
      return;
    }
    if (node !== undefined) this.#set(source, `recovery ${node}`, toBlockedRecovery(node, open));
    const obstacles = open.flatMap(({ vmid, findings }) =>
      findings.flatMap(({ code, message }) =>
        recoveryRefusals.includes(code) ? { vmid, code, message } : [],
      ),
    );
    const refusal = obstacles.find(({ code }) => code !== 'backup_not_found');
    // The plan can take a lost copy for a guest that is already back, and would do so again.
    const lost = this.#collector.records(source)?.clusters[0]?.checks?.lostGuests ?? [];
    const omitted = lost.filter(({ vmid }) => !open.some((guest) => guest.vmid === vmid));
    const noBackup = obstacles.length === 0 ? messages.nothingToRecover() : messages.noBackupFound();
    this.#set(
      source,
      'recovery',
      obstacles.length + omitted.length === 0 || open.some(({ status }) => status === 'ready')
        ? null
        : {
            kind: 'recoverGuests',
            vmids: [...obstacles, ...omitted].map(({ vmid }) => vmid),
            canAttach: refusal === undefined && attach.some(({ commands }) => commands.length > 0),
            reason: refusal === undefined ? noBackup : plainText(refusal.message, 600),
          },
    );
  }

  /** Whether the guest of a failed backup has since been backed up, or has failed again, which may have another cause. */
  #isOutdated(cluster: string, attempt: Attempt): boolean {
    const { failedAtMs } = attempt;
    if (failedAtMs === undefined || attempt.kind !== 'operate') return false;
    const [record] = this.#collector.records(cluster)?.clusters ?? [];
    if (record === undefined) return false;
    const failures = failedBackupsOf(record).filter(({ vmid }) => vmid === attempt.vmid);
    if (failures.length === 0) return attempt.wasListed === true;
    attempt.wasListed = true;
    return failures.some(({ endMs }) => endMs > failedAtMs + laterMs);
  }

  #backupStorageSizes(cluster: string): Map<string, number> {
    return new Map(
      (this.#collector.records(cluster)?.storages ?? [])
        .filter(({ content }) => content.includes('backup'))
        .map(({ id, maxBytes }) => [id, maxBytes ?? 0]),
    );
  }

  #set(cluster: string, key: string, attempt: Attempt | null): void {
    const attempts = this.#attempts.get(cluster) ?? new Map();
    if (!attempts.delete(key) && attempt === null) return;
    if (attempt !== null)
      attempts.set(key, {
        ...attempt,
        untilMs: this.#clock.now() + memoryMs,
        storageSizes: this.#backupStorageSizes(cluster),
      });
    for (const oldest of [...attempts.keys()].slice(0, -maxAttempts)) attempts.delete(oldest);
    this.#attempts.set(cluster, attempts);
    this.#changed(cluster);
  }
}

/** Returns the attempt to recover a node if all of its remaining guests are blocked for lasting reasons. */
function toBlockedRecovery(node: string, guests: RecoveryPlan['guests']): FutileAttempt | null {
  const blockers = guests.flatMap(({ findings }) => findings.filter(({ verdict }) => verdict === 'blocked'));
  const [first] = blockers;
  const mayProceed =
    guests.some(({ status }) => status === 'ready' || status === 'standby') ||
    blockers.some(({ code }) => passingBlockers.includes(code));
  return first === undefined || mayProceed
    ? null
    : { kind: 'recoverNode', node, reason: plainText(first.message, 600) };
}
