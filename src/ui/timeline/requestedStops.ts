import type { FleetEvent } from '../../contract/model/fleetEvent.ts';
import { explainsStop, type StoppingTask } from '../../contract/model/unexpectedStop.ts';
import type { FeedEvent } from './timelineFeed.ts';

/** Distinguishes requested guest stops from unexpected ones in the timeline. */

/** Returns a predicate that checks whether a task among the given events requested a guest's stop. */
export function createRequestedStopCheck(
  events: readonly FeedEvent[],
  nowMs: number,
): (stop: FeedEvent) => boolean {
  const tasks = new Map<string, StoppingTask[]>();
  const keyOf = ({ connectionId, event }: FeedEvent, vmid: number | null): string =>
    `${connectionId}.${event.cluster}.${vmid}`;
  for (const item of events) {
    if (item.event.kind !== 'task') continue;
    const key = keyOf(item, item.event.vmid);
    const list = tasks.get(key) ?? [];
    tasks.set(key, list);
    list.push(toTask(item.event));
  }
  return (stop) => {
    const { vmid, node, atMs, afterMs } = stop.event;
    if (vmid === null) return true;
    const guestTasks = tasks.get(keyOf(stop, vmid)) ?? [];
    const nodeTasks = tasks.get(keyOf(stop, null)) ?? [];
    return [...guestTasks, ...nodeTasks].some((task) =>
      explainsStop(task, { vmid, node, atMs, afterMs }, nowMs),
    );
  };
}

function toTask({ detail, vmid, node, atMs, endMs }: FleetEvent): StoppingTask {
  return { type: detail, vmid, node, startMs: atMs, endMs };
}
