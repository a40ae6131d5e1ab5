import { createCipheriv, randomBytes } from 'node:crypto';
import type { TerminalInput } from './termproxy.ts';
import type { Area, TextScreen } from './textScreen.ts';

/** A minimal VNC server for the screens of simulated VMs. */

export interface RfbServerOptions {
  readonly name: string;
  readonly password: string;
  readonly screen: TextScreen;
  readonly input: Pick<TerminalInput, 'type'>;
  /** Called when Ctrl+Alt+Del is pressed. */
  readonly onReset: () => void;
  readonly send: (bytes: Buffer) => void;
}

/** The positions of the color channels in a 32-bit pixel. */
interface PixelFormat {
  readonly isBigEndian: boolean;
  readonly shifts: readonly [red: number, green: number, blue: number];
}

/** X11 keysyms of non-character keys. */
const keys = { backspace: 0xff08, enter: 0xff0d, delete: 0xffff };
const controlKeys = [0xffe3, 0xffe4];
const altKeys = [0xffe9, 0xffea];

const maxBufferBytes = 1024 * 1024;

type ProtocolPhase = 'version' | 'security' | 'response' | 'init' | 'open';

/** A VNC server like QEMU's: RFB 3.8 (RFC 6143) with password authentication, 32-bit pixels and raw encoding. */
export class RfbServer {
  readonly #options: RfbServerOptions;
  readonly #challenge = randomBytes(16);
  readonly #pressedKeys = new Set<number>();
  #buffer = Buffer.alloc(0);
  #phase: ProtocolPhase = 'version';
  #pixelFormat: PixelFormat = { isBigEndian: false, shifts: [16, 8, 0] };
  /** The client requested an incremental update, and nothing has changed since. */
  #isUpdateRequested = false;

  constructor(options: RfbServerOptions) {
    this.#options = options;
    options.send(Buffer.from('RFB 003.008\n'));
  }

