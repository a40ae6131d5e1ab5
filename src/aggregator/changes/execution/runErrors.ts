/** Errors that make a process stop working on a run. */

/** Another process has taken over the run. This process must stop immediately and write nothing more about it. */
export class RunOwnershipLostError extends Error {
  constructor(uuid: string) {
    super(`run ${uuid} was taken over by another process`);
    this.name = 'RunOwnershipLostError';
  }
}

/** This process is shutting down while Proxmox is still working. The run is recovered after the next start. */
export class RunInterruptedError extends Error {
  constructor(subject: string) {
    super(`the aggregator stopped following ${subject}`);
    this.name = 'RunInterruptedError';
  }
}

/** The store failed, for example because its disk is full. The run is taken over like one whose process died. */
export class RunStoreError extends RunInterruptedError {
  constructor(uuid: string, cause: unknown) {
    super(`run ${uuid}, because the store failed`);
    this.name = 'RunStoreError';
    this.cause = cause;
  }
}
