import { clientMessages } from './clientMessages.ts';

/** A file on the user's machine, which may be too large for memory. */
export interface LocalFile {
  readonly name: string;
  readonly sizeBytes: number;
  /** Rejects with {@link LocalFileError}, also if the file has changed since it was selected. */
  read(offset: number, length: number): Promise<Uint8Array<ArrayBuffer>>;
}

/** A local file cannot be read. The message is for display. */
export class LocalFileError extends Error {
  constructor(name: string, cause: unknown) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    super(clientMessages.fileUnreadable({ name, reason }), { cause });
    this.name = 'LocalFileError';
  }
}
