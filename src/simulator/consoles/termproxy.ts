const maxWaiting = 1024 * 1024;

export interface TerminalInput {
  type(text: string): void;
  resize(columns: number, rows: number): void;
}

/**
 * Parses client input for Proxmox's termproxy: first a `user:ticket` line, then `0:LENGTH:DATA` for input,
 * `1:COLUMNS:ROWS:` for a resize and `2` as a keepalive. WebSocket message boundaries are irrelevant.
 */
export class TermproxyReader {
  #waiting = Buffer.alloc(0);
  #isIn = false;
  readonly #isVisitor: (line: string) => boolean;
  readonly #open: () => TerminalInput;
  #input: TerminalInput | null = null;

  /**
   * @param isAuthorized validates the first line
   * @param open is called once after successful authentication
   */
  constructor(isVisitor: (line: string) => boolean, open: () => TerminalInput) {
    this.#isVisitor = isVisitor;
    this.#open = open;
  }

  /** Returns false for invalid input, on which the real process closes the connection. */
  read(bytes: Buffer): boolean {
    this.#waiting = Buffer.concat([this.#waiting, bytes]);
    if (!this.#isIn) {
      const end = this.#waiting.indexOf('\n');
      if (end < 0) return this.#waiting.length <= maxWaiting;
      if (
        !this.#isVisitor(
          this.#take(end + 1)
            .toString('utf8')
            .trimEnd(),
        )
      )
        return false;
      this.#isIn = true;
      this.#input = this.#open();
    }
    for (;;) {
      const taken = this.#message();
      if (taken !== 'taken') return taken === 'incomplete' && this.#waiting.length <= maxWaiting;
    }
  }

  #message(): 'taken' | 'incomplete' | 'wrong' {
    if (this.#waiting.length === 0) return 'incomplete';
    // Headers are short; only input data can be longer.
    const head = this.#waiting.toString('latin1', 0, 24);
    if (head.startsWith('2')) {
      this.#take(1);
      return 'taken';
    }
    const size = /^1:(\d{1,5}):(\d{1,5}):/.exec(head);
    if (size !== null) {
      this.#take(size[0].length);
      this.#input?.resize(Number(size[1]), Number(size[2]));
      return 'taken';
    }
    const typed = /^0:(\d{1,8}):/.exec(head);
    if (typed === null) return /^(?:0(?::\d{0,8})?|1(?::\d{0,5}){0,2})$/.test(head) ? 'incomplete' : 'wrong';
    const length = Number(typed[1]);
    if (this.#waiting.length < typed[0].length + length) return 'incomplete';
    this.#take(typed[0].length);
    this.#input?.type(this.#take(length).toString('utf8'));
    return 'taken';
  }

  #take(length: number): Buffer {
    const taken = this.#waiting.subarray(0, length);
    this.#waiting = this.#waiting.subarray(length);
    return taken;
  }
}
