import { forEachBounded } from '../../../base/forEachBounded.ts';
import { joinSentences } from '../../../base/text.ts';
import { type ClusterLimit, canAccessCluster } from '../../../contract/clusterLimit.ts';
import { guestLabel } from '../../../contract/guestName.ts';
import { noPool } from '../../../contract/operate/guest/setPool.ts';
import type { OperationName } from '../../../contract/operate/operationNames.ts';
import type { OperationStep } from '../../../contract/operate/operationRoutes.ts';
import type { Originals } from '../../../contract/operate/recovery.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { BackupJobRecord } from '../../../pve/clusterRecords.ts';
import type { RecoveredGuest } from '../../store/repositories/recoveryRepository.ts';
import type { IntentCluster } from '../clusterAccess.ts';
import { includesGuest } from '../operations/backupJobs/jobRetention.ts';
import type { OrderedStep } from '../operations/queueOperations.ts';
import { type CopyReader, type CopyState, copyOf, type FoundCopy, originalOf } from './copyReader.ts';
import { guestRecoveryMessages as messages } from './guestRecoveryMessages.ts';

/** Plans the run that keeps the originals of recovered guests off. It deletes no guest and no backup. */

const maxConcurrentGuests = 8;

type Action = readonly [label: string, step: OperationStep];

/** Returns the originals that may still exist, and the steps for those that need any. Rejects with `HttpFailure`. */
export async function planRetirement(
  { api }: IntentCluster,
  recovered: readonly RecoveredGuest[],
  copies: CopyReader,
  limit: ClusterLimit,
): Promise<Originals & { readonly steps: OrderedStep[] }> {
  const jobs = recovered.length === 0 ? [] : await pveApi.backupJobs.readAll(api);
  const rows: (Omit<Originals['originals'][number], 'actions'> & { actions: Action[] })[] = [];
  let uncheckedCount = 0;
  await forEachBounded(recovered, maxConcurrentGuests, async (guest) => {
    const {
      vmid,
      kind,
      name,
      recovery: { target },
    } = guest;
    const [original, copy] = await Promise.all([copies.read(originalOf(guest)), copies.read(copyOf(guest))]);
    if (original.state === 'gone' || copy.state === 'gone') return;
    const isChecked = original.found !== undefined && copy.state !== 'unknown';
    // Stopping the only copy that runs would cause an outage.
    const isInUse = original.state === 'running' && copy.state === 'stopped';
    if (!isChecked) uncheckedCount += 1;
    const text = joinSentences(
      messages.recoveredAs({
        guest: guestLabel(copyOf(guest)),
        cluster: canAccessCluster(limit, target) ? target : messages.otherCluster(),
      }),
      isChecked ? null : messages.originalUnchecked(),
      isInUse ? messages.originalInUse() : null,
    );
    const actions =
      original.found && isChecked && !isInUse ? actionsFor(original.found, original.state, jobs) : [];
    rows.push({ vmid, kind, name, text, actions });
  });
  rows.sort((a, b) => a.vmid - b.vmid);

  const steps: OrderedStep[] = [];
  const previous = new Map<number, number>();
  // All guests take their first step before any takes its second, so that none waits for another's shutdown.
  for (let round = 0; rows.some(({ actions }) => round < actions.length); round += 1)
    for (const { vmid, actions } of rows) {
      const [, next] = actions[round] ?? [];
      const step = previous.get(vmid);
      if (next !== undefined)
        previous.set(vmid, steps.push({ ...next, ...(step !== undefined && { after: [{ step }] }) }) - 1);
    }
  const summary = joinSentences(
    previous.size > 0 ? messages.mustStayOff({ count: previous.size }) : null,
    uncheckedCount > 0 ? messages.uncheckedCount({ count: uncheckedCount }) : null,
  );
  const originals = rows.map((row) => ({
    ...row,
    actions: [...new Set(row.actions.map(([label]) => label))],
  }));
  return {
    summary: summary || messages.nothingToRetire(),
    unchecked_count: uncheckedCount,
    originals,
    steps,
  };
}

function actionsFor(guest: FoundCopy, state: CopyState['state'], jobs: readonly BackupJobRecord[]): Action[] {
  const actions: Action[] = [];
  const add = (label: string, operation: OperationName, options = {}): void =>
    void actions.push([label, { operation, vmid: guest.vmid, name: guest.config.name, options }]);
  const hasAutostart = guest.config.values.onboot === '1';
  if (hasAutostart) add(messages.bootOffLabel(), 'set_boot', { start_at_boot: false });
  if (guest.isInHa) add(messages.haOffLabel(), 'remove_from_ha');
  // A node that has just booted may start the guest before the first step.
  if (state !== 'stopped' || hasAutostart) {
    add(messages.stopLabel(), 'shutdown');
    add(messages.stopLabel(), 'stop');
  }
  for (const { id: job, pool } of jobs.filter((row) => row.enabled !== false && includesGuest(row, guest)))
    if (pool) add(messages.poolOffLabel({ pool, job }), 'set_pool', { pool: noPool });
    else add(messages.jobOffLabel({ job }), 'remove_from_backup_job', { job });
  return actions;
}