  /** Returns false for invalid input or a wrong password, which closes the connection. */
  read(bytes: Buffer): boolean {
    this.#buffer = Buffer.concat([this.#buffer, bytes]);
    for (;;) {
      const length = this.#nextMessageLength();
      if (length === null) return false;
      if (this.#buffer.length < length || length === 0) return this.#buffer.length <= maxBufferBytes;
      const message = this.#buffer.subarray(0, length);
      this.#buffer = this.#buffer.subarray(length);
      if (!this.#handleMessage(message)) return false;
    }
  }

  /** Sends the changed area if the client is waiting for an update. */
  refresh(): void {
    if (!this.#isUpdateRequested) return;
    const area = this.#options.screen.takeChanges();
    if (area !== null) this.#sendArea(area);
  }

  /** Returns the length of the next message: 0 if more bytes are needed, `null` for an unknown message type. */
  #nextMessageLength(): number | null {
    const handshakeLengths = { version: 12, security: 1, response: 16, init: 1 } as const;
    if (this.#phase !== 'open') return handshakeLengths[this.#phase];
    const { length } = this.#buffer;
    switch (this.#buffer[0]) {
      case undefined:
        return 0;
      case 0:
        return 20;
      case 2:
        return length < 4 ? 0 : 4 + 4 * this.#buffer.readUInt16BE(2);
      case 3:
        return 10;
      case 4:
        return 8;
      case 5:
        return 6;
      case 6:
        return length < 8 ? 0 : 8 + Math.abs(this.#buffer.readInt32BE(4));
      default:
        return null;
    }
  }

  #handleMessage(message: Buffer): boolean {
    const { send, screen, name } = this.#options;
    switch (this.#phase) {
      case 'version':
        this.#phase = 'security';
        // Offers one security type: 2, VNC authentication.
        send(Buffer.from([1, 2]));
        return message.toString('latin1') === 'RFB 003.008\n';
      case 'security':
        this.#phase = 'response';
        send(this.#challenge);
        return message[0] === 2;
      case 'response': {
        if (!message.equals(vncResponse(this.#options.password, this.#challenge))) {
          const reason = Buffer.from('Authentication failed');
          send(Buffer.concat([Buffer.from([0, 0, 0, 1, 0, 0, 0, reason.length]), reason]));
          return false;
        }
        this.#phase = 'init';
        send(Buffer.alloc(4));
        return true;
      }
      case 'init': {
        this.#phase = 'open';
        const title = Buffer.from(name);
        const header = Buffer.alloc(24);
        header.writeUInt16BE(screen.width, 0);
        header.writeUInt16BE(screen.height, 2);
        // 32 bits per pixel, depth 24, true color with 8 bits per channel.
        header.set([32, 24, 0, 1, 0, 255, 0, 255, 0, 255, 16, 8, 0], 4);
        header.writeUInt32BE(title.length, 20);
        send(Buffer.concat([header, title]));
        return true;
      }
      case 'open':
        return this.#handleClientMessage(message);
    }
  }

  #handleClientMessage(message: Buffer): boolean {
    const { screen } = this.#options;
    if (message[0] === 0) {
      if (message[4] !== 32) return false;
      this.#pixelFormat = {
        isBigEndian: message[6] === 1,
        shifts: [message[14] ?? 0, message[15] ?? 0, message[16] ?? 0],
      };
    } else if (message[0] === 3) {
      const isIncremental = message[1] === 1;
      const changes = screen.takeChanges();
      const area = isIncremental ? changes : { top: 0, height: screen.height };
      this.#isUpdateRequested = area === null;
      if (area !== null) this.#sendArea(area);
    } else if (message[0] === 4) {
      this.#handleKey(message.readUInt32BE(4), message[1] === 1);
      this.refresh();
    }
    return true;
  }

  #sendArea({ top, height }: Area): void {
    const { screen, send } = this.#options;
    this.#isUpdateRequested = false;
    const pixels = screen.pixels({ top, height });
    const bytes = Buffer.alloc(16 + pixels.length * 4);
    bytes.writeUInt16BE(1, 2);
    bytes.writeUInt16BE(top, 6);
    bytes.writeUInt16BE(screen.width, 8);
    bytes.writeUInt16BE(height, 10);
    const [red, green, blue] = this.#pixelFormat.shifts;
    for (const [index, color] of pixels.entries()) {
      const value =
        (((color >> 16) & 255) << red) | (((color >> 8) & 255) << green) | ((color & 255) << blue);
      if (this.#pixelFormat.isBigEndian) bytes.writeInt32BE(value, 16 + index * 4);
      else bytes.writeInt32LE(value, 16 + index * 4);
    }
    send(bytes);
  }

  #handleKey(key: number, isDown: boolean): void {
    if (!isDown) {
      this.#pressedKeys.delete(key);
      return;
    }
    this.#pressedKeys.add(key);
    const isPressed = (keysyms: readonly number[]): boolean =>
      keysyms.some((keysym) => this.#pressedKeys.has(keysym));
    const { input, onReset } = this.#options;
    if (key === keys.delete && isPressed(controlKeys) && isPressed(altKeys)) onReset();
    else if (key === keys.enter) input.type('\r');
    else if (key === keys.backspace) input.type('\x7f');
    else if (key >= 0x20 && key <= 0xff)
      input.type(String.fromCharCode(isPressed(controlKeys) ? key & 0x1f : key));
  }
}

/** Returns the expected response to a challenge: DES with the bits of each key byte reversed. */
function vncResponse(password: string, challenge: Buffer): Buffer {
  const key = Buffer.alloc(8);
  key.write(password, 'latin1');
  for (const [index, byte] of key.entries())
    key[index] = Number.parseInt(byte.toString(2).padStart(8, '0').split('').reverse().join(''), 2);
  // Triple DES with one repeated key equals single DES, which OpenSSL no longer provides.
  // Electron knows the ECB mode only by this name.
  const cipher = createCipheriv('des-ede3', Buffer.concat([key, key, key]), null).setAutoPadding(false);
  return Buffer.concat([cipher.update(challenge), cipher.final()]);
}
