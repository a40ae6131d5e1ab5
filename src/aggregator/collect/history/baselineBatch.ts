import type { Clock } from '../../../base/clock.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import type { HistoryStore, SettingsBaseline } from '../../store/records/historyStore.ts';

/** How long settings wait for their commit. If the process ends meanwhile, they are read again after its start. */
const commitDelayMs = 10_000;

export interface BaselineBatchOptions {
  readonly cluster: string;
  readonly store: HistoryStore;
  readonly clock: Clock;
  /** Receives the guests whose settings were not stored, because the store failed or already had some. */
  readonly onDidSkip: (vmids: readonly number[]) => void;
}

/** Collects the first settings of many guests, and stores them in one commit. */
export class BaselineBatch implements Disposable {
  readonly #options: BaselineBatchOptions;
  #baselines = new Map<number, SettingsBaseline>();
  #timer: Disposable | null = null;
  #lastCommit: Promise<void> = Promise.resolve();
  #isDisposed = false;

  constructor(options: BaselineBatchOptions) {
    this.#options = options;
  }

  add(vmid: number, baseline: SettingsBaseline): void {
    if (this.#isDisposed) return;
    this.#baselines.set(vmid, baseline);
    this.#timer ??= this.#options.clock.setTimeout(() => this.#commit(), commitDelayMs);
  }

  /** Resolves when no settings of this guest are waiting. Never rejects. */
  flush(vmid: number): Promise<void> {
    if (this.#baselines.has(vmid)) this.#commit();
    return this.#lastCommit;
  }

  dispose(): void {
    this.#isDisposed = true;
    this.#timer?.dispose();
  }

  #commit(): void {
    const { cluster, store, onDidSkip } = this.#options;
    const baselines = this.#baselines;
    this.#baselines = new Map();
    this.#timer?.dispose();
    this.#timer = null;
    this.#lastCommit = this.#lastCommit
      .then(() => store.addBaselines(cluster, baselines))
      .then(onDidSkip, () => onDidSkip([...baselines.keys()]));
  }
}
