const maxBufferBytes = 1024 * 1024;

export interface TerminalInput {
  type(text: string): void;
  resize(columns: number, rows: number): void;
}

/**
 * Parses client input for Proxmox's termproxy: first a `user:ticket` line, then `0:LENGTH:DATA` for input,
 * `1:COLUMNS:ROWS:` for a resize and `2` as a keepalive. WebSocket message boundaries are irrelevant.
 */
export class TermproxyReader {
  #buffer = Buffer.alloc(0);
  #isAuthenticated = false;
  readonly #isAuthorized: (line: string) => boolean;
  readonly #open: () => TerminalInput;
  #input: TerminalInput | null = null;

  /**
   * @param isAuthorized validates the first line
   * @param open is called once after successful authentication
   */
  constructor(isAuthorized: (line: string) => boolean, open: () => TerminalInput) {
    this.#isAuthorized = isAuthorized;
    this.#open = open;
  }

  /** Returns false for invalid input, on which the real process closes the connection. */
  read(bytes: Buffer): boolean {
    this.#buffer = Buffer.concat([this.#buffer, bytes]);
    if (!this.#isAuthenticated) {
      const end = this.#buffer.indexOf('\n');
      if (end < 0) return this.#buffer.length <= maxBufferBytes;
      if (
        !this.#isAuthorized(
          this.#consume(end + 1)
            .toString('utf8')
            .trimEnd(),
        )
      )
        return false;
      this.#isAuthenticated = true;
      this.#input = this.#open();
    }
    for (;;) {
      const result = this.#readMessage();
      if (result !== 'consumed') return result === 'incomplete' && this.#buffer.length <= maxBufferBytes;
    }
  }

  #readMessage(): 'consumed' | 'incomplete' | 'invalid' {
    if (this.#buffer.length === 0) return 'incomplete';
    // Headers are short; only input data can be longer.
    const header = this.#buffer.toString('latin1', 0, 24);
    if (header.startsWith('2')) {
      this.#consume(1);
      return 'consumed';
    }
    const size = /^1:(\d{1,5}):(\d{1,5}):/.exec(header);
    if (size !== null) {
      this.#consume(size[0].length);
      this.#input?.resize(Number(size[1]), Number(size[2]));
      return 'consumed';
    }
    const input = /^0:(\d{1,8}):/.exec(header);
    if (input === null)
      return /^(?:0(?::\d{0,8})?|1(?::\d{0,5}){0,2})$/.test(header) ? 'incomplete' : 'invalid';
    const length = Number(input[1]);
    if (this.#buffer.length < input[0].length + length) return 'incomplete';
    this.#consume(input[0].length);
    this.#input?.type(this.#consume(length).toString('utf8'));
    return 'consumed';
  }

  #consume(length: number): Buffer {
    const result = this.#buffer.subarray(0, length);
    this.#buffer = this.#buffer.subarray(length);
    return result;
  }
}
