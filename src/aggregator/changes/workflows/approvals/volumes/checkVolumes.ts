import { joinSentences } from '../../../../../base/text.ts';
import {
  type RequestComparison,
  requestComparisonSchema,
} from '../../../../../contract/intent/approvalRequest.ts';
import type { RequestVolume } from '../../../../../contract/intent/reclaimableSpace.ts';
import type { ExplainedFinding } from '../../../../../contract/operate/findingCatalog.ts';
import { orNull } from '../../../../../http/orNull.ts';
import type { GuestAddress } from '../../../../../pve/api/paths.ts';
import type { VolumeRequestRecord } from '../../../../store/repositories/approvalRequestRepository.ts';
import { type StorageScan, scanStorage } from '../../../checks/guards/volumes/storageScan.ts';
import { findMissingPrivilege, judgeVolume, type Offer } from '../../../checks/space/judgeVolume.ts';
import { ChangeRejectedError } from '../../../facts/changeRejectedError.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import type { IntentCluster } from '../../../facts/clusterAccess.ts';
import { subjectDeclarations } from '../subjectDeclarations.ts';
import { checkCopy } from './drillCopies.ts';
import { type OwnedVolume, readBackupOwner, volumeLosses } from './volumeLosses.ts';
import { volumeRequestMessages as messages } from './volumeRequestMessages.ts';

/** Checks the volumes of a request against the live cluster. */

const files: readonly RequestVolume['category'][] = [
  'backup',
  'old_backup',
  'unknown_backup',
  'image',
  'template',
];

/** Returns how to delete a volume, or the sentences that say why it must be kept. Rejects with `HttpFailure`. */
export async function checkVolume(
  scan: StorageScan,
  { volume, fingerprint }: { readonly volume: string; readonly fingerprint?: string },
  includesOldBackups: boolean,
  acceptsDoubt: boolean,
): Promise<Offer | string> {
  const row = scan.volumes.find(({ volid }) => volid === volume);
  if (row === undefined) return messages.notListed();
  const verdict = await judgeVolume(scan, row, includesOldBackups, acceptsDoubt);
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

/** The result for a requested file that something else has removed, such as the retention of a job. */
export const alreadyGone = Symbol('already gone');

async function checkRow(scan: StorageScan, row: RequestVolume) {
  return (await isGone(scan, row))
    ? alreadyGone
    : checkVolume(scan, row, row.category === 'old_backup', row.category === 'unknown_backup');
}

/** A disk that is not listed may have been moved or reassigned, and a backup may be hidden from the token. */
async function isGone(scan: StorageScan, row: RequestVolume): Promise<boolean> {
  const { volume, category } = row;
  if (!files.includes(category) || scan.volumes.some(({ volid }) => volid === volume)) return false;
  return (await findMissingPrivilege(scan, row, category)) === null;
}

/** Runs `work` with the check for the rows of a request. All of its calls share one scan of the storage. */
export function withRowCheck<Result>(
  record: VolumeRequestRecord,
  cluster: IntentCluster,
  nowMs: number,
  work: (
    check: (row: RequestVolume) => Promise<Offer | GuestAddress | string | typeof alreadyGone>,
    scan: StorageScan | null,
  ) => Promise<Result>,
): Promise<Result> {
  const { name: storage, node } = record;
  return record.kind === 'drill'
    ? work((row) => checkCopy(cluster, row, nowMs), null)
    : scanStorage(cluster, { storage, node }, nowMs, (scan) =>
        work((row) => checkRow({ ...scan, requested: record.volumes }, row), scan),
      );
}

function listObstacles(record: VolumeRequestRecord, cluster: IntentCluster, nowMs: number) {
  return withRowCheck(record, cluster, nowMs, async (check, scan) => {
    const obstacles: { readonly id: string; readonly finding: ExplainedFinding }[] = [];
    const deletable: OwnedVolume[] = [];
    let goneCount = 0;
    for (const row of record.volumes) {
      const { volume } = row;
      const reason = await check(row);
      if (reason === alreadyGone) goneCount += 1;
      else if (typeof reason === 'string')
        obstacles.push({ id: volume, finding: messages.cannotDelete.finding({ volume, reason }) });
      else deletable.push({ ...row, owner: scan && (await readBackupOwner(scan, volume)) });
    }
    const isBlocked =
      obstacles.length + goneCount === record.volumes.length && (obstacles.length > 0 || goneCount === 0);
    return { obstacles, deletable, goneCount, isBlocked };
  });
}

/** Throws a `ChangeRejectedError` unless at least one volume of a request can be deleted now, or all are gone. */
export async function requireDeletableVolume(
  record: VolumeRequestRecord,
  cluster: IntentCluster,
  nowMs: number,
): Promise<void> {
  const { obstacles, isBlocked } = await listObstacles(record, cluster, nowMs);
  if (!isBlocked) return;
  throw new ChangeRejectedError(
    409,
    'volume_not_deletable',
    joinSentences(
      subjectDeclarations[record.kind].messages.noneLeft(),
      ...obstacles.slice(0, 3).map(({ finding }) => finding.explanation),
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
    const {
      obstacles,
      deletable,
      goneCount,
      isBlocked: isSignificant,
    } = await listObstacles(record, cluster, nowMs);
    const guests = (await orNull(new ClusterProbe(cluster.api).facts()))?.guests ?? new Map();
    const count = obstacles.length;
    const texts = subjectDeclarations[record.kind].messages;
    const change = isSignificant ? texts.noneLeft() : texts.someBlocked({ count });
    // A client from before these backups existed shows this message, but not their `doubt`.
    const hasDoubt = record.volumes.some(({ doubt }) => doubt !== undefined);
    const unchanged = hasDoubt ? messages.unchangedWithDoubt() : texts.unchanged();
    return {
      ...unknown,
      liveState: count + goneCount === 0 ? 'same' : 'changed',
      message:
        count + goneCount === 0
          ? unchanged
          : joinSentences(
              goneCount === 0 ? null : messages.someGone({ count: goneCount }),
              count === 0 ? null : change,
            ),
      isSignificant,
      sideEffects: obstacles.map(({ id, finding }) => ({
        subject: 'state',
        id,
        message: finding.explanation,
      })),
      ranked_findings: [...volumeLosses(deletable, guests), ...obstacles.map(({ finding }) => finding)],
    };
  } catch (error) {
    if (!(error instanceof ChangeRejectedError)) throw error;
    return { ...unknown, message: error.detail };
  }
}
