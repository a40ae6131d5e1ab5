import { createCipheriv, createDecipheriv, createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import type { Socket } from 'node:net';
import type * as z from 'zod';
import { systemClock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { parseJson } from '../../base/parseJson.ts';

/*
 * An authenticated and encrypted channel between a window and a shared aggregator, which both hold the same key. Each
 * frame is one line of Base64:
 *
 * 1. The window sends a random challenge.
 * 2. The aggregator sends its own challenge, and an HMAC of both.
 * 3. The window verifies it, and sends a different HMAC of both.
 * 4. Messages follow as JSON, encrypted with AES-256-GCM under one key for each direction.
 *
 * Windows and aggregators of different versions meet here, so this format must not change.
 */

type Role = 'window' | 'aggregator';

const challengeBytes = 32;
const tagBytes = 16;
/** How long the other side may take to prove that it has the key. */
export const handshakeTimeoutMs = 10_000;
const maxHandshakeLength = 1_024;
const maxMessageLength = 8 * 1024 * 1024;

export interface SecureChannel<Incoming, Outgoing> extends Disposable {
  /** Does nothing after the channel has closed. */
  send(message: Outgoing): void;
  /** Returns the next message, or `null` once the channel has closed. It skips messages that the schema rejects. */
  receive(): Promise<Incoming | null>;
}

/** Performs the handshake. Closes the socket and returns `null` unless the other side proves in time that it has the key. */
export async function openSecureChannel<Incoming, Outgoing>(
  socket: Socket,
  role: Role,
  key: string,
  schema: z.ZodType<Incoming>,
): Promise<SecureChannel<Incoming, Outgoing> | null> {
  const frames = new Frames(socket);
  const timer = systemClock.setTimeout(() => socket.destroy(), handshakeTimeoutMs);
  const derive = await (role === 'window' ? greetAggregator : greetWindow)(frames, key);
  timer.dispose();
  if (derive === null) {
    socket.destroy();
    return null;
  }
  frames.maxLength = maxMessageLength;
  const outgoing = new MessageCipher(derive(`${role} messages`));
  const incoming = new MessageCipher(derive(`${role === 'window' ? 'aggregator' : 'window'} messages`));
  return {
    send: (message) => frames.write(outgoing.encrypt(JSON.stringify(message))),
    async receive() {
      for (;;) {
        const frame = await frames.read();
        const text = frame === null ? null : incoming.decrypt(frame);
        if (text === null) {
          socket.destroy();
          return null;
        }
        const parsed = schema.safeParse(parseJson(text));
        if (parsed.success) return parsed.data;
      }
    },
    dispose: () => socket.destroySoon(),
  };
}

/** Derives 32 bytes for one purpose from the key and both challenges. */
type Derive = (purpose: string) => Buffer;

async function greetAggregator(frames: Frames, key: string): Promise<Derive | null> {
  const own = randomBytes(challengeBytes);
  frames.write(own);
  const reply = await frames.read();
  if (reply === null) return null;
  const derive = createDerive(key, own, reply.subarray(0, challengeBytes));
  if (!isEqual(reply.subarray(challengeBytes), derive('aggregator proof'))) return null;
  frames.write(derive('window proof'));
  return derive;
}

async function greetWindow(frames: Frames, key: string): Promise<Derive | null> {
  const challenge = await frames.read();
  if (challenge?.length !== challengeBytes) return null;
  const own = randomBytes(challengeBytes);
  const derive = createDerive(key, challenge, own);
  frames.write(Buffer.concat([own, derive('aggregator proof')]));
  const proof = await frames.read();
  return proof !== null && isEqual(proof, derive('window proof')) ? derive : null;
}

function createDerive(key: string, windowChallenge: Buffer, aggregatorChallenge: Buffer): Derive {
  return (purpose) =>
    createHmac('sha256', key).update(windowChallenge).update(aggregatorChallenge).update(purpose).digest();
}

function isEqual(a: Buffer, b: Buffer): boolean {
  return a.length === b.length && timingSafeEqual(a, b);
}

/** Encrypts or decrypts the messages of one direction. Their count is the nonce, so none can be replayed or left out. */
class MessageCipher {
  readonly #key: Buffer;
  #count = 0n;

  constructor(key: Buffer) {
    this.#key = key;
  }

  encrypt(text: string): Buffer {
    const cipher = createCipheriv('aes-256-gcm', this.#key, this.#nextNonce());
    return Buffer.concat([cipher.update(text, 'utf8'), cipher.final(), cipher.getAuthTag()]);
  }

  /** Returns `null` for a frame that the other side did not send. */
  decrypt(frame: Buffer): string | null {
    try {
      const cipher = createDecipheriv('aes-256-gcm', this.#key, this.#nextNonce(), {
        authTagLength: tagBytes,
      });
      cipher.setAuthTag(frame.subarray(-tagBytes));
      return Buffer.concat([cipher.update(frame.subarray(0, -tagBytes)), cipher.final()]).toString();
    } catch {
      return null;
    }
  }

  #nextNonce(): Buffer {
    const nonce = Buffer.alloc(12);
    nonce.writeBigUInt64BE(this.#count++);
    return nonce;
  }
}

/** Reads and writes lines of Base64. */
class Frames {
  maxLength = maxHandshakeLength;
  readonly #socket: Socket;
  readonly #chunks: AsyncIterator<string>;
  #text = '';

  constructor(socket: Socket) {
    this.#socket = socket.on('error', () => undefined);
    this.#chunks = socket.setEncoding('latin1')[Symbol.asyncIterator]();
  }

  write(frame: Buffer): void {
    if (this.#socket.writable) this.#socket.write(`${frame.toString('base64')}\n`);
  }

  /** Returns `null` if the socket has closed, or the frame is too long. */
  async read(): Promise<Buffer | null> {
    while (!this.#text.includes('\n')) {
      if (this.#text.length > this.maxLength) return null;
      const chunk = await this.#chunks.next().catch(() => null);
      if (chunk === null || chunk.done === true) return null;
      this.#text += chunk.value;
    }
    const end = this.#text.indexOf('\n');
    const frame = Buffer.from(this.#text.slice(0, end), 'base64');
    this.#text = this.#text.slice(end + 1);
    return frame;
  }
}
