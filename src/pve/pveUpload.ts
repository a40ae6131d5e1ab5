import { randomBytes } from 'node:crypto';
import { PassThrough, type Readable } from 'node:stream';
import type { Clock } from '../base/clock.ts';
import type { Disposable } from '../base/lifecycle.ts';
import { HttpFailure } from '../http/httpFailure.ts';
import { nodePath } from './api/paths.ts';
import { pveMessages } from './pveMessages.ts';

/** Streams a file to Proxmox's upload call. */

/** A file and its destination. The name must consist of the characters that Proxmox keeps. */
export interface UploadTarget {
  readonly node: string;
  readonly storage: string;
  readonly content: 'iso' | 'vztmpl' | 'import';
  readonly filename: string;
  readonly sizeBytes: number;
}

export interface PveUploads {
  /** Opens an upload on a connection of its own. Rejects with `HttpFailure`. */
  openUpload(target: UploadTarget): Promise<PveUpload>;
}

/** A connection for one request. Disposing it makes `post` reject. */
export interface UploadConnection extends Disposable {
  readonly endpoint: string;
  post(path: string, headers: Readonly<Record<string, string>>, body: Readable): Promise<unknown>;
}

/** pveproxy closes a connection after 5s without data, so some bytes are held back, and sent singly during a pause. */
const heldBytes = 256;
const keepAliveIntervalMs = 1_000;

/** pveproxy itself waits 30s for pvedaemon. */
const replyTimeoutMs = 60_000;

/** Proxmox starts its task as soon as it reads these characters after the boundary. */
const terminator = '--\r\n';

/**
 * One upload. Nothing reaches the storage before {@link commit}. If it is disposed earlier, the node deletes its
 * temporary file.
 */
export class PveUpload implements Disposable {
  readonly #body = new PassThrough();
  readonly #connection: UploadConnection;
  readonly #clock: Clock;
  readonly #delimiter: Buffer;
  readonly #reply: Promise<unknown>;
  #held: Uint8Array = new Uint8Array();
  #remainingBytes: number;
  #timer: Disposable | null = null;
  #failure: unknown = null;
  #rejectWrite: ((failure: unknown) => void) | null = null;

  constructor(target: UploadTarget, connection: UploadConnection, clock: Clock) {
    const boundary = randomBytes(32).toString('hex');
    const field = `--${boundary}\r\nContent-Disposition: form-data; name=`;
    // Proxmox needs the fields in this order.
    const head = `${field}"content"\r\n\r\n${target.content}\r\n${field}"filename"; filename="${target.filename}"\r\n\r\n`;
    this.#connection = connection;
    this.#clock = clock;
    this.#delimiter = Buffer.from(`\r\n--${boundary}`);
    this.#remainingBytes = target.sizeBytes;
    // The reply reports the same error.
    this.#body.on('error', () => undefined).write(head);
    this.#reply = connection.post(
      `${nodePath(target.node)}/storage/${target.storage}/upload`,
      {
        'content-type': `multipart/form-data; boundary=${boundary}`,
        'content-length': String(head.length + target.sizeBytes + this.#delimiter.length + terminator.length),
      },
      this.#body,
    );
    this.#reply.then(
      () => this.#close(new HttpFailure('unexpectedShape', connection.endpoint, pveMessages.uploadEnded())),
      (error: unknown) => this.#close(error),
    );
  }

  /** Sends the next bytes, and resolves when there is room for more. Rejects with `HttpFailure`. */
  async write(bytes: Uint8Array): Promise<void> {
    this.requireOpen();
    this.#remainingBytes -= bytes.length;
    const pending = Buffer.concat([
      this.#held,
      bytes,
      ...(this.#remainingBytes === 0 ? [this.#delimiter] : []),
    ]);
    this.#held = Buffer.from(pending.subarray(-heldBytes));
    if (this.#timer === null) this.#keepAlive();
    await new Promise<void>((resolve, reject) => {
      this.#rejectWrite = reject;
      this.#body.write(pending.subarray(0, -heldBytes), (error) => error ?? resolve());
    });
  }

  /** Throws the `HttpFailure` that has ended the request, if any. */
  requireOpen(): void {
    if (this.#failure !== null) throw this.#failure;
  }

  /** Completes the request, and returns its UPID. Proxmox then overwrites any file with the same name. */
  commit(): Promise<unknown> {
    this.#timer?.dispose();
    this.#timer = this.#clock.setTimeout(() => this.dispose(), replyTimeoutMs);
    this.#body.end(Buffer.concat([this.#held, Buffer.from(terminator)]));
    return this.#reply;
  }

  dispose(): void {
    this.#timer?.dispose();
    this.#connection.dispose();
  }

  #close(failure: unknown): void {
    this.#failure = failure;
    this.#rejectWrite?.(failure);
    this.dispose();
  }

  #keepAlive(): void {
    this.#timer = this.#clock.setTimeout(() => {
      this.#body.write(this.#held.subarray(0, 1));
      this.#held = this.#held.subarray(1);
      this.#keepAlive();
    }, keepAliveIntervalMs);
  }
}
