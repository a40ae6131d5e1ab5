import type { Finding } from '../../../../contract/operate/finding.ts';
import { about, explain, toGuestSubject } from '../../../../contract/operate/findingCatalog.ts';
import type { BackupList, ListedBackup } from '../../../../contract/operate/restore.ts';
import type { PlannedTest, TestRestorePlanRequest } from '../../../../contract/operate/testRestore.ts';
import { isOwnBackup } from '../../../../domain/states/backupStates.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { findSeries } from '../../../collect/backups/seriesIndex.ts';
import { hasCopySettings } from '../../../collect/testCopies/copyMark.ts';
import { readSeriesIndex } from '../../facts/backupOwners/readSeriesIndex.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { InspectedBackup } from '../../facts/cluster/inspectedBackup.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import { checkMessages, effectMessages } from '../findings/findingMessages.ts';
import { restoredBackupFindings } from '../findings/lossFindings.ts';
import { listBackups, usableLocations } from './backupList.ts';
import { inspectBackup, judgeForGuest } from './inspectBackup.ts';
import type { PlannedVmids } from './plannedVmids.ts';
import { suggestNodes, suggestStorage } from './previewRestore.ts';
import { readRestoreFacts } from './restoreFindings.ts';
import { describeOmissions, predictStartRefusal, testRestoreBlocker } from './testRestoreFindings.ts';
import { testRestoreMessages as messages } from './testRestoreMessages.ts';

/** Chooses the backup, VMID, node and storage of test restores. */

/** How many of a guest's newest backups are inspected to find a usable one. */
const maxCandidates = 3;

interface ClusterContext {
  readonly intentCluster: IntentCluster;
  readonly probe: ClusterProbe;
  readonly planned: PlannedVmids;
  readonly list: BackupList;
  /** The VMIDs that no copy may get. */
  readonly reserved: Set<number | null>;
}

type PlanContext = ClusterContext & TestRestorePlanRequest;

/**
 * Plans one test for each guest. Rejects with `HttpFailure` when the cluster cannot be read.
 *
 * @param queuedVmids the VMIDs that the copies of unfinished runs will get.
 */
export async function planTestRestores(
  intentCluster: IntentCluster,
  request: TestRestorePlanRequest,
  planned: PlannedVmids,
  queuedVmids: readonly (number | null)[],
): Promise<PlannedTest[]> {
  const context = { ...request, ...(await readCluster(intentCluster, planned, queuedVmids)) };
  const tests: PlannedTest[] = [];
  for (const vmid of new Set(request.vmids)) {
    const copy = await planTest(context, vmid).catch((error: unknown) => {
      if (error instanceof HttpFailure) return error.message;
      throw error;
    });
    tests.push(
      typeof copy === 'string'
        ? { vmid, refusal: copy, copy: null }
        : {
            vmid,
            refusal: null,
            copy,
            ranked_findings: about(
              toGuestSubject((await context.probe.facts()).guests.get(vmid) ?? { vmid }),
              testFindings(copy),
            ),
          },
    );
  }
  return tests;
}

/** Returns the VMID for a copy that is planned elsewhere. Rejects like {@link planTestRestores}. */
export async function reserveCopyVmid(
  intentCluster: IntentCluster,
  node: string,
  planned: PlannedVmids,
  queuedVmids: readonly (number | null)[],
): Promise<number> {
  return takeVmid(await readCluster(intentCluster, planned, queuedVmids), [node]);
}

async function readCluster(
  intentCluster: IntentCluster,
  planned: PlannedVmids,
  queuedVmids: readonly (number | null)[],
): Promise<ClusterContext> {
  const list = await listBackups(intentCluster.api, {});
  // A job for all guests backs up the copy too, and would then prune the backups of a deleted guest with its VMID.
  const reserved = new Set([...list.backups.map(({ vmid }) => vmid), ...queuedVmids]);
  return { intentCluster, probe: new ClusterProbe(intentCluster.api), list, planned, reserved };
}

