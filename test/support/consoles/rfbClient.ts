import { createCipheriv } from 'node:crypto';
import type { SocketReader } from './socketReader.ts';

/** A minimal RFB (VNC) client that reads a VM's screen and sends keys. */
export class RfbClient {
  readonly #reader: SocketReader;
  width = 0;
  height = 0;
  name = '';

  constructor(reader: SocketReader) {
    this.#reader = reader;
  }

  /** Authenticates and returns the server's security result, which is 0 on success. */
  async authenticate(password: string): Promise<number> {
    const { socket } = this.#reader;
    await this.#reader.take(12);
    socket.send(Buffer.from('RFB 003.008\n'));
    const [count = 0] = await this.#reader.take(1);
    const kinds = await this.#reader.take(count);
    socket.send(kinds.subarray(0, 1));
    socket.send(encryptChallenge(await this.#reader.take(16), password));
    const result = (await this.#reader.take(4)).readUInt32BE();
    if (result !== 0) return result;
    socket.send(Buffer.from([1]));
    const head = await this.#reader.take(24);
    this.width = head.readUInt16BE(0);
    this.height = head.readUInt16BE(2);
    this.name = (await this.#reader.take(head.readUInt32BE(20))).toString();
    return 0;
  }

  /** Requests a screen update: either the pixels that changed since the last one, or all of them. */
  async requestUpdate(isIncremental: boolean): Promise<{ readonly top: number; readonly pixels: Buffer }> {
    const request = Buffer.alloc(10);
    request.set([3, isIncremental ? 1 : 0]);
    request.writeUInt16BE(this.width, 6);
    request.writeUInt16BE(this.height, 8);
    this.#reader.socket.send(request);
    const head = await this.#reader.take(16);
    const pixels = await this.#reader.take(head.readUInt16BE(8) * head.readUInt16BE(10) * 4);
    return { top: head.readUInt16BE(6), pixels };
  }

  press(...keys: readonly number[]): void {
    for (const isDown of [1, 0])
      for (const key of keys) {
        const message = Buffer.from([4, isDown, 0, 0, 0, 0, 0, 0]);
        message.writeUInt32BE(key, 4);
        this.#reader.socket.send(message);
      }
  }
}

function encryptChallenge(challenge: Buffer, password: string): Buffer {
  const key = Buffer.from(password.padEnd(8, '\0').slice(0, 8), 'latin1').map((byte) => {
    let reversed = 0;
    for (let bit = 0; bit < 8; bit += 1) reversed |= ((byte >> bit) & 1) << (7 - bit);
    return reversed;
  });
  const cipher = createCipheriv('des-ede3-ecb', Buffer.concat([key, key, key]), null).setAutoPadding(false);
  return cipher.update(challenge);
}
