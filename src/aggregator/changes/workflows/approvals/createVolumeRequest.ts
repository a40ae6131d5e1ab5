import type { VolumeRequestInput } from '../../../../contract/intent/approvalRequest.ts';
import { type RequestVolume, requestVolumeSchema } from '../../../../contract/intent/reclaimableSpace.ts';
import { namedSubjects } from '../../../../contract/intent/requestSubjects.ts';
import { orNull } from '../../../../http/orNull.ts';
import type {
  AnyRequestRecord,
  VolumeRequestRecord,
} from '../../../store/repositories/approvalRequestRepository.ts';
import { scanStorage } from '../../checks/guards/volumes/storageScan.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import { type IntentActor, permissionFor } from '../../facts/intentActor.ts';
import type { IntentSettings } from '../../facts/intentSettings.ts';
import {
  type NewRequestOptions,
  notCreated,
  pendingFields,
  requireRequester,
  storeNamedRequest,
} from './newRequest.ts';
import { checkVolume } from './volumes/checkVolumes.ts';
import { contentsOf, readCopy } from './volumes/drillCopies.ts';
import { copyRequestMessages, volumeRequestMessages as messages } from './volumes/volumeRequestMessages.ts';

/** Creates a request that records the volumes as they are. Throws a `ChangeRejectedError` if any must be kept. */
export async function createVolumeRequest(
  options: NewRequestOptions,
  cluster: IntentCluster,
  actor: IntentActor,
  input: VolumeRequestInput,
): Promise<AnyRequestRecord> {
  const settings = await requireRequester(options, cluster, actor, 'delete_volumes');
  const { storage, reason = null } = input;
  const ids = [...new Set(input.volumes)];
  const subject = await scanStorage(cluster, input, options.clock.now(), async (scan) => {
    const volumes: RequestVolume[] = [];
    const requested = ids.map((volume) => ({ volume }));
    for (const volume of ids) {
      const offer = await checkVolume(
        { ...scan, requested },
        { volume },
        input.old_backups === true,
        input.unknown_owner === true,
      );
      if (typeof offer === 'string')
        throw notCreated('volume_not_deletable', messages.cannotDelete({ volume, reason: offer }));
      volumes.push(requestVolumeSchema.parse({ ...offer, state: 'requested' }));
    }
    return {
      action: 'delete_volumes',
      name: storage,
      node: scan.node,
      volumes,
    } as const;
  });
  return storeRequest(options, cluster, actor, settings, { ...subject, reason, run_uuid: null });
}

/** The guests that the steps of a drill may have created. */
export interface DrillCopies {
  readonly runUuid: string;
  readonly copies: readonly {
    readonly vmid: number;
    readonly stepId: string;
    /** The state in which its step left it; `null` if that was not recorded. */
    readonly fingerprint: string | null;
    /** Its contents right after the restore; `null` if they were not recorded. */
    readonly contents: string | null;
  }[];
}

/** Creates one request for the readable, unchanged copies of a drill, if it has any. Throws a `ChangeRejectedError`. */
export async function createCopiesRequest(
  options: NewRequestOptions,
  cluster: IntentCluster,
  actor: IntentActor,
  { runUuid, copies }: DrillCopies,
): Promise<void> {
  const found = [];
  for (const { vmid, stepId, fingerprint, contents } of copies) {
    const copy = await orNull(readCopy(cluster, vmid, options.clock.now()));
    if (!copy?.isCopy || (contents !== null && contentsOf(copy.values) !== contents)) continue;
    if (fingerprint !== null && copy.row.fingerprint !== fingerprint) continue;
    if (copy.values.description?.includes(stepId) && actor.has(permissionFor('delete', copy.kind)))
      found.push(copy);
  }
  const [first] = found;
  if (first === undefined) return;
  const settings = await requireRequester(options, cluster, actor, permissionFor('delete', first.kind));
  await storeRequest(options, cluster, actor, settings, {
    action: 'delete_copies',
    name: `drill-${copies[0]?.stepId.slice(0, 6)}`,
    node: first.node,
    volumes: found.map(({ row }) => row),
    reason: copyRequestMessages.reason(),
    run_uuid: runUuid,
  });
}

function storeRequest(
  options: NewRequestOptions,
  cluster: IntentCluster,
  actor: IntentActor,
  settings: IntentSettings,
  fields: Pick<VolumeRequestRecord, 'action' | 'name' | 'node' | 'volumes' | 'reason' | 'run_uuid'>,
): Promise<AnyRequestRecord> {
  const pending = pendingFields(cluster, actor, settings, options.clock.now());
  const request = {
    ...fields,
    ...pending,
    kind: namedSubjects[fields.action],
    vmid: 0,
    snapshot: null,
    target: null,
  };
  const details = { volumes: fields.volumes.map(({ volume }) => volume), node: fields.node };
  return storeNamedRequest(
    options,
    actor,
    request,
    details,
    messages.alreadyRequested({ storage: fields.name }),
  );
}
