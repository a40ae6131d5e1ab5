import { joinSentences } from '../../../base/text.ts';
import type { VolumeRequestInput } from '../../../contract/intent/approvalRequest.ts';
import { type RequestVolume, requestVolumeSchema } from '../../../contract/intent/reclaimableSpace.ts';
import {
  journalTarget,
  type VolumeRequestRecord,
} from '../../store/repositories/approvalRequestRepository.ts';
import { ChangeRejectedError } from '../changeRejectedError.ts';
import type { IntentCluster } from '../clusterAccess.ts';
import type { IntentActor } from '../intentActor.ts';
import { scanStorage } from '../space/storageScan.ts';
import { approvalRequestMessages } from './approvalRequestMessages.ts';
import { actorEntry } from './historyEntries.ts';
import {
  beginAuditEntry,
  completeAuditEntry,
  type NewRequestOptions,
  pendingFields,
  requireRequester,
} from './newRequest.ts';
import { checkVolume } from './volumes/checkVolumes.ts';
import { volumeRequestMessages as messages } from './volumes/volumeRequestMessages.ts';

/** Creates a request that records the volumes as they are. Throws a `ChangeRejectedError` if any must be kept. */
export async function createVolumeRequest(
  options: NewRequestOptions,
  cluster: IntentCluster,
  actor: IntentActor,
  input: VolumeRequestInput,
): Promise<VolumeRequestRecord> {
  const { store, journal, clock } = options;
  const settings = await requireRequester(options, cluster, actor, 'delete_volumes');
  const { storage, reason = null } = input;
  const ids = [...new Set(input.volumes)];
  const subject = await scanStorage(cluster, input, clock.now(), async (scan) => {
    const volumes: RequestVolume[] = [];
    for (const volume of ids) {
      const offer = await checkVolume(scan, { volume });
      if (typeof offer === 'string')
        throw refusal('volume_not_deletable', messages.cannotDelete({ volume, reason: offer }));
      volumes.push(requestVolumeSchema.parse({ ...offer, state: 'requested' }));
    }
    return {
      action: 'delete_volumes',
      kind: 'storage',
      vmid: 0,
      name: storage,
      node: scan.node,
      volumes,
    } as const;
  });
  const entry = await beginAuditEntry(options, {
    actor: actor.actor,
    keyId: actor.keyId,
    action: 'deletion_request_create',
    cluster: cluster.key,
    target: journalTarget(subject),
    details: { action: subject.action, volumes: ids, node: subject.node, reason },
  });
  const created = await store.create(
    {
      ...subject,
      ...pendingFields(cluster, actor, settings, clock.now()),
      reason,
      snapshot: null,
      target: null,
    },
    actorEntry(actor, entry, reason),
  );
  if (created === null) {
    await journal.complete(entry, { result: 'blocked', outcome: { reason: 'already_requested' } });
    throw refusal('already_requested', messages.alreadyRequested({ storage }));
  }
  await completeAuditEntry(options, entry, created.id);
  return created;
}

function refusal(code: string, message: string): ChangeRejectedError {
  return new ChangeRejectedError(409, code, joinSentences(message, approvalRequestMessages.notCreated()));
}
