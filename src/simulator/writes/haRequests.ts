import { moveEffects } from '../world/ha/moveEffects.ts';
import { type SimGuest, sidOf } from '../world/model.ts';
import type { Task } from '../world/tasks.ts';
import { guestTypeLabel, type WriteContext } from './writeContext.ts';

/** Starts, stops and moves guests through HA. */

/** Starts a guest through HA. The task only sets the requested state, which the HA manager applies later. */
export function requestHaStart(context: WriteContext, guest: SimGuest): string {
  return startHaTask(context, guest, 'hastart', (task, nowMs) => {
    const sid = sidOf(guest);
    task.log.push(`Requesting HA start for ${guestTypeLabel(guest.type)} ${guest.vmid}`);
    requireNotInErrorState(context, task, guest, `set ${sid} --state started`);
    context.live.behavior.setHaResource(sid, { state: 'started' }, nowMs);
  });
}

/**
 * Stops a guest through HA. The task only queues a command. The HA manager sets the requested state when it processes
 * the command, so nothing changes while the resource is frozen. HA powers the guest off after `timeoutSeconds`.
 */
export function requestHaStop(context: WriteContext, guest: SimGuest, timeoutSeconds: number): string {
  return startHaTask(context, guest, 'hastop', (task) => {
    const sid = sidOf(guest);
    task.log.push(`Requesting HA stop for ${guestTypeLabel(guest.type)} ${guest.vmid}`);
    requireNotInErrorState(context, task, guest, `crm-command stop ${sid} ${timeoutSeconds}`);
    context.live.behavior.queueHaStop(sid, timeoutSeconds);
  });
}

/** Moves a guest through HA. The manager silently drops a request that it cannot fulfill. */
export function requestHaMove(context: WriteContext, guest: SimGuest, target: string): string {
  return startHaTask(context, guest, 'hamigrate', (task) => {
    const sid = sidOf(guest);
    const command = `migrate ${sid} ${target}`;
    task.log.push(
      `Requesting HA migration for ${guestTypeLabel(guest.type)} ${guest.vmid} to node ${target}`,
    );
    requireNotInErrorState(context, task, guest, command);
    const { store, release } = context.view.cluster;
    const { blocking } = moveEffects(store, release, sid, target);
    if (blocking.length > 0) {
      task.log.push(
        `cannot migrate resource '${sid}' to node '${target}':`,
        '',
        ...blocking.map(({ sid: other, cause }) =>
          cause === 'node-affinity'
            ? `- resource '${sid}' not allowed on target node '${target}'`
            : `- resource '${other}' on target node '${target}' in negative affinity with resource '${sid}'`,
        ),
      );
      throw new Error(`command 'ha-manager ${command}' failed: exit code 2`);
    }
    context.live.behavior.queueHaMove('migrate', sid, target);
  });
}

function requireNotInErrorState({ view }: WriteContext, task: Task, guest: SimGuest, command: string): void {
  const sid = sidOf(guest);
  if (view.cluster.store.managerStatus?.service_status[sid]?.state !== 'error') return;
  task.log.push(`service '${sid}' in error state, must be disabled and fixed first`);
  throw new Error(`command 'ha-manager ${command}' failed: exit code 255`);
}

function startHaTask(
  { view, live, user }: WriteContext,
  guest: SimGuest,
  type: string,
  run: (task: Task, nowMs: number) => void,
): string {
  return live.workers.start(
    {
      node: view.nodeOf(guest),
      type,
      id: String(guest.vmid),
      user,
      lockedVmids: [],
      durationMs: view.cluster.timings.secondMs,
      stages: [{ fraction: 1, run }],
    },
    view.nowMs,
  ).upid;
}
