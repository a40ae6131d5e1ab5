import { randomUUID } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { hostMessages } from '../../ui/host/hostMessages.ts';

/**
 * Detects that another window has stored secrets since this one was loaded. In a browser, each window writes back its
 * own copy of all secrets, which would discard those stored elsewhere. The marker file contains a random ID of the
 * last write, and no secret.
 */
export class SecretWriteGuard {
  readonly #folder: string;
  #lastSeenWriteId: string | null;

  /** @param folder a folder that all of the user's windows share. */
  constructor(folder: string) {
    this.#folder = folder;
    this.#lastSeenWriteId = this.#read();
  }

  /** Whether another window has stored secrets that this one does not have. */
  get isOutdated(): boolean {
    return this.#read() !== this.#lastSeenWriteId;
  }

  /** Throws if storing a secret now would discard what another window has stored. */
  assertWritable(): void {
    if (this.isOutdated) throw new Error(hostMessages.secretsChangedElsewhere());
  }

  /** Records that this window has stored secrets, so that other windows can detect it. */
  recordWrite(): void {
    this.#lastSeenWriteId = randomUUID();
    mkdirSync(this.#folder, { recursive: true });
    writeFileSync(this.#file, this.#lastSeenWriteId);
  }

  get #file(): string {
    return path.join(this.#folder, 'last-secret-store');
  }

  #read(): string | null {
    try {
      return readFileSync(this.#file, 'utf8');
    } catch {
      // No window has stored a secret yet.
      return null;
    }
  }
}
