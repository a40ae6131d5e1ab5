import { Emitter } from '../../../base/event.ts';
import type { FleetError } from '../../../contract/model/fleetError.ts';
import type { ClusterTask } from '../../store/records/historyStore.ts';
import { toClusterTasks } from '../../store/records/taskEvents.ts';
import type { AccessSubject } from '../access/accessSubject.ts';
import type { ListResult } from '../collector.ts';
import type { Subject, SubjectContext, SubjectInputs } from '../subject.ts';

/** The tasks of one cluster. */
export class TaskHistory implements Subject {
  readonly #read = new Emitter<readonly ClusterTask[]>();
  readonly #polled = new Emitter<readonly ClusterTask[]>();
  readonly #failed = new Emitter<FleetError>();
  /** Fires whenever the cluster's task list was read. It may hold only the credential's own tasks. */
  readonly onDidRead = this.#read.event;
  /** Fires for each scheduled read of that list, if it holds the tasks of all users. */
  readonly onDidPoll = this.#polled.event;
  readonly onDidFail = this.#failed.event;
  readonly #access: AccessSubject;
  #error: FleetError | null = null;

  constructor({ reader, clock }: SubjectContext, access: AccessSubject) {
    this.#access = access;
    reader.onDidRead(({ list, result }) => {
      if (list !== 'tasks') return;
      this.#recordError(result.state === 'failed' ? result.error : null, clock.now());
      if (result.state === 'failed') this.#failed.fire(result.error);
      if (result.state === 'read') this.#read.fire(toClusterTasks(result.rows));
    });
  }

  /** Processes a scheduled read of the cluster's task list. */
  recordPoll(result: ListResult): void {
    if (result.state === 'read' && !this.#access.areTasksHidden)
      this.#polled.fire(toClusterTasks(result.rows));
  }

  inputs(): SubjectInputs {
    return { metadata: { taskListError: this.#error } };
  }

  #recordError(error: FleetError | null, nowMs: number): void {
    // A server that does not implement the list, such as a filtering proxy, is not failing.
    const isFailure = error !== null && error.httpStatus !== 501 && error.httpStatus !== 404;
    this.#error = isFailure ? { ...error, sinceMs: this.#error?.sinceMs ?? nowMs } : null;
  }
}
