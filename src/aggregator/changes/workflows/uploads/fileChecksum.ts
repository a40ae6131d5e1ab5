import { createHash, type Hash } from 'node:crypto';
import { checksumAlgorithms } from '../../../../contract/operate/downloads.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import { uploadMessages } from './uploadMessages.ts';

/**
 * Hashes a file as it passes. Proxmox could verify it too, but would do so between the last check of the name and its
 * copy, and overwrite a file that appears in those minutes.
 */
export class FileChecksum {
  readonly #expected: string | undefined;
  readonly #sha256 = createHash('sha256');
  readonly #other: Hash | null;

  constructor(expected: string | undefined) {
    const algorithm = checksumAlgorithms[expected?.length ?? 0] ?? 'sha256';
    this.#expected = expected?.toLowerCase();
    this.#other = algorithm === 'sha256' ? null : createHash(algorithm);
  }

  update(bytes: Uint8Array): void {
    this.#sha256.update(bytes);
    this.#other?.update(bytes);
  }

  /** Returns the SHA-256 checksum. Throws `ChangeRejectedError` if the file does not have the expected checksum. */
  verify(): string {
    const sha256 = this.#sha256.digest('hex');
    const actual = this.#other?.digest('hex') ?? sha256;
    const expected = this.#expected ?? actual;
    if (actual !== expected)
      throw new ChangeRejectedError(
        422,
        'checksum_mismatch',
        uploadMessages.checksumMismatch({ actual, expected }),
      );
    return sha256;
  }
}
