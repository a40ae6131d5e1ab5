import { formatBytes } from '../../../../base/format.ts';
import { volumesOf } from '../../../../base/guestDisk.ts';
import { joinSentences } from '../../../../base/text.ts';
import { storageOfVolume } from '../../../../base/volumeId.ts';
import { explain } from '../../../../contract/operate/findingCatalog.ts';
import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import { verificationTimeOf } from '../../../collect/backups/judgeBackups.ts';
import { backupNameOf, checksOf, lastCheckOf } from '../../../collect/backups/testedBackups.ts';
import type { RunStore } from '../../../store/repositories/runRepository.ts';
import { inspectBackup } from '../../checks/restore/inspectBackup.ts';
import { suggestStorage } from '../../checks/restore/previewRestore.ts';
import { readRestoreFacts } from '../../checks/restore/restoreFindings.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import { acceptsNewVolumes } from '../../facts/cluster/clusterFacts.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { InspectedBackup } from '../../facts/cluster/inspectedBackup.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import { automaticActorName, internalActor } from '../../facts/intentActor.ts';
import type { ActionSubject } from '../approvals/actions/guardedAction.ts';
import { overwriteMessages as messages } from '../approvals/actions/overwriteMessages.ts';
import type { LiveGuest } from '../approvals/guestSnapshot.ts';
import type { Precaution, PrecautionStep, Precautions } from '../approvals/precaution.ts';
import { mapReadErrors, type OperationService } from './operationService.ts';

/** Chooses between a test restore and a backup of the guest, before an overwrite with an unverified backup. */

/** How long a verification or a test is taken as evidence that a backup can be read. */
const proofLifetimeSeconds = 7 * 24 * 3_600;

/** How much larger than the requested backup a new one is assumed to be at most. */
const growthFactor = 2;

/** What the backup must leave free on a node's system disk. */
const systemDiskReserveBytes = 4 * 1024 ** 3;

interface PlanContext {
  readonly operate: OperationService;
  readonly cluster: IntentCluster;
  readonly probe: ClusterProbe;
  readonly subject: ActionSubject;
  readonly live: LiveGuest;
  readonly backup: InspectedBackup;
}

/** Returns the precautions of overwrites. `operations` is a function, because that service needs the approvals too. */
export function overwritePrecautions(
  operations: () => OperationService,
  runs: Pick<RunStore, 'find'>,
): Precautions {
  return {
    plan: (subject, live, cluster) => mapReadErrors(cluster, plan(operations(), subject, live, cluster)),
    async start(step, cluster, actor, runUuid) {
      if ((await runs.find(runUuid)) !== null) return;
      const isTest = step.operation === 'test_restore';
      const copy = isTest && { vmid: await operations().reserveCopyVmid(cluster, step.node ?? '') };
      await operations().start(cluster, actor, { runUuid, steps: [{ ...step, ...copy }], concurrency: 1 });
    },
    findResult: async (runUuid) =>
      (await runs.find(runUuid))?.items.find((item) => item.ended_at_ms !== null),
  };
}

async function plan(
  operate: OperationService,
  subject: ActionSubject,
  live: LiveGuest,
  cluster: IntentCluster,
): Promise<Precaution | null> {
  const requested = subject.target?.backup;
  if (requested === undefined) return null;
  const probe = new ClusterProbe(cluster.api);
  const backup = await inspectBackup(cluster.api, probe, live.node, requested.volume);
  // The overwrite's own check refuses a backup that cannot be inspected.
  if ('code' in backup) return null;
  const context = { operate, cluster, probe, subject, live, backup };
  if (await isProven(context)) return null;
  const test = await planTest(context);
  if (typeof test !== 'string') return test;
  const saving = await planBackup(context);
  if (typeof saving !== 'string') return saving;
  const explanation = joinSentences(
    messages.unproven(),
    messages.cannotTest({ reason: test }),
    messages.cannotBackUp({ reason: saving }),
  );
  return { step: null, finding: explain(messages.unproven.finding(), explanation) };
}

