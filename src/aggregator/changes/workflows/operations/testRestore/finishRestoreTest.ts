import { formatDuration } from '../../../../../base/format.ts';
import { redactText } from '../../../../../base/redact.ts';
import { joinSentences } from '../../../../../base/text.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import type { RestoreTest } from '../../../../../contract/model/storage/restoreTest.ts';
import type { TestRestoreOptions } from '../../../../../contract/operate/testRestore.ts';
import { HttpFailure } from '../../../../../http/httpFailure.ts';
import { orNull } from '../../../../../http/orNull.ts';
import type { GuestIdentity } from '../../../../../pve/guestIdentity.ts';
import { readSavedContent } from '../../../../collect/backups/backupEvidence.ts';
import { parseBackupName } from '../../../../collect/backups/backupListing.ts';
import { hasCopySettings } from '../../../../collect/testCopies/copyMark.ts';
import { inspectBackup } from '../../../checks/restore/inspectBackup.ts';
import { describeOmissions } from '../../../checks/restore/testRestoreFindings.ts';
import { testRestoreMessages as messages } from '../../../checks/restore/testRestoreMessages.ts';
import { type ChangeResult, changeResult } from '../../../execution/changeResult.ts';
import { listRunningTasks } from '../../../execution/tasks/listTasks.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { readCopy } from '../../approvals/volumes/drillCopies.ts';
import { stop } from '../definitions/power.ts';
import type { FollowUpContext } from '../operation.ts';
import { bootCopy, type TestProgress } from './bootCopy.ts';
import { cleanUpCopy } from './cleanUpCopy.ts';
import { recordBackup } from './recordBackup.ts';
import { TestAbortedError, TestCopy } from './testCopy.ts';

/** Continues a test restore after its restore task: boots the copy, stops it, stores the result, and requests the deletion. */

/** How many polls to wait for a start that was interrupted, and how often Proxmox may fail to stop the copy. */
const maxStartPolls = 120;
const maxStopAttempts = 5;
/** How long to wait for an unreachable cluster or for write access, and the longest pause between attempts, in polls. */
const maxStopWaitMs = 24 * 3_600_000;
const maxPausePolls = 15;

/** Returns the result of the whole test. After a restart, it never starts the copy, but stops it. */
export async function finishRestoreTest(
  restoreResult: ChangeResult,
  options: TestRestoreOptions,
  context: FollowUpContext,
): Promise<ChangeResult> {
  const { item, live } = context;
  const isRestored = restoreResult.status === 'succeeded';
  // Without a task of its own, this step may not have created the guest that has the VMID.
  if (item.vmid === null || (!isRestored && item.upid === null) || restoreResult.status === 'outcome_unknown')
    return restoreResult;
  const isRecorded = await recordBackup(restoreResult, options.backup, context);
  const original = await describeOriginal(options.backup, context);
  const copy = new TestCopy(item.vmid, context);
  let progress: TestProgress;
  if (!isRestored) {
    await attempt(() => copy.markEmptyVm(options.backup));
    progress = { stage: 'failed', hasFailed: true, problem: restoreResult.message, reachedAtMs: null };
  } else if (live === null)
    progress = { stage: 'restored', hasFailed: false, problem: messages.interrupted(), reachedAtMs: null };
  else progress = await bootCopy(copy, options, { ...context, live });

  const { reachedAtMs, stage, hasFailed, problem, remark, waitedMs = 0 } = progress;
  if (options.drill !== undefined && problem !== null)
    await live?.record({ isChecked: true, upAtMs: undefined });
  const durationMs =
    reachedAtMs === null || item.started_at_ms === null ? null : reachedAtMs - item.started_at_ms - waitedMs;
  const isSaved =
    restoreResult.status === 'cancelled' ||
    options.foreign === true ||
    (await saveResult(
      { stage, hasFailed, problem, durationMs, backup: options.backup, copyVmid: item.vmid },
      original,
      context,
    ));
  const stopFailure = await stopCopy(copy, context);
  // A drill requests the deletion of all its copies at its end, which can be hours later.
  if (options.drill !== undefined && live !== null) {
    const left = await orNull(readCopy(context.cluster, item.vmid, context.clock.now()));
    await live.record({ copyFingerprint: left?.row.fingerprint });
  }
  const state = options.drill === undefined ? await orNull(copy.find()) : null;
  const storeFailure = isRecorded && isSaved ? null : messages.resultNotStored();
  const label = guestLabel({ kind: item.kind, vmid: item.vmid });
  const cleanup =
    stopFailure === null
      ? state &&
        (await cleanUpCopy(
          state,
          { original: original.label, progress, isDeletionAgreed: options.delete_copy === true },
          context,
        ))
      : messages.notStopped({ copy: label, reason: stopFailure });
  if (stage === 'failed' || stage === 'unknown') {
    const message = joinSentences(
      messages.notRestored({ guest: original.label }),
      restoreResult.message,
      storeFailure,
      cleanup,
    );
    // Proxmox accepted the call, so the step was not rejected.
    return restoreResult.status === 'failed'
      ? changeResult('partial', 'error', message, restoreResult.reason)
      : { ...restoreResult, message };
  }

  const guest = original.label;
  const summary =
    durationMs === null
      ? messages.restoredWithoutDuration({ guest })
      : messages[stage]({ guest, duration: formatDuration(durationMs) });
  const omissions = (await orNull(readOmissions(options.backup, context))) ?? [];
  const message = joinSentences(summary, problem, remark ?? null, ...omissions, storeFailure, cleanup);
  if (hasFailed || live === null || stopFailure !== null)
    return changeResult('partial', 'error', message, 'test_incomplete');
  return problem === null
    ? changeResult('all', 'success', message)
    : changeResult('all', 'warnings', message, 'test_incomplete');
}

