import * as vscode from 'vscode';
import { systemClock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { plainText } from '../../base/text.ts';
import type { ConsoleSession } from '../../client/consoleClient.ts';
import { inputFrames, keepAliveFrame, resizeFrame } from '../../client/terminalFrames.ts';
import type { ConsoleOpener, TerminalOptions } from '../../ui/consoles/consoleOpener.ts';
import { consoleTabMessages } from '../../ui/consoles/consoleTabMessages.ts';

/** Shows the text console of a guest or node in a VS Code terminal. */

const keepAliveIntervalMs = 30_000;

/** Shows a text console in a VS Code terminal. */
export function openTerminal(
  opener: ConsoleOpener,
  session: ConsoleSession,
  { preparedCommand, preserveFocus }: TerminalOptions = {},
): vscode.Terminal {
  const terminal = vscode.window.createTerminal({
    name: opener.target.title,
    pty: new TerminalConsole(opener, session, preparedCommand),
    iconPath: new vscode.ThemeIcon('terminal'),
    // The console cannot be restored after a reload.
    isTransient: true,
  });
  terminal.show(preserveFocus);
  return terminal;
}

/** Adapts a console to VS Code's terminal API. After the console closes, Enter reopens it. */
export class TerminalConsole implements vscode.Pseudoterminal {
  readonly #opener: ConsoleOpener;
  readonly #writeEmitter = new vscode.EventEmitter<string>();
  #session: ConsoleSession | null;
  #size: vscode.TerminalDimensions | undefined;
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

  open(size: vscode.TerminalDimensions | undefined): void {
    this.#size = size;
    if (this.#session !== null) this.#attach(this.#session);
  }

  setDimensions(size: vscode.TerminalDimensions): void {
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
    const decoder = new TextDecoder();
    session.listen({
      onBytes: (bytes) => this.#write(decoder.decode(bytes, { stream: true })),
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
