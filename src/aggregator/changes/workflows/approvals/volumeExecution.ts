import { formatBytes } from '../../../../base/format.ts';
import { redactText } from '../../../../base/redact.ts';
import { joinSentences } from '../../../../base/text.ts';
import type { RequestVolume } from '../../../../contract/intent/reclaimableSpace.ts';
import { isOnBackupServer } from '../../../../contract/intent/reclaimableSpace.ts';
import { orNull } from '../../../../http/orNull.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type {
  ApprovalRequestPatch,
  VolumeRequestRecord,
} from '../../../store/repositories/approvalRequestRepository.ts';
import { deriveOutcome } from '../../execution/changeResult.ts';
import { deleteDetachedDisk, deleteVolume } from '../../execution/irreversible/deleteVolume.ts';
import { destroyLxc } from '../../execution/irreversible/destroyLxc.ts';
import { destroyQemu } from '../../execution/irreversible/destroyQemu.ts';
import type { Dispatch } from '../../execution/tasks/taskJob.ts';
import { taskRunnerMessages } from '../../execution/tasks/taskRunnerMessages.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import type { ActionResult } from './actions/guardedAction.ts';
import { approvalRequestMessages } from './approvalRequestMessages.ts';
import { ClaimedRequest, type RequestTaskOptions, sendLeaseMs } from './claimedRequest.ts';
import { subjectDeclarations } from './subjectDeclarations.ts';
import type { SubjectExecution } from './subjectExecution.ts';
import { alreadyGone, requireDeletableVolume, withRowCheck } from './volumes/checkVolumes.ts';
import { deletionJob, type VolumeResult } from './volumes/deletionJob.ts';
import { volumeRequestMessages as messages } from './volumes/volumeRequestMessages.ts';

/** Returns the execution of a request to delete volumes or copies, which is one check and one call for each. */
export function volumeExecution(
  record: VolumeRequestRecord,
  cluster: IntentCluster,
  options: RequestTaskOptions,
): SubjectExecution {
  return {
    async check() {
      // Restoring the store from a backup removes the approved state.
      if (record.approved_material === null)
        throw new ChangeRejectedError(409, 'not_authorized', approvalRequestMessages.notApproved());
      await requireDeletableVolume(record, cluster, options.clock.now());
    },
    async prepare(markSent) {
      const volumes = record.volumes.map((volume) => ({ ...volume, state: 'requested', message: null }));
      const sent = await markSent(record, { volumes_json: JSON.stringify(volumes) });
      return async () => ({ record: sent, finished: new VolumeDeletion(sent, cluster, options).run() });
    },
    recover: () => new VolumeDeletion(record, cluster, options).recover(),
  };
}

class VolumeDeletion extends ClaimedRequest<VolumeRequestRecord> {
  readonly #options: RequestTaskOptions;

  constructor(record: VolumeRequestRecord, cluster: IntentCluster, options: RequestTaskOptions) {
    super(record, cluster, options);
    this.#options = options;
  }

  /** Deletes the volumes in order. One that must be kept does not stop the others. */
  run(): Promise<void> {
    return this.conclude(async () => {
      const before = await this.#readUsedBytes();
      await this.#keepRemaining(await this.#deleteAll());
      const after = await this.#readUsedBytes();
      return summarize(this.record, before === null || after === null ? null : before - after);
    });
  }

  /** Follows the call that may have been sent, and keeps the volumes after it. */
  recover(): Promise<void> {
    return this.conclude(async () => {
      const { volumes, upid, destroy_sent_at_ms: sentMs } = this.record;
      const volume = volumes.find(({ state }) => state === 'deleting');
      if (volume !== undefined) {
        const dispatch: Dispatch =
          upid === null
            ? {
                state: 'lost',
                reason: taskRunnerMessages.aggregatorStopped(),
                sent: { sentMs: sentMs ?? 0, earlierTasks: null },
              }
            : { state: 'accepted', upid, isAdopted: false };
        const job = deletionJob(this.context.cluster.api, this.record, volume);
        await this.#save([volume], await this.#options.taskRunner.finish(job, dispatch, this.context));
      }
      await this.#keepRemaining(messages.interrupted());
      return summarize(this.record, null);
    });
  }

