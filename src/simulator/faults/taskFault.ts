import * as z from 'zod';

/** The faults that can be injected into writes, and into the tasks that writes or HA start. */
const taskFaultKinds = [
  /** The task fails halfway and cleans up. */
  'fail',
  /** The task is stopped halfway. */
  'stop',
  /** The worker dies halfway, without cleanup or a final log line. */
  'die',
  /** The task takes longer. */
  'slow',
  /** The task ends with a warning. */
  'warn',
  /** The call fails although its task runs. The node lists the task only after it has ended. */
  'unlisted',
  /** The call is rejected before anything is changed. */
  'refuse',
  /** One setting of a configuration change is rejected and the others are applied. A destroy stops between two disks. */
  'partly',
] as const;

/** A fault that affects writes. */
export const taskFaultSchema = z.strictObject({
  kind: z.enum(taskFaultKinds),
  /** Only tasks of this type, such as `qmclone`. */
  type: z.string().min(1).optional(),
  /** Only tasks for this guest. */
  vmid: z.int().min(100).optional(),
  /** The text of the error, warning or rejection. */
  error: z.string().min(1).max(500).optional(),
  /** The HTTP status of a rejected call. Defaults to 500. */
  status: z.int().min(400).max(599).optional(),
  /**
   * For `partly`: the configuration key to reject or, for a destroy task, the key of the disk at which it stops.
   * Defaults to the last key or disk.
   */
  key: z.string().min(1).optional(),
  /** How many times longer a slow task takes. */
  factor: z.number().min(1).max(10_000).optional(),
  /** The number of tasks to affect. Unlimited when absent. */
  times: z.int().min(1).optional(),
});

export type TaskFault = z.infer<typeof taskFaultSchema>;

/** The fraction of a task's duration after which a fault ends it. */
export const failAtFraction = 0.5;

/**
 * Returns the exit status of a task that a fault ended.
 *
 * @param interrupted the status of a task that was stopped
 */
export function failureStatus({ kind, error }: TaskFault, interrupted: string): string {
  if (error !== undefined) return error;
  if (kind === 'stop') return interrupted;
  return kind === 'die' ? 'unexpected status' : 'command failed: got signal 9';
}

const failureKinds: ReadonlySet<TaskFault['kind']> = new Set(['fail', 'stop', 'die']);

/** The error of a node that could not record a task that it started. */
export const taskListLockError = "can't lock file '/var/log/pve/tasks/.active.lock' - got timeout";

/** The task faults of one cluster, newest first. */
export class TaskFaults {
  #faults: { readonly fault: TaskFault; remaining: number }[] = [];

  add(fault: TaskFault): void {
    this.#faults.unshift({ fault, remaining: fault.times ?? Number.POSITIVE_INFINITY });
  }

  clear(): void {
    this.#faults = [];
  }

  /**
   * Returns and consumes the newest fault that matches the type of a new task and one of its VMIDs. `anyFailure`
   * matches any fault that ends the task.
   */
  take(
    kind: TaskFault['kind'] | 'anyFailure',
    type: string,
    ...vmids: readonly (number | undefined)[]
  ): TaskFault | null {
    const found = this.#faults.find(
      ({ fault }) =>
        (fault.kind === kind || (kind === 'anyFailure' && failureKinds.has(fault.kind))) &&
        (fault.type === undefined || fault.type === type) &&
        (fault.vmid === undefined || vmids.includes(fault.vmid)),
    );
    if (found === undefined) return null;
    found.remaining -= 1;
    this.#faults = this.#faults.filter(({ remaining }) => remaining > 0);
    return found.fault;
  }

  get list(): readonly TaskFault[] {
    return this.#faults.map(({ fault }) => fault);
  }
}
