import type { Clock } from '../../../base/clock.ts';
import { deepEqual } from '../../../base/deepEqual.ts';
import type { Disposable } from '../../../base/lifecycle.ts';
import type { StoreChanges } from '../../store/changes/storeChanges.ts';
import { StoreReader, untilChanged } from '../../store/changes/storeReader.ts';
import type { Notice } from './noticeKinds.ts';

/** Lists the notices, and passes each duration after which the time alone can change them to `expireIn`. */
export type ListNotices = (expireIn: (durationMs: number) => void) => Promise<readonly Notice[]>;

export interface NoticeReaderOptions {
  readonly listNotices: ListNotices;
  readonly changes?: StoreChanges | undefined;
  readonly clock: Clock;
  readonly onDidChange: () => void;
}

/** The tables from which notices are derived. */
const tables = [
  'audit',
  'deletion_requests',
  'intent_run_items',
  'intent_runs',
  'keys',
  'node_outages',
  'restore_tests',
  'rolling_updates',
  'settings',
] as const;

const intervalMs = 2_000;

/** Keeps the notices current. Any aggregator may have caused them. */
export class NoticeReader implements Disposable {
  readonly #reader: StoreReader;
  #notices: readonly Notice[] = [];
  #isCurrent = false;

  constructor({ listNotices, changes, clock, onDidChange }: NoticeReaderOptions) {
    const read = async (): Promise<number> => {
      let validMs = untilChanged;
      const notices = await listNotices((durationMs) => {
        validMs = Math.min(validMs, durationMs);
      }).catch(() => null);
      this.#isCurrent = notices !== null;
      if (notices === null) return 0;
      if (!deepEqual(notices, this.#notices) && !this.#reader.isDisposed) {
        this.#notices = notices;
        onDidChange();
      }
      return validMs;
    };
    this.#reader = new StoreReader({ changes, tables, clock, intervalMs, read });
    void this.#reader.refresh();
  }

  get notices(): readonly Notice[] {
    return this.#notices;
  }

  /** Whether the last read succeeded. */
  get isCurrent(): boolean {
    return this.#isCurrent;
  }

  dispose(): void {
    this.#reader.dispose();
  }
}
