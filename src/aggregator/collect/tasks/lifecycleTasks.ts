import type { Guest } from '../../../contract/model/guests/guest.ts';
import { hasTaskSucceeded } from './taskTypes.ts';

/**
 * Decides what a task says about which guest has a VMID.
 *
 * A clone's task has the VMID of its source, and only its log can name the new one. A restore is a `restore` task
 * whether or not it overwrites a guest.
 */

/** A task of any list. It has no status while it is running. */
interface Task {
  readonly type: string;
  readonly status: string | null;
}

/** How a task puts a guest under a VMID, or removes one. */
export type LifecycleAction = 'create' | 'restore' | 'clone' | 'destroy';

/** Returns the type of the task that performs an action on a VM or a container. */
export function lifecycleTaskType(kind: 'qemu' | 'lxc', action: LifecycleAction): string {
  return `${kind === 'qemu' ? 'qm' : 'vz'}${action}`;
}

/** Returns the task types of an action, for VMs and for containers. */
export function lifecycleTaskTypes(action: LifecycleAction): string[] {
  return [lifecycleTaskType('qemu', action), lifecycleTaskType('lxc', action)];
}

const actionsByType = new Map(
  (['create', 'restore', 'clone', 'destroy'] as const).flatMap((action) =>
    lifecycleTaskTypes(action).map((type) => [type, action] as const),
  ),
);

/** Whether a task was started for one of these actions, whatever its result. A failed one may have done a part of it. */
export function attempts(task: Pick<Task, 'type'> | undefined, ...actions: LifecycleAction[]): boolean {
  const action = task && actionsByType.get(task.type);
  return action !== undefined && actions.includes(action);
}

/** Whether a task has completed one of these actions. Warnings are usual, as for a container without nesting. */
export function hasCompleted(task: Task | undefined, ...actions: LifecycleAction[]): boolean {
  return task !== undefined && attempts(task, ...actions) && hasTaskSucceeded(task);
}

/** Whether a task has put another guest, or none, under its VMID, or is doing so. */
export function replacesGuest(task: Task): boolean {
  return attempts(task, 'create', 'restore', 'destroy') && (task.status === null || hasTaskSucceeded(task));
}

/** A migration from another cluster arrives through a tunnel. Like a restore, it brings a guest that existed before. */
const tunnelTypes = ['qmtunnel', 'vzmtunnel'];

/** Returns how a task has changed which guest has a VMID, or is doing so. A guest exists until its deletion has succeeded. */
export function lifecycleOf(
  task: Task,
):
  | { readonly action: LifecycleAction; readonly kind: 'qemu' | 'lxc'; readonly isMigration: boolean }
  | undefined {
  const isMigration = tunnelTypes.includes(task.type);
  const action = isMigration ? 'restore' : actionsByType.get(task.type);
  if (action === undefined || !(hasTaskSucceeded(task) || (task.status === null && action !== 'destroy')))
    return undefined;
  return { action, kind: task.type.startsWith('qm') ? 'qemu' : 'lxc', isMigration };
}

/** Whether a guest's configuration is still a placeholder. A failed creation removes it without a deletion task. */
export function isBeingCreated({ lock }: Pick<Guest, 'lock'>): boolean {
  return lock === 'create' || lock === 'clone';
}
