import { createHash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { type Clock, delay } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/logger.ts';
import { isProcessRunning } from './isProcessRunning.ts';
import { hasExpired, lockHolder, tryLock, unlock } from './windowLock.ts';

/** How long a window leaves an event to each window that had the focus more recently. */
export const turnMs = 2_000;
const maxTurns = 3;

/** A window does not repeat a notification for this long either. */
const claimMs = 10 * 60_000;

export interface PopUpClaimsOptions {
  /** A folder that all of the user's windows share. */
  readonly userFolder: string;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The process of this window. */
  readonly pid?: number;
}

/**
 * Decides which of the user's windows shows the pop-up of an event. Every window that detects the event claims it, in
 * the order in which they last had the focus. So it still appears if the first lacks the connection or has turned
 * notifications off. The windows agree through files, which also works while an aggregator is down.
 */
export class PopUpClaims implements Disposable {
  readonly #options: PopUpClaimsOptions;
  readonly #pid: number;
  /** One file for each window, named after its process, with the time at which it last got the focus. */
  readonly #focusFolder: string;
  readonly #claimFolder: string;
  #focusedAtMs = 0;
  #isDisposed = false;

  constructor(options: PopUpClaimsOptions) {
    this.#options = options;
    this.#pid = options.pid ?? process.pid;
    this.#focusFolder = path.join(options.userFolder, 'focus');
    this.#claimFolder = path.join(options.userFolder, 'pop-ups');
  }

  /** Records that this window has got the focus. */
  recordFocus(): void {
    this.#focusedAtMs = this.#options.clock.now();
    try {
      mkdirSync(this.#focusFolder, { recursive: true });
      writeFileSync(path.join(this.#focusFolder, String(this.#pid)), String(this.#focusedAtMs));
    } catch (error) {
      this.#options.logger.debug('Failed to record the focus', { error });
    }
  }

  /** Resolves to whether this window should show the event. If the files cannot be used, every window shows it. */
  async claim(eventId: string): Promise<boolean> {
    try {
      const turns = Math.min(this.#countEarlierTurns(), maxTurns);
      if (turns > 0) await delay(this.#options.clock, turns * turnMs);
      if (this.#isDisposed) return false;
      for (const file of listFiles(this.#claimFolder)) if (hasExpired(file, claimMs)) unlock(file);
      const file = path.join(
        this.#claimFolder,
        createHash('sha256').update(eventId).digest('hex').slice(0, 32),
      );
      // The event has happened again.
      if (lockHolder(file) === this.#pid) unlock(file);
      return tryLock(file, claimMs, this.#pid);
    } catch (error) {
      this.#options.logger.debug('Failed to claim a notification', { error });
      return true;
    }
  }

  dispose(): void {
    this.#isDisposed = true;
    unlock(path.join(this.#focusFolder, String(this.#pid)));
  }

  /** Counts the windows that had the focus after this one, and removes the files of those that crashed. */
  #countEarlierTurns(): number {
    let count = 0;
    for (const file of listFiles(this.#focusFolder)) {
      if (!isProcessRunning(Number(path.basename(file)))) unlock(file);
      else if (Number(readFileSync(file, 'utf8')) > this.#focusedAtMs) count += 1;
    }
    return count;
  }
}

function listFiles(folder: string): string[] {
  mkdirSync(folder, { recursive: true });
  return readdirSync(folder).map((name) => path.join(folder, name));
}
