import { joinSentences } from '../../../../base/text.ts';
import {
  type RequestComparison,
  requestComparisonSchema,
} from '../../../../contract/intent/approvalRequest.ts';
import type { RequestVolume } from '../../../../contract/intent/reclaimableSpace.ts';
import type { GuestAddress } from '../../../../pve/api/paths.ts';
import type { VolumeRequestRecord } from '../../../store/repositories/approvalRequestRepository.ts';
import { ChangeRejectedError } from '../../changeRejectedError.ts';
import type { IntentCluster } from '../../clusterAccess.ts';
import { type StorageScan, scanStorage } from '../../guards/volumes/storageScan.ts';
import { judgeVolume, type Offer } from '../../space/judgeVolume.ts';
import { subjectDeclarations } from '../subjectDeclarations.ts';
import { checkCopy } from './drillCopies.ts';
import { volumeRequestMessages as messages } from './volumeRequestMessages.ts';

/** Checks the volumes of a request against the live cluster. */

/** Returns how to delete a volume, or the sentences that say why it must be kept. Rejects with `HttpFailure`. */
export async function checkVolume(
  scan: StorageScan,
  { volume, fingerprint }: { readonly volume: string; readonly fingerprint?: string },
  includesOldBackups: boolean,
): Promise<Offer | string> {
  const row = scan.volumes.find(({ volid }) => volid === volume);
  if (row === undefined) return messages.notListed();
  const verdict = await judgeVolume(scan, row, includesOldBackups);
  if (verdict === null) return messages.inUse();
  if ('code' in verdict) return verdict.message;
  if (fingerprint !== undefined && fingerprint !== verdict.fingerprint) return messages.replaced();
  const { missing_privilege: privilege, command, node } = verdict;
  return privilege === null
    ? verdict
    : joinSentences(
        messages.privilegeMissing({ privilege }),
        command && messages.runAsRoot({ command, node }),
      );
}

/** Runs `work` with the check for the rows of a request. All of its calls share one scan of the storage. */
export function withRowCheck<Result>(
  record: VolumeRequestRecord,
  cluster: IntentCluster,
  nowMs: number,
  work: (check: (row: RequestVolume) => Promise<Offer | GuestAddress | string>) => Promise<Result>,
): Promise<Result> {
  const { name: storage, node } = record;
  return record.kind === 'drill'
    ? work((row) => checkCopy(cluster, row, nowMs))
    : scanStorage(cluster, { storage, node }, nowMs, (scan) =>
        work((row) =>
          checkVolume({ ...scan, requested: record.volumes }, row, row.category === 'old_backup'),
        ),
      );
}

function listObstacles(record: VolumeRequestRecord, cluster: IntentCluster, nowMs: number) {
  return withRowCheck(record, cluster, nowMs, async (check) => {
    const obstacles: { readonly id: string; readonly message: string }[] = [];
    for (const row of record.volumes) {
      const { volume } = row;
      const reason = await check(row);
      if (typeof reason === 'string')
        obstacles.push({ id: volume, message: messages.cannotDelete({ volume, reason }) });
    }
    return obstacles;
  });
}

/** Throws a `ChangeRejectedError` unless at least one volume of a request can be deleted now. */
export async function requireDeletableVolume(
  record: VolumeRequestRecord,
  cluster: IntentCluster,
  nowMs: number,
): Promise<void> {
  const obstacles = await listObstacles(record, cluster, nowMs);
  if (obstacles.length < record.volumes.length) return;
  throw new ChangeRejectedError(
    409,
    'volume_not_deletable',
    joinSentences(
      subjectDeclarations[record.kind].messages.noneLeft(),
      ...obstacles.slice(0, 3).map(({ message }) => message),
    ),
  );
}

/** Compares the volumes of an open request with the storage. Each one that would be kept is a side effect. */
export async function compareVolumes(
  record: VolumeRequestRecord,
  cluster: IntentCluster,
  nowMs: number,
): Promise<RequestComparison> {
  const unknown = requestComparisonSchema.parse({ liveState: 'unknown', node: record.node });
  if (record.state !== 'pending' && record.state !== 'approved') return unknown;
  try {
    const obstacles = await listObstacles(record, cluster, nowMs);
    const count = obstacles.length;
    const isSignificant = count === record.volumes.length;
    const texts = subjectDeclarations[record.kind].messages;
    const change = isSignificant ? texts.noneLeft() : texts.someBlocked({ count });
    return {
      ...unknown,
      liveState: count === 0 ? 'same' : 'changed',
      message: count === 0 ? texts.unchanged() : change,
      isSignificant,
      sideEffects: obstacles.map((obstacle) => ({ subject: 'state', ...obstacle })),
    };
  } catch (error) {
    if (!(error instanceof ChangeRejectedError)) throw error;
    return { ...unknown, message: error.detail };
  }
}