async function takeVmid(
  { probe, intentCluster, planned, reserved }: ClusterContext,
  nodes: readonly string[],
): Promise<number> {
  for (const { byVmid } of await Promise.all(nodes.map((node) => probe.orphanedVolumes(node))))
    for (const owner of byVmid.keys()) reserved.add(owner);
  return planned.take(intentCluster.key, probe, reserved);
}

function testFindings(copy: PlannedTest['copy']): Finding[] {
  if (copy === null) return [];
  const { node, takenAtSeconds, notStartedReason, omissions = [] } = copy;
  return [
    effectMessages.testsRestore.finding({ node }),
    ...restoredBackupFindings(takenAtSeconds),
    ...(notStartedReason === null ? [] : [explain(checkMessages.testNotStarted.finding(), notStartedReason)]),
    ...omissions.map((text) => explain(checkMessages.testOmits.finding(), text)),
  ];
}

/** Returns the copy to create, or why there can be none. */
async function planTest(context: PlanContext, vmid: number): Promise<PlannedTest['copy'] | string> {
  const { intentCluster, probe, list } = context;
  const facts = await probe.facts();
  const guest = facts.guests.get(vmid);
  if (guest?.node == null) return messages.guestUnknown();
  const address = { vmid, kind: guest.kind, node: guest.node };
  const { values } = await probe.guestConfig(guest.node, guest.kind, vmid);
  if (hasCopySettings(vmid, values)) return messages.isCopy();

  const reasons = list.problems.map(({ message }) => message);
  const series = await readSeriesIndex(intentCluster.api);
  const former = series.formerOf(vmid);
  const candidates = list.backups.filter(
    (backup) =>
      (backup.vmid === vmid || findSeries(former, { volid: backup.volume, ctime: backup.taken_at })) &&
      !findSeries(series.ofTwins(vmid), { volid: backup.volume, ctime: backup.taken_at }) &&
      backup.kind === guest.kind &&
      isOwnBackup(backup),
  );
  // If nothing else is left, a backup that failed its test gets another one.
  candidates.sort((a, b) => Number(a.verdict === 'damaged') - Number(b.verdict === 'damaged'));
  for (const listed of candidates.slice(0, maxCandidates)) {
    const nodes = await nodesFor(context, listed, guest.node);
    const backup = await inspectBackup(intentCluster.api, probe, nodes[0] ?? guest.node, listed.volume);
    if ('code' in backup) reasons.unshift(backup.message);
    else if (isOwnBackup((await judgeForGuest(probe, backup, address, values)) ?? listed))
      return placeCopy(context, backup, nodes);
  }
  return reasons[0] === undefined ? messages.noBackup() : messages.noVisibleBackup({ reason: reasons[0] });
}

/** Returns the nodes that can restore a backup, best first. */
async function nodesFor(
  { probe, node }: PlanContext,
  backup: ListedBackup,
  guestNode: string,
): Promise<string[]> {
  const only = node ?? backup.node;
  if (only !== null) return [only];
  const readers = usableLocations(await probe.facts(), backup.storage).map((location) => location.node);
  return suggestNodes(probe, readers, guestNode);
}

async function placeCopy(
  context: PlanContext,
  backup: InspectedBackup,
  nodes: readonly string[],
): Promise<PlannedTest['copy'] | string> {
  const { probe, intentCluster, storage: chosenStorage } = context;
  const vmid = await takeVmid(context, nodes);
  let refusal: string | undefined;
  for (const node of nodes) {
    const storage =
      chosenStorage ?? suggestStorage(backup, await readRestoreFacts(probe, node), { vmid, node });
    const blocker = await testRestoreBlocker({
      backup,
      target: { vmid, node, storage },
      probe,
      users: intentCluster.users,
    });
    if (blocker === null) {
      const { volume, taken_at: takenAtSeconds } = backup.listEntry;
      return {
        vmid,
        node,
        storage,
        backup: volume,
        takenAtSeconds,
        notStartedReason: predictStartRefusal(backup),
        omissions: await describeOmissions(backup, probe, node, intentCluster.users),
      };
    }
    refusal ??= blocker.message;
  }
  return refusal ?? messages.noBackup();
}
