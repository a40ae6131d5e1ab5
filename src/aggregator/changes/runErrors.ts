/** Another process has the run now. Whoever notices stops at once and writes nothing more about it. */
export class RunLost extends Error {
  constructor(uuid: string) {
    super(`run ${uuid} was taken over by another process`);
    this.name = 'RunLost';
  }
}

/** This process is ending while Proxmox is at work. The run is taken up again after the next start. */
export class RunInterrupted extends Error {
  constructor(what: string) {
    super(`this server stopped following ${what}`);
    this.name = 'RunInterrupted';
  }
}

/** The store failed, for example because its disk is full. The run is taken over like one whose process died. */
export class RunStoreFailure extends RunInterrupted {
  constructor(uuid: string, cause: unknown) {
    super(`run ${uuid}, because the store failed`);
    this.name = 'RunStoreFailure';
    this.cause = cause;
  }
}
