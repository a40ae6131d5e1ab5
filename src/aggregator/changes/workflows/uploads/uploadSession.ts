import { randomUUID } from 'node:crypto';
import type { Clock } from '../../../../base/clock.ts';
import { formatDuration } from '../../../../base/format.ts';
import type { Disposable } from '../../../../base/lifecycle.ts';
import type { Logger } from '../../../../base/logger.ts';
import { redactText } from '../../../../base/redact.ts';
import type { Upload } from '../../../../contract/operate/uploads.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import type { PveUpload } from '../../../../pve/pveUpload.ts';
import type { AuditJournal } from '../../../store/audit/auditJournal.ts';
import type { LeaseRepository } from '../../../store/repositories/leaseRepository.ts';
import type { TaskRunner } from '../../execution/tasks/taskRunner.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import type { IntentActor } from '../../facts/intentActor.ts';
import { type ReadIntentSettings, requireWrites } from '../../facts/intentSettings.ts';
import { requirePermission } from '../approvals/requestGuards.ts';
import { type PendingWrite, requireSpace, requireWritableTarget, type UploadPlan } from './checkUpload.ts';
import { copyJob, type UploadResult, unconfirmedResult } from './copyJob.ts';
import { FileChecksum } from './fileChecksum.ts';
import { uploadMessages as messages } from './uploadMessages.ts';

/** One upload, from its journal entry to its verified result. */

export interface UploadDependencies {
  readonly journal: Pick<AuditJournal, 'begin' | 'complete'>;
  readonly leases: LeaseRepository;
  readonly settings: ReadIntentSettings;
  readonly taskRunner: TaskRunner;
  readonly clock: Clock;
  readonly logger: Logger;
}

export interface UploadSessionOptions extends UploadDependencies {
  readonly cluster: IntentCluster;
  readonly actor: IntentActor;
  readonly permission: string;
  readonly plan: UploadPlan;
  readonly checksum: string | undefined;
  readonly onEnd: () => void;
}

/** How often the lease is renewed, and the caller's access is checked again. */
const checkIntervalMs = 5_000;
const leaseMs = 60_000;
const stallTimeoutMs = 90_000;

/** Passes the parts of a file to Proxmox, and repeats all checks before it lets Proxmox store the file. */
export class UploadSession implements PendingWrite {
  readonly id = randomUUID();
  readonly plan: UploadPlan;
  readonly clusterKey: string;
  readonly ownerId: string;
  readonly #options: UploadSessionOptions;
  readonly #checksum: FileChecksum;
  readonly #lease: string;
  readonly #status: Upload;
  #transfer: PveUpload | null = null;
  #lastPart: Promise<unknown> = Promise.resolve();
  #progressAtMs = 0;
  #timer: Disposable | null = null;
  #lastCheck: Promise<void> | null = null;
  #ending: Promise<void> | null = null;