  /** Returns why it stopped early, or `null`. */
  async #deleteAll(): Promise<string | null> {
    try {
      for (const volume of this.record.volumes) {
        if (this.#options.isStopped()) return messages.interrupted();
        const result = await this.#delete(volume);
        await this.#save([volume], result);
        if (result.state === 'unknown') return messages.earlierUnknown();
      }
      return null;
    } catch (error) {
      if (error instanceof ChangeRejectedError) return error.detail;
      throw error;
    }
  }

  async #delete(volume: RequestVolume): Promise<VolumeResult> {
    const { clock, taskRunner, requireAuthority } = this.#options;
    const { cluster } = this.context;
    const { node, name: storage } = this.record;
    const offer = await withRowCheck(this.record, cluster, clock.now(), (check) => check(volume));
    if (offer === alreadyGone) return { state: 'deleted', was_gone: true, message: messages.wasGone() };
    if (typeof offer === 'string') return { state: 'kept', message: offer };
    await requireAuthority();
    return taskRunner.run(
      deletionJob(cluster.api, { node: offer.node, name: storage }, volume),
      () => {
        if (!('volume' in offer))
          return (offer.kind === 'lxc' ? destroyLxc : destroyQemu)(
            cluster.deleteClient,
            offer.node,
            offer.vmid,
          );
        return offer.entry === undefined
          ? deleteVolume(cluster, offer.node, offer.volume)
          : deleteDetachedDisk(cluster, offer.entry);
      },
      {
        ...this.context,
        onSending: ({ sentMs }) =>
          this.#save(
            [volume],
            { state: 'deleting', message: null },
            // After a restart, the task of a copy must be searched on its own node.
            { upid: null, destroy_sent_at_ms: sentMs, node: 'volume' in offer ? node : offer.node },
          ),
      },
    );
  }

  #keepRemaining(message: string | null): Promise<void> {
    return this.#save(
      this.record.volumes.filter(({ state }) => state === 'requested'),
      { state: 'kept', message },
    );
  }

  #save(
    changed: readonly RequestVolume[],
    { message, ...result }: VolumeResult,
    patch: ApprovalRequestPatch = {},
  ): Promise<void> {
    const volumes = this.record.volumes.map((stored) =>
      changed.some(({ volume }) => volume === stored.volume)
        ? { ...stored, ...result, message: message && redactText(message) }
        : stored,
    );
    return this.change({
      ...patch,
      volumes_json: JSON.stringify(volumes),
      lease_expires_at_ms: this.#options.clock.now() + sendLeaseMs,
    });
  }

  async #readUsedBytes(): Promise<number | null> {
    const { node, name: storage } = this.record;
    if (this.record.kind !== 'storage') return null;
    return (
      (await orNull(pveApi.storageStatus.read(this.context.cluster.api, { node, storage })))?.used ?? null
    );
  }
}

function summarize(record: VolumeRequestRecord, freedBytes: number | null): ActionResult {
  const { volumes } = record;
  const unknown = volumes.filter(({ state }) => state === 'unknown');
  const kept = volumes.filter(({ state }) => state === 'kept');
  const gone = volumes.filter(({ was_gone: wasGone }) => wasGone).length;
  const deleted = volumes.filter(({ state }) => state === 'deleted').length - gone;
  const observed = deleted + gone === 0 ? 'none' : kept.length === 0 ? 'all' : 'partial';
  return {
    outcome: deriveOutcome(
      unknown.length > 0 ? 'unknown' : observed,
      observed === 'all' ? 'success' : 'error',
    ),
    message: joinSentences(
      subjectDeclarations[record.kind].messages.deleted({ deleted, count: volumes.length }),
      gone === 0 ? null : messages.wereGone({ count: gone }),
      deleted === 0 ? null : describeFreed(record, freedBytes),
      ...[...unknown, ...kept]
        .slice(0, 3)
        .map(({ volume, state, message }) =>
          (state === 'kept' ? messages.kept : messages.unknown)({ volume, reason: message ?? '' }),
        ),
    ),
  };
}

/** A change in the usage of a backup server has another cause than the deletion. */
function describeFreed({ volumes }: VolumeRequestRecord, bytes: number | null): string | null {
  if (volumes.some(isOnBackupServer)) return messages.freedLater();
  if (bytes === null) return null;
  return bytes > 0 ? messages.freed({ size: formatBytes(bytes) }) : messages.notFreed();
}
