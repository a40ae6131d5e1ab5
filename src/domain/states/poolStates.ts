import { formatPercent } from '../../base/format.ts';
import type { ClusterStorage } from '../../contract/model/storage/storage.ts';
import { zfsPoolCondition } from '../../contract/model/storage/zfsPoolCondition.ts';
import type { Thresholds } from '../../contract/model/thresholds.ts';
import { levelsOf, usageLevel } from '../../contract/model/usageLevel.ts';
import type { StateView } from '../../contract/stateView.ts';
import { stateView } from './states.ts';
import { storageStateMessages as messages } from './storageStateMessages.ts';

/** Maps the problems of ZFS pools and thin pools to display states. */

/** Returns the problem of the ZFS pool or thin pool that holds a storage, or `null` if none is known. */
export function poolState(storage: ClusterStorage, thresholds: Thresholds): StateView | null {
  if (storage.hasThinPoolFailed)
    return stateView(
      messages.poolFailed,
      'fail',
      'database',
      messages.thinPoolFailedExplanation(),
      messages.thinPoolFailedNextStep(),
    );
  return zfsPoolState(storage.poolHealth) ?? metadataState(storage, thresholds);
}

/** Returns the state of a ZFS pool that is degraded or not working, and otherwise `null`. */
export function zfsPoolState(health: string | null): StateView | null {
  const condition = zfsPoolCondition(health);
  if (condition !== 'degraded' && condition !== 'failed') return null;
  return condition === 'failed'
    ? stateView(
        messages.poolFailed,
        'fail',
        'database',
        messages.poolFailedExplanation(),
        messages.poolNextStep(),
      )
    : stateView(
        messages.poolDegraded,
        'warn',
        'database',
        messages.poolDegradedExplanation(),
        messages.poolNextStep(),
      );
}

/** Returns the state of a thin pool whose metadata is nearly full, and otherwise `null`. */
export function metadataState(
  { metadataRatio: ratio, levels }: ClusterStorage,
  thresholds: Thresholds,
): StateView | null {
  const level = usageLevel(ratio, levelsOf({ levels }, 'metadata', thresholds));
  if (ratio === null || level === null) return null;
  return stateView(
    messages.metadataFull.message({ percent: formatPercent(ratio) }),
    level === 'critical' ? 'fail' : 'warn',
    'database',
    messages.metadataFullExplanation(),
    messages.metadataFullNextStep(),
  );
}