  constructor(options: UploadSessionOptions) {
    const { plan, cluster } = options;
    this.#options = options;
    this.plan = plan;
    this.clusterKey = cluster.key;
    this.ownerId = options.actor.keyId;
    this.#checksum = new FileChecksum(options.checksum);
    this.#lease = `upload:${cluster.key}/${plan.storageKey}/${plan.filename.toLowerCase()}`;
    this.#status = {
      upload_id: this.id,
      state: 'receiving',
      node: plan.node,
      volume: plan.volume,
      received_bytes: 0,
      sha256: null,
      upid: null,
      reason: null,
      message: null,
    };
  }

  get isActive(): boolean {
    return this.#ending === null;
  }

  get unsentBytes(): number {
    return this.plan.sizeBytes - this.#status.received_bytes;
  }

  /** Returns the current state. A result is returned only after the name has been released. */
  async status(): Promise<Upload> {
    await this.#ending;
    return { ...this.#status };
  }

  /** Claims the file's name and writes the journal entry. If it rejects, the session must not be used. */
  async begin(): Promise<void> {
    const { journal, actor, checksum, clock } = this.#options;
    const { volume, node, sizeBytes } = this.plan;
    await this.#claimName();
    try {
      await journal.begin({
        entryId: this.id,
        actor: actor.actor,
        keyId: actor.keyId,
        action: 'upload',
        cluster: this.clusterKey,
        target: `node/${node}`,
        details: { volume, node, size_bytes: sizeBytes, checksum, lease: this.#lease },
      });
    } catch (error) {
      await this.#releaseName();
      throw error;
    }
    this.#progressAtMs = clock.monotonicMs();
    this.#scheduleCheck();
  }

  /** Forwards a part, and resolves when Proxmox can take the next one. Rejects only if the part does not fit. */
  receive(offset: number, bytes: Uint8Array): Promise<void> {
    const part = this.#lastPart.then(async () => {
      if (!this.isActive) return;
      const received = this.#status.received_bytes;
      const size = this.plan.sizeBytes;
      if (bytes.length === 0 || offset > received || offset + bytes.length > size)
        throw new ChangeRejectedError(409, 'invalid_part', messages.invalidPart({ received, size }));
      const newBytes = bytes.subarray(received - offset);
      if (newBytes.length > 0) await this.#forward(newBytes).catch((error: unknown) => this.#fail(error));
    });
    this.#lastPart = part.catch(() => undefined);
    return part;
  }

  /** Does nothing once the node is copying the file. */
  cancel(): void {
    if (this.#status.state === 'receiving')
      this.#end({ state: 'cancelled', reason: null, message: messages.canceled() });
  }

  /** Ends the upload because the aggregator is stopping. */
  async interrupt(): Promise<void> {
    this.#fail(new ChangeRejectedError(503, 'interrupted', messages.aggregatorStopped()));
    await this.#ending;
  }

  async #forward(bytes: Uint8Array): Promise<void> {
    this.#transfer ??= await this.plan.endpoint.openUpload(this.plan);
    if (!this.isActive) return this.#transfer.dispose();
    this.#checksum.update(bytes);
    await this.#transfer.write(bytes);
    this.#status.received_bytes += bytes.length;
    this.#progressAtMs = this.#options.clock.monotonicMs();
    if (this.unsentBytes === 0) this.#store(this.#transfer).catch((error: unknown) => this.#fail(error));
  }

  async #store(transfer: PveUpload): Promise<void> {
    const { taskRunner, cluster, checksum, plan } = this.#options;
    const sha256 = this.#checksum.verify();
    this.#status.sha256 = sha256;
    const file = { volume: plan.volume, node: plan.node };
    const message = checksum === undefined ? messages.uploaded({ ...file, sha256 }) : messages.verified(file);
    await requireSpace(cluster.api, plan, [this]);
    const result = await taskRunner.run(copyJob(cluster.api, plan, message), () => transfer.commit(), {
      cluster,
      isStopped: () => !this.isActive,
      onSending: async () => {
        await this.#check();
        await requireWritableTarget(cluster.api, plan);
        transfer.requireOpen();
        if (!this.isActive) throw new Error('the upload has ended');
        this.#status.state = 'copying';
      },
      onTask: async (upid) => {
        this.#status.upid = upid;
      },
    });
    this.#end(result);
  }

  /** Renews the lease, and rejects if the upload is no longer permitted. */
  #check(): Promise<void> {
    const { actor, permission, settings, cluster } = this.#options;
    if (!this.isActive) return Promise.resolve();
    this.#lastCheck = this.#claimName().then(async () => {
      const current = await actor.refresh();
      if (current === null) throw new ChangeRejectedError(403, 'key_revoked', messages.accessEnded());
      requirePermission(current, permission);
      requireWrites(await settings(), cluster);
    });
    return this.#lastCheck;
  }

  #scheduleCheck(): void {
    const { clock } = this.#options;
    // A failure of the store is left to the last check, so that a short outage does not end a long transfer.
    const stopFor = (error: unknown): void => {
      if (error instanceof ChangeRejectedError && this.#status.state === 'receiving') this.#fail(error);
    };
    if (!this.isActive) return;
    this.#timer = clock.setTimeout(() => {
      if (clock.monotonicMs() - this.#progressAtMs >= stallTimeoutMs)
        stopFor(
          new ChangeRejectedError(
            504,
            'stalled',
            messages.stalled({ duration: formatDuration(stallTimeoutMs) }),
          ),
        );
      this.#check().catch(stopFor);
      this.#scheduleCheck();
    }, checkIntervalMs);
  }

  async #claimName(): Promise<void> {
    if (!(await this.#options.leases.claim(this.#lease, this.id, leaseMs)))
      throw new ChangeRejectedError(
        409,
        'upload_in_progress',
        messages.inProgress({ volume: this.plan.volume }),
      );
  }

  /** If this fails, the lease expires. */
  async #releaseName(): Promise<void> {
    await this.#lastCheck?.catch(() => undefined);
    await this.#options.leases.release(this.#lease, this.id).catch(() => undefined);
  }

  #fail(error: unknown): void {
    if (!this.isActive) return;
    const rejection = toRejection(error);
    if (rejection === null) this.#options.logger.error('an upload failed', { error });
    const { reason = 'internal_error', detail: message = messages.internalError() } = rejection ?? {};
    this.#end(
      this.#status.state === 'copying' ? unconfirmedResult(this.plan) : { state: 'failed', reason, message },
    );
  }

  #end(result: UploadResult): void {
    this.#ending ??= this.#close({ ...result, message: redactText(result.message) });
  }

  async #close(result: UploadResult): Promise<void> {
    const { journal, logger, onEnd } = this.#options;
    const { state, message, upid, sha256 } = Object.assign(this.#status, result);
    this.#timer?.dispose();
    this.#transfer?.dispose();
    await journal
      .complete(this.id, {
        result: state === 'cancelled' ? 'skipped' : state,
        message,
        outcome: { upid, sha256, message },
      })
      .catch((error: unknown) => logger.error('could not record the result of an upload', { error }));
    // The node may still be about to copy the file.
    if (state !== 'outcome_unknown') await this.#releaseName();
    onEnd();
  }
}

/** Converts a failed check or Proxmox call to a rejection. Returns `null` for any other error. */
export function toRejection(error: unknown): ChangeRejectedError | null {
  if (error instanceof HttpFailure)
    return new ChangeRejectedError(502, 'proxmox_error', messages.proxmoxFailed({ reason: error.message }));
  return error instanceof ChangeRejectedError ? error : null;
}
