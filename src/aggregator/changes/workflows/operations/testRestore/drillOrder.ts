import { parseJson } from '../../../../../base/parseJson.ts';
import {
  type TestRestoreOptions,
  testRestoreOptionsSchema,
} from '../../../../../contract/operate/testRestore.ts';
import type { RunItemRecord } from '../../../../store/repositories/runRepository.ts';
import { parseSentRecord } from '../../../execution/runs/sentRecord.ts';
import type { FollowUpContext } from '../operation.ts';

/** Coordinates the tests of a drill. Each step stays open while its copy runs, so that a restart still stops the copy. */

/** How many copies are started or stopped at a time. */
const maxConcurrent = 3;

/** Returns the `drill` option of a step. */
export function drillOf({ op, options_json: json }: RunItemRecord): TestRestoreOptions['drill'] {
  if (op !== 'test_restore') return undefined;
  return testRestoreOptionsSchema.safeParse(parseJson(json ?? '')).data?.drill;
}

function toPeer(item: RunItemRecord) {
  const drill = drillOf(item);
  const hasEnded = item.ended_at_ms !== null;
  const { isChecked = hasEnded, nextStartMs = isChecked ? 0 : null } = parseSentRecord(item.sent_json) ?? {};
  return drill?.start
    ? [{ index: item.item_index, order: drill.order, hasEnded, isChecked, nextStartMs }]
    : [];
}

/** Every waiting step reads all others at each poll. */
const peerCache = new WeakMap<RunItemRecord, ReturnType<typeof toPeer>>();

function readPeers({ live }: FollowUpContext): ReturnType<typeof toPeer> {
  const items = live?.releaseWorker() ?? [];
  // A step that depends on a waiting one would never begin.
  if (items.some((item) => item.dependencies_json !== null)) return [];
  return items.flatMap((item) => {
    const peer = peerCache.get(item) ?? toPeer(item);
    peerCache.set(item, peer);
    return peer;
  });
}

/** Waits until the copies with an earlier start order have started or failed, and their delays have passed. */
export async function awaitStartOrder(order: number, context: FollowUpContext): Promise<void> {
  const { clock, item, isCancelled, taskRunner } = context;
  for (; ; await taskRunner.pause(context)) {
    const peers = readPeers(context);
    const starts = peers.filter((peer) => peer.order < order).map(({ nextStartMs }) => nextStartMs);
    const ahead = peers.filter(
      (peer) => peer.order === order && peer.index < item.item_index && peer.nextStartMs === null,
    );
    if (ahead.length >= maxConcurrent || !starts.every((atMs) => atMs !== null)) continue;
    if (clock.now() >= Math.max(...starts) || (await isCancelled?.()) === true) return;
  }
}

/** Waits until every copy is up or has failed. Canceling the run ends the other steps, and thereby this wait. */
export async function awaitAllCopies(context: FollowUpContext): Promise<void> {
  for (; ; await context.taskRunner.pause(context)) {
    const open = readPeers(context).filter(({ hasEnded }) => !hasEnded);
    const position = open.findIndex(({ index }) => index === context.item.item_index);
    if (position < maxConcurrent && open.every(({ isChecked }) => isChecked)) return;
  }
}
