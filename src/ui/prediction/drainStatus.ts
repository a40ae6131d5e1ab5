import { plainText } from '../../base/text.ts';
import type { DrainProgress } from '../../contract/model/maintenance.ts';
import { drainStatusMessages } from './predictionPageMessages.ts';

/**
 * Describes the progress of a drain. Returns `null` for a node that is in service.
 *
 * @param runningGuests the number of guests that are running on the node. The progress covers only HA resources.
 */
export function drainStatusText(drain: DrainProgress, node: string, runningGuests: number): string | null {
  const name = plainText(node, 60);
  switch (drain.state) {
    case 'inUse':
      return null;
    case 'draining':
      return drainStatusMessages.draining({ node: name, counts: drainCountsText(drain) });
    case 'drained':
      return runningGuests === 0
        ? drainStatusMessages.drained({ node: name })
        : drainStatusMessages.stillRunning({ node: name, count: runningGuests });
    case 'poweredOff':
      return drainStatusMessages.poweredOff({ node: name });
    case 'failed':
      return drainStatusMessages.offlineBeforeDrained({ node: name, count: drain.remainingCount ?? 0 });
    case 'unknown':
      return drainStatusMessages.unknown({ node: name });
  }
}

/** Formats the counts of a drain: "2 of 7 moved, 1 moving, 1 stuck". Counts that were not reported are omitted. */
export function drainCountsText({
  remainingCount: remaining,
  movedCount: moved,
  migratingCount: migrating,
  stuckCount: stuck,
}: DrainProgress): string {
  const first =
    remaining === null
      ? drainStatusMessages.remainingUnknown()
      : moved === null
        ? drainStatusMessages.remaining({ count: remaining })
        : drainStatusMessages.moved({ moved, total: moved + remaining });
  return [
    first,
    ...(migrating !== null && migrating > 0 ? [drainStatusMessages.moving({ count: migrating })] : []),
    ...(stuck !== null && stuck > 0 ? [drainStatusMessages.stuck({ count: stuck })] : []),
  ].join(', ');
}