async function readOmissions(
  volume: string,
  { cluster, item: { node } }: FollowUpContext,
): Promise<string[]> {
  if (node === null) return [];
  const probe = new ClusterProbe(cluster.api);
  const backup = await inspectBackup(cluster.api, probe, node, volume);
  return 'code' in backup ? [] : describeOmissions(backup, probe, node, cluster.users);
}

/** Returns the message of an expected error, or `null` if the work succeeded. */
async function attempt(work: () => Promise<unknown>): Promise<string | null> {
  try {
    await work();
    return null;
  } catch (error) {
    if (error instanceof HttpFailure || error instanceof TestAbortedError) return error.message;
    throw error;
  }
}

/** Returns why the copy may still be running; `null` if it is not. The step outlasts an outage, so that the copy keeps an owner. */
async function stopCopy(copy: TestCopy, context: FollowUpContext): Promise<string | null> {
  const { cluster, taskRunner, live, clock, isCancelled } = context;
  const deadlineMs = clock.monotonicMs() + maxStopWaitMs;
  let failedStops = 0;
  const stopOnce = async (isRetry: boolean): Promise<void> => {
    let state = await copy.find();
    // A start whose result is unknown may still be in progress.
    for (let poll = 0; state !== null && poll < maxStartPolls; poll += 1) {
      const starts = await listRunningTasks(cluster.api, { ...state.guest, types: ['qmstart', 'vzstart'] });
      if (starts.length > 0) await taskRunner.pause(context);
      state = await copy.find();
      if (starts.length === 0) break;
    }
    if (state === null || state.guest.status === 'stopped') return;
    // The copy may have been put to use in the meantime.
    if (isRetry && !hasCopySettings(state.guest.vmid, state.settings)) return;
    if (!isRetry) await live?.report(messages.stopping());
    const { status, message } = await copy.changePower(state, stop, {});
    if (status === 'succeeded' || status === 'skipped') return;
    failedStops += 1;
    throw new TestAbortedError(message);
  };
  for (let count = 1; ; count += 1) {
    const failure = await attempt(() => stopOnce(count > 1));
    if (failure === null || failedStops === maxStopAttempts || clock.monotonicMs() >= deadlineMs)
      return failure;
    if (count >= maxStopAttempts && (await isCancelled?.()) === true) return failure;
    if (count === 1) await live?.report(messages.waitingToStop({ reason: failure }));
    await taskRunner.pause(context, Math.min(count, maxPausePolls));
  }
}

interface Original {
  readonly vmid: number | null;
  readonly name: string | null;
  readonly identity?: GuestIdentity | undefined;
  readonly label: string;
}

/** The identity comes from the backup, so that a later guest with the same VMID does not inherit the result. */
async function describeOriginal(backup: string, { cluster, item }: FollowUpContext): Promise<Original> {
  const owner = parseBackupName(backup);
  if (owner === null || item.node === null) return { vmid: null, name: null, label: backup };
  const saved = await readSavedContent(cluster.api, item.node, owner.kind, backup);
  const identity = typeof saved === 'object' ? saved.identity : undefined;
  const name = identity?.name ?? null;
  return { vmid: owner.vmid, name, identity, label: guestLabel({ ...owner, name }) };
}

/** Returns false if the store failed. */
async function saveResult(
  { problem, ...result }: Omit<RestoreTest, 'vmid' | 'name' | 'actor' | 'endedAtMs'>,
  { vmid, name, identity }: Original,
  { store, cluster, stepId, item, clock }: FollowUpContext,
): Promise<boolean> {
  if (vmid === null) return true;
  try {
    const actor = (await store.runs.find(item.run_uuid))?.run.actor ?? null;
    const test = {
      ...result,
      vmid,
      name,
      identity,
      actor,
      problem: problem && redactText(problem),
      endedAtMs: clock.now(),
    };
    await store.restoreTests.save(cluster.key, stepId, test);
    return true;
  } catch {
    return false;
  }
}
