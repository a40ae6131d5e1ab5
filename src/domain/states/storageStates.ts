import { formatBytes, formatPercent } from '../../base/format.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import type { ClusterStorage } from '../../contract/model/storage/storage.ts';
import {
  freeBytesOf,
  fullnessOf,
  hasFailedPool,
  isPreallocated,
  mayHoldDisks,
  type StorageSpace,
} from '../../contract/model/storage/storageRisk.ts';
import type { Thresholds } from '../../contract/model/thresholds.ts';
import { levelsOf, usageLevel } from '../../contract/model/usageLevel.ts';
import type { StateView } from '../../contract/stateView.ts';
import { blockedStorageState } from './cephStates.ts';
import { intentionallyOffState } from './intentionallyOffStates.ts';
import { poolState } from './poolStates.ts';
import { intentionallyOffMessages } from './stateMessages.ts';
import { notReportedState, stateView } from './states.ts';
import { storageStateMessages as messages } from './storageStateMessages.ts';

/** Maps the usage and availability of a storage to a display state. */

/** The inputs for a storage's state that its own record does not contain. */
export interface StorageContext {
  /** Nodes that are offline or report nothing at all. A missing report from them says nothing about the storage. */
  readonly offlineNodes: ReadonlySet<string>;
  /** Nodes that have just started and may not have checked their storages yet. */
  readonly startingNodes: ReadonlySet<string>;
  readonly thresholds: Thresholds;
  /** Whether the storage is marked as intentionally off, and no running guest depends on it. */
  readonly isIntentionallyOff?: boolean;
  /** Whether all of its nodes are intentionally off. */
  readonly areNodesIntentionallyOff?: boolean;
  /** Whether it is on a Ceph pool whose I/O hangs. */
  readonly isBlocked?: boolean;
  /** Whether it is known that no guest needs it. */
  readonly isUnused?: boolean;
}

/** Returns the state of a storage: its usage, whether its nodes can reach it, and the health of its pool. */
export function storageState(storage: ClusterStorage, context: StorageContext): StateView {
  const {
    offlineNodes,
    thresholds,
    isIntentionallyOff = false,
    areNodesIntentionallyOff = false,
    isBlocked = false,
  } = context;
  const { nodes, unresponsiveNodes, usedRatio } = storage;
  if (areNodesIntentionallyOff)
    return intentionallyOffState(intentionallyOffMessages.storageNodesExplanation());
  if (nodes.length > 0 && nodes.every((node) => offlineNodes.has(node)))
    return notReportedState(messages.nodesOffline({ count: nodes.length }));
  const pool = poolState(storage, thresholds);
  if (pool !== null && hasFailedPool(storage) && !isIntentionallyOff) return pool;
  const full = fullState(storage, thresholds);
  if (full !== null && !isPreallocated(storage)) return full;
  if (isBlocked) return blockedStorageState;
  const unreported = unresponsiveNodes.filter((node) => !offlineNodes.has(node));
  if (isIntentionallyOff && unreported.length > 0)
    return intentionallyOffState(intentionallyOffMessages.storageExplanation());
  const problem = unavailableState(storage, context) ?? pool ?? full;
  if (problem !== null) return problem;
  if (storage.newOnNodes !== undefined) return notReportedState(messages.justAdded());
  if (unreported.length > 0)
    return notReportedState(
      messages.nodesStarting({ nodes: listNodes(unreported), count: unreported.length }),
    );
  if (usedRatio === null) return notReportedState(messages.usageNotReported());
  return stateView(
    messages.used.message({ percent: formatPercent(usedRatio) }),
    'neutral',
    'database',
    messages.usedExplanation(),
  );
}

/** The problems of a storage that raise alarms of their own. Both can apply at once, but its state shows only one. */
export interface StorageProblems {
  readonly full: StateView | null;
  readonly unavailable: StateView | null;
}

