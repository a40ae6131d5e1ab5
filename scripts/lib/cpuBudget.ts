interface Request {
  readonly cores: number;
  readonly rank: number;
  readonly start: () => void;
}

/** Runs as many jobs at a time as fit into a number of processor cores. */
export class CpuBudget {
  readonly #cores: number;
  readonly #waiting: Request[] = [];
  readonly #running = new Set<Request>();

  constructor(cores: number) {
    this.#cores = cores;
  }

  /**
   * Runs a job as soon as its cores are free. A job that exceeds the whole budget runs alone.
   *
   * @param cores the average number of cores that the job keeps busy; below 1 if it mostly waits
   * @param rank jobs start in ascending order of rank, so that small jobs cannot delay a large one
   */
  async run<T>({ cores, rank }: Pick<Request, 'cores' | 'rank'>, job: () => Promise<T>): Promise<T> {
    let start = (): void => undefined;
    const started = new Promise<void>((resolve) => {
      start = resolve;
    });
    const request = { cores, rank, start };
    this.#waiting.push(request);
    this.#waiting.sort((a, b) => a.rank - b.rank);
    // Deferred, so that jobs that are submitted together start by rank.
    setImmediate(() => this.#startWaiting());
    await started;
    try {
      return await job();
    } finally {
      this.#running.delete(request);
      this.#startWaiting();
    }
  }

  #startWaiting(): void {
    for (let next = this.#waiting[0]; next !== undefined; next = this.#waiting[0]) {
      const usedCores = [...this.#running].reduce((sum, { cores }) => sum + cores, 0);
      if (this.#running.size > 0 && usedCores + next.cores > this.#cores) return;
      this.#waiting.shift();
      this.#running.add(next);
      next.start();
    }
  }
}
