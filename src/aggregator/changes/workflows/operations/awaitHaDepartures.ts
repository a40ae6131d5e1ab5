import { formatNameList } from '../../../../base/format.ts';
import { joinSentences } from '../../../../base/text.ts';
import { sidLabel } from '../../../../contract/guestName.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { type ChangeResult, changeResult } from '../../execution/changeResult.ts';
import { readRunningTasks } from '../../facts/cluster/nodeActivity.ts';
import { maintenanceMessages as messages } from './definitions/maintenanceMessages.ts';
import { readHaStatusSnapshot } from './haStatusSnapshot.ts';
import type { FollowUpContext } from './operation.ts';

/** Follows the migrations that HA makes after a node has entered maintenance mode. */

/** HA needs up to two rounds of 10s to begin a migration. */
const maxIdleMs = 2 * 60_000;
const pollFactor = 3;

/**
 * Waits until HA no longer moves guests off the step's node, and adds a warning to the result if some remain. HA repeats
 * a failed migration without end, so only a guest's first task counts as progress.
 */
export async function awaitHaDepartures(
  result: ChangeResult,
  context: FollowUpContext,
): Promise<ChangeResult> {
  const { cluster, clock, item, live, taskRunner } = context;
  const { node } = item;
  if (result.status !== 'succeeded' || node === null) return result;
  const firstTasks = new Map<string | null, string>();
  let progressMs = clock.monotonicMs();
  let reported = '';
  for (;;) {
    let problem: string;
    try {
      const { services } = await readHaStatusSnapshot(cluster.api);
      const moving = [...services].flatMap(([sid, row]) =>
        row.node === node && (row.crm_state === 'migrate' || row.crm_state === 'relocate') ? sid : [],
      );
      if (moving.length === 0) return result;
      for (const { type, id, upid } of await readRunningTasks(cluster.api, node)) {
        if (!type.endsWith('migrate') || (firstTasks.get(id) ?? upid) !== upid) continue;
        firstTasks.set(id, upid);
        progressMs = clock.monotonicMs();
      }
      const guests = formatNameList(
        moving.map((sid) => sidLabel(sid)),
        5,
      );
      if (guests !== reported) await live?.report(messages.moving({ guests }));
      reported = guests;
      problem = messages.notMoved({ guests, count: moving.length });
    } catch (error) {
      if (!(error instanceof HttpFailure)) throw error;
      problem = messages.movesUnknown({ error: error.message });
    }
    if (clock.monotonicMs() - progressMs >= maxIdleMs || (await context.isCancelled?.()) === true)
      return changeResult('all', 'warnings', joinSentences(result.message, problem), 'timeout_reached');
    await taskRunner.pause(context, pollFactor);
  }
}
