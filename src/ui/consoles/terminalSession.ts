import { systemClock } from '../../base/clock.ts';
import { Emitter } from '../../base/event.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { plainText } from '../../base/text.ts';
import { createUtf8Decoder } from '../../base/utf8.ts';
import type { ConsoleSession } from '../../client/consoleClient.ts';
import { inputFrames, keepAliveFrame, resizeFrame } from '../../client/terminalFrames.ts';
import type { ConsoleOpener } from './consoleOpener.ts';
import { consoleTabMessages } from './consoleTabMessages.ts';

const keepAliveIntervalMs = 30_000;

interface TerminalSize {
  readonly columns: number;
  readonly rows: number;
}

/** Connects a text console to a host's terminal. After the console closes, Enter reopens it. */
export class TerminalSession {
  readonly #opener: ConsoleOpener;
  readonly #writeEmitter = new Emitter<string>();
  #session: ConsoleSession | null;
  #size: TerminalSize | undefined;
  #state: 'open' | 'opening' | 'ended' | 'closed' = 'open';
  #keepAliveTimer: Disposable | null = null;
  #preparedCommand: string | undefined;
  /** The tail of the output, which is searched for a shell prompt while the prepared command is pending. */
  #recentOutput = '';

  readonly onDidWrite = this.#writeEmitter.event;

  constructor(opener: ConsoleOpener, session: ConsoleSession, preparedCommand?: string) {
    this.#preparedCommand = preparedCommand;
    this.#opener = opener;
    this.#session = session;
  }

  open(size: TerminalSize | undefined): void {
    this.#size = size;
    if (this.#session !== null) this.#attach(this.#session);
  }

  setDimensions(size: TerminalSize): void {
    this.#size = size;
    this.#sendSize();
  }

  handleInput(text: string): void {
    if (this.#state === 'open') for (const frame of inputFrames(text)) this.#session?.send(frame);
    else if (this.#state === 'ended' && text === '\r') void this.#reopen();
  }

  close(): void {
    this.#state = 'closed';
    this.#keepAliveTimer?.dispose();
    this.#session?.close();
    this.#writeEmitter.dispose();
  }

  #attach(session: ConsoleSession): void {
    this.#session = session;
    this.#state = 'open';
    const decode = createUtf8Decoder();
    session.listen({
      onBytes: (bytes) => this.#write(decode(bytes)),
      onEnd: (reason) => this.#end(reason),
    });
    this.#sendSize();
    this.#scheduleKeepAlive();
  }

  #write(text: string): void {
    this.#writeEmitter.fire(text);
    const command = this.#preparedCommand;
    if (command === undefined) return;
    this.#recentOutput = (this.#recentOutput + text).slice(-200);
    if (!/root@[^\r\n]*# $/.test(this.#recentOutput)) return;
    this.#preparedCommand = undefined;
    this.handleInput(command);
  }

  #sendSize(): void {
    if (this.#size !== undefined && this.#state === 'open')
      this.#session?.send(resizeFrame(this.#size.columns, this.#size.rows));
  }

  #scheduleKeepAlive(): void {
    this.#keepAliveTimer?.dispose();
    this.#keepAliveTimer = systemClock.setTimeout(() => {
      this.#session?.send(keepAliveFrame);
      this.#scheduleKeepAlive();
    }, keepAliveIntervalMs);
  }

  #end(reason: string): void {
    this.#keepAliveTimer?.dispose();
    this.#session = null;
    this.#state = 'ended';
    // Reset any colors that the last program left on.
    this.#writeEmitter.fire(
      `\x1b[0m\r\n${consoleTabMessages.closed({ reason: plainText(reason, 300) })}\r\n`,
    );
  }

  async #reopen(): Promise<void> {
    this.#state = 'opening';
    this.#writeEmitter.fire(`${consoleTabMessages.opening()}\r\n`);
    try {
      const session = await this.#opener.open();
      // The terminal may have been closed in the meantime.
      if (this.#isClosed()) session.close();
      else this.#attach(session);
    } catch (error) {
      if (!this.#isClosed()) this.#end(this.#opener.formatError(error));
    }
  }

  #isClosed(): boolean {
    return this.#state === 'closed';
  }
}