async function isProven({ cluster, live, backup: { listEntry, listing } }: PlanContext): Promise<boolean> {
  const tests = (await cluster.api.storedEvidence?.testedBackups(listEntry.vmid ?? undefined)) ?? [];
  const test = lastCheckOf(backupNameOf(listEntry.volume), checksOf(listing, tests));
  const listed = listing.volumes.find(({ volid }) => volid === listEntry.volume);
  const verifiedAt = (listed && verificationTimeOf(listed)) ?? listEntry.taken_at ?? 0;
  const provenAt = Math.max(
    test?.result === 'intact' ? test.atMs / 1000 : 0,
    listEntry.verification === 'ok' ? verifiedAt : 0,
  );
  return (live.snapshot.taken_at ?? Number.POSITIVE_INFINITY) - provenAt <= proofLifetimeSeconds;
}

/** Returns the test, or why it is not possible. */
async function planTest(context: PlanContext): Promise<Precaution | string> {
  const { probe, backup, live } = context;
  const { node } = live;
  const vmid = await probe.nextVmid(new Set((await probe.orphanedVolumes(node)).byVmid.keys()));
  const storage = suggestStorage(backup, await readRestoreFacts(probe, node), { vmid, node });
  const options = { backup: backup.listEntry.volume, start: false, delete_copy: true };
  const step: PrecautionStep = {
    operation: 'test_restore',
    vmid,
    node,
    options: { ...options, ...(storage !== null && { storage }) },
  };
  return (await findRefusal(context, step)) ?? { step, finding: messages.testsFirst.finding() };
}

/** Returns the backup, or why it is not possible. */
async function planBackup(context: PlanContext): Promise<Precaution | string> {
  const { probe, subject, live, backup } = context;
  const disks = volumesOf(live.snapshot.config).filter(({ role }) => role !== 'unused');
  const replaced = new Set(backup.config.disks.flatMap(({ key, hasData }) => (hasData ? [key] : [])));
  const excluded = disks.find(({ key, isBackedUp }) => !isBackedUp && replaced.has(key));
  if (excluded !== undefined) return messages.diskExcluded({ key: excluded.key });
  const [last] = await pveApi.nodeTasks.readAll(probe.api, {
    node: live.node,
    vmid: subject.vmid,
    typefilter: 'vzdump',
    limit: 1,
  });
  // Otherwise, a guest whose disk cannot be read could never be overwritten.
  if (last?.status != null && !/^(?:OK|WARNINGS|RUNNING)/.test(last.status))
    return messages.lastBackupFailed();
  const neededBytes = Math.min(
    disks.reduce((sum, { sizeBytes }) => sum + (sizeBytes || Number.POSITIVE_INFINITY), 0),
    (backup.listEntry.size_bytes ?? Number.POSITIVE_INFINITY) * growthFactor,
  );
  const { storages } = await probe.factsWithFreeSpace(live.node, (row) => row.content.includes('backup'));
  const candidates = storages
    .filter((row) => row.node === live.node && acceptsNewVolumes(row, 'backup'))
    .filter(
      ({ storage, freeBytes }) =>
        (freeBytes ?? 0) >= neededBytes + (storage === 'local' ? systemDiskReserveBytes : 0),
    )
    .sort((a, b) => (b.freeBytes ?? 0) - (a.freeBytes ?? 0));
  let refusal: string | undefined;
  for (const { storage, type } of candidates) {
    if (type === 'pbs' && storage === storageOfVolume(backup.listEntry.volume)) {
      refusal ??= messages.sharesData({ storage });
      continue;
    }
    const step: PrecautionStep = {
      operation: 'backup',
      vmid: subject.vmid,
      options: { storage, at_limit: 'exceed' },
    };
    const reason = await findRefusal(context, step);
    if (reason === null) return { step, finding: messages.backsUpFirst.finding({ storage }) };
    refusal ??= reason;
  }
  if (refusal !== undefined) return refusal;
  return Number.isFinite(neededBytes)
    ? messages.noRoomForBackup({ size: formatBytes(neededBytes) })
    : messages.backupSizeUnknown();
}

async function findRefusal({ operate, cluster }: PlanContext, step: OperationStep): Promise<string | null> {
  const [check] = await operate.check(cluster, internalActor(automaticActorName, 'check', cluster.key), [
    step,
  ]);
  if (check?.verdict === 'ready') return null;
  const message = check?.message ?? '';
  if (check?.reason === 'cluster_unreachable') throw new ChangeRejectedError(502, check.reason, message);
  return message;
}