/** Returns whether a storage is nearly full, and whether it is unavailable on a node that should have it. */
export function storageProblems(storage: ClusterStorage, context: StorageContext): StorageProblems {
  if (storage.hasThinPoolFailed && !context.offlineNodes.has(storage.node ?? ''))
    return { full: null, unavailable: poolState(storage, context.thresholds) };
  const isExplained =
    hasFailedPool(storage) || context.isBlocked === true || context.isIntentionallyOff === true;
  return {
    full: fullState(storage, context.thresholds),
    unavailable: isExplained ? null : unavailableState(storage, context),
  };
}

function fullState(storage: ClusterStorage, thresholds: Thresholds): StateView | null {
  const usedRatio = fullnessOf(storage);
  const level = usageLevel(usedRatio, levelsOf(storage, 'storage', thresholds));
  if (usedRatio === null || level === null) return null;
  const template = storage.poolUsedRatio === undefined ? messages.full : messages.poolFull;
  const label = template.message({ percent: formatPercent(usedRatio) });
  return isPreallocated(storage)
    ? stateView(label, 'warn', 'database', messages.allocatedExplanation(), messages.allocatedNextStep())
    : stateView(
        label,
        level === 'critical' ? 'fail' : 'warn',
        'database',
        fullExplanation(storage, usedRatio >= 1),
        joinSentences(
          messages.fullNextStep(),
          storage.type === 'lvmthin' ? messages.trimAdvice() : null,
          storage.type === 'pbs' ? messages.garbageCollectionAdvice() : null,
        ),
      );
}

function unavailableState(
  storage: ClusterStorage,
  { offlineNodes, startingNodes, isUnused, thresholds }: StorageContext,
): StateView | null {
  const nodes = storage.unresponsiveNodes.filter(
    (node) => !offlineNodes.has(node) && !startingNodes.has(node) && !storage.newOnNodes?.includes(node),
  );
  if (nodes.length === 0) return null;
  if (isUnused && poolState(storage, thresholds) === null)
    return stateView(
      messages.unavailable,
      'notice',
      'debug-disconnect',
      messages.unusedExplanation(),
      messages.unusedNextStep(),
    );
  return stateView(
    // The label of a local storage already includes its node.
    storage.node === null
      ? messages.unavailableOnNodes.message({ nodes: listNodes(nodes) })
      : messages.unavailable,
    'warn',
    'debug-disconnect',
    unavailableExplanation(storage),
    joinSentences(messages.unavailableNextStep(), activationAdvice(storage)),
  );
}

/** Returns what to check if a node cannot activate a storage. */
export function activationAdvice({ type }: ClusterStorage): string {
  if (type === 'dir' || type === 'btrfs') return messages.mountAdvice();
  if (type === 'lvm' || type === 'lvmthin') return messages.lvmAdvice();
  if (type === 'nfs' || type === 'cifs') return messages.shareAdvice();
  if (type === 'zfspool') return messages.zfsAdvice();
  return type === 'pbs' ? messages.backupServerAdvice() : messages.serverAdvice();
}

function listNodes(nodes: readonly string[]): string {
  return plainText(nodes.join(', '), 80);
}

function unavailableExplanation(storage: ClusterStorage): string {
  if (mayHoldDisks(storage)) return messages.unavailableExplanation();
  return storage.content.includes('backup')
    ? messages.unavailableBackupsExplanation()
    : messages.unavailableFilesExplanation();
}

function fullExplanation(storage: ClusterStorage, isFull: boolean): string {
  if (mayHoldDisks(storage))
    return isFull ? messages.fullDisksExplanation() : messages.almostFullDisksExplanation();
  return isFull ? messages.fullBackupsExplanation() : messages.almostFullBackupsExplanation();
}

/** Formats the free space as "312 GiB free of 1.8 TiB". Returns `null` if the size was not reported. */
export function formatFreeSpace(storage: StorageSpace): string | null {
  if (storage.maxBytes === null) return null;
  const total = formatBytes(storage.maxBytes);
  const freeBytes = freeBytesOf(storage);
  return freeBytes === null
    ? messages.totalSpace({ total })
    : messages.freeSpace({ free: formatBytes(freeBytes), total });
}
