import type { Clock } from '../../../../base/clock.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import { reasonCodes } from '../../../../contract/intent/reasonCodes.ts';
import { guestOperationMessages } from '../../../../contract/operate/guest/guestOperationMessages.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { RunItemRecord, RunStore } from '../../../store/repositories/runRepository.ts';
import { finishItem } from '../../execution/runs/auditedItem.ts';
import { migrationTargetOf } from '../../execution/runs/runView.ts';
import type { ItemExecutor, RunWork } from '../../execution/runs/runWorker.ts';
import { changeServiceMessages } from '../../facts/changeServiceMessages.ts';
import { findGuest } from '../../facts/cluster/guestState.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import { movePending } from './definitions/awaitMove.ts';
import { migrationCheckMessages } from './migrationCheckMessages.ts';
import { alreadyMigratingBlocker } from './migrationTargets.ts';
import { operationStepMessages } from './operationStepMessages.ts';
import { readRemainingGuests } from './remainingGuests.ts';

/** Wraps the steps of a `POST /operate` run to retry temporary failures and to avoid migrating a guest twice. */

export interface OperationWorkOptions {
  readonly cluster: IntentCluster;
  readonly claims: Pick<RunStore, 'claimMigration' | 'releaseMigration'>;
  readonly clock: Clock;
  /** Checks, sends and verifies one step. */
  readonly executeStep: ItemExecutor;
  readonly drainNode: string | null;
  /** Whether the run waits for temporary blockers, and continues after an interruption. */
  readonly canContinue: boolean;
  readonly wasInterrupted: boolean;
}

const otherRunReason = 'migrating_in_other_run';

/** Failure reasons that every drain or bulk run retries. */
const temporaryReasons = new Set([otherRunReason, 'journal_unavailable', movePending]);
/**
 * Failure reasons that an interrupted run also retries, because the outage that stopped the aggregator may have
 * affected the cluster.
 */
const clusterWideReasons = new Set(['no_quorum', 'writes_disabled', 'endpoint_writes_disabled']);
/**
 * Failure reasons that may affect only one node. An interrupted run retries them too, until it times out and pauses.
 * Once a user has resumed the run, they fail the step.
 */
const perNodeReasons = new Set(['cluster_unreachable', 'node_offline']);

/** Creates the step executor and the retry policy of a `POST /operate` run. */
export function createOperationWork(options: OperationWorkOptions): RunWork {
  const { cluster, drainNode, canContinue, wasInterrupted } = options;
  return {
    api: cluster.api,
    executeItem: withMigrationLock(
      drainNode === null ? options.executeStep : skipIfAlreadyMigrated(drainNode, options),
      options,
    ),
    shouldRetry: ({ reason, op }, hasTimedOut) =>
      canContinue &&
      reason !== null &&
      (temporaryReasons.has(reason) ||
        // One failed read among hundreds must not end the wait.
        (op === 'await_move' && (reason === 'cluster_unreachable' || reason === 'no_quorum')) ||
        (wasInterrupted && (clusterWideReasons.has(reason) || (perNodeReasons.has(reason) && !hasTimedOut)))),
    ...(wasInterrupted ? { blocker: () => unreachableReason(cluster) } : {}),
    ...(drainNode === null
      ? {}
      : {
          async finalize() {
            const remaining = await readRemainingGuests(cluster.api, drainNode);
            return {
              remaining_json: remaining && JSON.stringify(remaining),
              isComplete: remaining?.length === 0,
            };
          },
        }),
  };
}

/**
 * Allows only one migration per guest at a time. Proxmox accepts two concurrent requests, especially under HA, and
 * both runs would report the same move.
 */
function withMigrationLock(
  executeItem: ItemExecutor,
  { cluster, claims, clock, drainNode, canContinue }: OperationWorkOptions,
): ItemExecutor {
  return async (item, control) => {
    const { vmid } = item;
    if (migrationTargetOf(item) === null || vmid === null) return executeItem(item, control);
    const holder = await control.withStoreRetry(() => claims.claimMigration(cluster.key, vmid, item));
    if (holder !== null) {
      const guest = { ...item, vmid };
      const { code, message } =
        item.op === 'migrate'
          ? alreadyMigratingBlocker(guest)
          : {
              code: 'ha_busy',
              message: migrationCheckMessages.haAlreadyMoving({ guest: guestLabel(guest) }),
            };
      // Retry only for a drain or the same target. Otherwise, the guest would be migrated a second time.
      const hasSameTarget = drainNode !== null || migrationTargetOf(holder) === migrationTargetOf(item);
      return canContinue && hasSameTarget
        ? failItem(
            item,
            clock,
            otherRunReason,
            migrationCheckMessages.otherRunMigrating({ guest: guestLabel(guest) }),
          )
        : failItem(item, clock, code, `${message} ${changeServiceMessages.stepChangedNothing()}`);
    }
    const result = await executeItem(item, control);
    await control.withStoreRetry(() => claims.releaseMigration(item));
    return result;
  };
}

/** Skips the steps of a drain whose guest has left the node since the plan was made. */
function skipIfAlreadyMigrated(
  node: string,
  { cluster, clock, executeStep }: OperationWorkOptions,
): ItemExecutor {
  return async (item, control) => {
    if (item.vmid === null) return executeStep(item, control);
    const guest = await findGuest(cluster.api, item.vmid).catch(asHttpFailure);
    if (guest instanceof HttpFailure)
      return failItem(
        item,
        clock,
        'cluster_unreachable',
        `${changeServiceMessages.clusterUnreadable({ cluster: cluster.key, error: guest.message })} ${changeServiceMessages.stepChangedNothing()}`,
      );
    // The user of a storage can be on another node, which its step then names.
    const expectedNode = (item.op === 'shutdown' ? item.node : null) ?? node;
    if (guest === null || guest.node === null || guest.node === node || guest.node === expectedNode)
      return executeStep(item, control);
    const movedItem = { ...item, kind: guest.type, node: guest.node, started_at_ms: clock.now() };
    return finishItem(
      movedItem,
      clock,
      'skipped',
      reasonCodes.alreadyInState,
      guestOperationMessages.alreadyOnNode({ target: guest.node }),
    );
  };
}

async function unreachableReason({ key, api }: IntentCluster): Promise<string | null> {
  const response = await pveApi.clusterStatus.read(api).catch(asHttpFailure);
  return response instanceof HttpFailure
    ? operationStepMessages.clusterUnreachable({ cluster: key, error: response.message })
    : null;
}

function failItem(item: RunItemRecord, clock: Clock, reason: string, message: string): RunItemRecord {
  return finishItem({ ...item, started_at_ms: clock.now() }, clock, 'failed', reason, message);
}

function asHttpFailure(error: unknown): HttpFailure {
  if (error instanceof HttpFailure) return error;
  throw error;
}
