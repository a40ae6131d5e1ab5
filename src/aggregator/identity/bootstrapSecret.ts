import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Disposable } from '../../base/lifecycle.ts';
import { hashKey, matchesDigest } from '../store/accounts/keyFormat.ts';

/**
 * The secret that is required to register the first API key over HTTP. It is written to a file that only the owner of
 * this process can read, because any local program can connect to the loopback address.
 */
export class BootstrapSecret implements Disposable {
  /** The path of the file with the secret. */
  readonly file: string;
  readonly #digest: string;

  /**
   * @param folder defaults to systemd's runtime directory, because a service's `/tmp` may be private.
   * @throws if the file cannot be written.
   */
  constructor(folder: string = process.env.RUNTIME_DIRECTORY || tmpdir()) {
    const secret = randomBytes(32).toString('base64url');
    this.#digest = hashKey(secret);
    this.file = path.join(mkdtempSync(path.join(folder, 'proxbox-first-key-')), 'secret');
    writeFileSync(this.file, `${secret}\n`, { mode: 0o600, flag: 'wx' });
  }

  /** Compares in constant time. */
  matches(presented: string): boolean {
    return matchesDigest(presented.trim(), this.#digest);
  }

  dispose(): void {
    rmSync(path.dirname(this.file), { recursive: true, force: true });
  }
}
