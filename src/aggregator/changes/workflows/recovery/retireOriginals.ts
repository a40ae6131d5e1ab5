import { forEachBounded } from '../../../../base/forEachBounded.ts';
import { joinSentences } from '../../../../base/text.ts';
import { type ClusterLimit, canAccessCluster } from '../../../../contract/access/clusterLimit.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import { noPool } from '../../../../contract/operate/guest/setPool.ts';
import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';
import type { OperationName } from '../../../../contract/operate/operations.ts';
import type { Originals } from '../../../../contract/operate/recovery.ts';
import { bootOffCommand } from '../../../../domain/backups/guestCommands.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { BackupJobRecord } from '../../../../pve/clusterRecords.ts';
import { isDisconnected } from '../../../../pve/guestConfig.ts';
import type { RecoveredGuest } from '../../../store/repositories/recoveryRepository.ts';
import { includesGuest } from '../../checks/guards/backups/jobRetention.ts';
import {
  type CopyReader,
  type CopyState,
  copyOf,
  type FoundCopy,
  originalOf,
} from '../../checks/guards/duplicates/copyReader.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import type { IntentActor } from '../../facts/intentActor.ts';
import { findEditBlocker } from '../operations/backupJobs/jobChecks.ts';
import { operationStepMessages } from '../operations/operationStepMessages.ts';
import type { OrderedStep } from '../operations/queueOperations.ts';
import { guestRecoveryMessages as messages } from './guestRecoveryMessages.ts';
import { MissingRights } from './missingRights.ts';

/** Plans the run that keeps the originals of recovered guests off. It deletes no guest and no backup. */

const maxConcurrentGuests = 8;

type Action = readonly [label: string, step: OperationStep];

interface Retirement {
  readonly summary: string;
  readonly steps: OrderedStep[];
  /** Lists the originals, and says which steps would fail for this caller. */
  preview(actor: IntentActor): Promise<Originals>;
}

/**
 * Returns the originals that may still exist, and the steps for those that need any. Rejects with `HttpFailure`.
 *
 * With `isUnattended`, an original stays in HA and in its backup jobs, and is left alone unless its copy runs with a network.
 */
export async function planRetirement(
  { api, users }: IntentCluster,
  recovered: readonly RecoveredGuest[],
  copies: CopyReader,
  limit: ClusterLimit,
  { isUnattended = false } = {},
): Promise<Retirement> {
  const jobs = recovered.length === 0 || isUnattended ? [] : await pveApi.backupJobs.readAll(api);
  const rows: (Omit<Originals['originals'][number], 'actions'> &
    Pick<RecoveredGuest, 'kind'> & { actions: Action[] })[] = [];
  let uncheckedCount = 0;
  let unknownCopyCount = 0;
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
    const isCopyUnknown = original.found !== undefined && !isChecked;
    if (isCopyUnknown) unknownCopyCount += 1;
    else if (!isChecked) uncheckedCount += 1;
    const facts = await (await copies.probeOf(guest.recovery.source))?.facts();
    const lostNode = facts?.nodes.find(
      ({ name, online }) => name === facts.guests.get(vmid)?.node && online === false,
    );
    const text = joinSentences(
      messages.recoveredAs({
        guest: guestLabel(copyOf(guest)),
        cluster: canAccessCluster(limit, target) ? target : messages.otherCluster(),
      }),
      original.found === undefined ? messages.originalUnchecked() : null,
      isCopyUnknown ? messages.copyMayBeDown() : null,
      lostNode && copy.state === 'running' && !guest.hasVanished
        ? messages.turnOffOriginal({ command: bootOffCommand([guest], lostNode.name) })
        : null,
      isInUse ? messages.originalInUse() : null,
    );
    const actions =
      original.found && isChecked && !isInUse ? actionsFor(original.found, original.state, jobs) : [];
    const isReplaced = copy.state === 'running' && copy.found && !isDisconnected(copy.found.config.nics);
    const allowed = isUnattended
      ? actions.filter(([, { operation }]) => isReplaced && operation !== 'remove_from_ha')
      : actions;
    rows.push({ vmid, kind, name, text, actions: allowed });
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
  const summary =
    joinSentences(
      previous.size > 0 ? messages.mustStayOff({ count: previous.size }) : null,
      uncheckedCount > 0 ? messages.uncheckedCount({ count: uncheckedCount }) : null,
      unknownCopyCount > 0 ? messages.unknownCopyCount({ count: unknownCopyCount }) : null,
    ) || messages.nothingToRetire();
  const preview = async (actor: IntentActor): Promise<Originals> => {
    const probe = new ClusterProbe(api);
    const rights = new MissingRights(actor, probe);
    const obstacles = new Set<string>();
    const originals: Originals['originals'] = [];
    for (const row of rows) {
      const labels = new Set<string>();
      for (const [label, step] of row.actions) {
        const job = jobs.find(({ id }) => id === step.options?.job);
        // The other preconditions depend on the earlier steps.
        const missing = await rights.check([step], { ...row, node: null });
        const blocker = job && (await findEditBlocker(probe, job));
        if (blocker?.code === 'token_lacks_privilege')
          await rights.checkPath(`/storage/${job?.storage ?? 'local'}`, 'Datastore.Allocate');
        else if (blocker) obstacles.add(blocker.message);
        labels.add(blocker || missing.length > 0 ? operationStepMessages.willFailLabel({ label }) : label);
      }
      originals.push({ ...row, actions: [...labels] });
    }
    const missingRights = rights.describe(users);
    const warning = missingRights || obstacles.size > 0 ? operationStepMessages.stepsWillFail() : null;
    return {
      summary: joinSentences(summary, warning, ...obstacles, missingRights?.text ?? null),
      missing_rights: missingRights,
      unchecked_count: uncheckedCount + unknownCopyCount,
      originals,
    };
  };
  return { summary, steps, preview };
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
