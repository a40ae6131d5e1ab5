import * as vscode from 'vscode';
import { systemClock } from '../../base/clock.ts';
import type { Disposable } from '../../base/lifecycle.ts';
import { plainText } from '../../base/text.ts';
import type { ConsoleSession } from '../../client/consoleClient.ts';
import { inputFrames, keepAliveFrame, resizeFrame } from '../../client/terminalFrames.ts';
import type { ConsoleOpener } from './consoleOpener.ts';
import { consoleTabMessages } from './consoleTabMessages.ts';

const keepAliveIntervalMs = 30_000;

/** Shows a text console in a VS Code terminal. */
export function openTerminal(host: ConsoleOpener, console: ConsoleSession): vscode.Terminal {
  const terminal = vscode.window.createTerminal({
    name: host.subject.title,
    pty: new TerminalConsole(host, console),
    iconPath: new vscode.ThemeIcon('terminal'),
    // The console cannot be restored after a reload.
    isTransient: true,
  });
  terminal.show();
  return terminal;
}

/** Adapts a console to VS Code's terminal API. After the console closes, Enter reopens it. */
export class TerminalConsole implements vscode.Pseudoterminal {
  readonly #host: ConsoleOpener;
  readonly #written = new vscode.EventEmitter<string>();
  #console: ConsoleSession | null;
  #size: vscode.TerminalDimensions | undefined;
  #state: 'open' | 'opening' | 'ended' | 'closed' = 'open';
  #keepAliveTimer: Disposable | null = null;

  readonly onDidWrite = this.#written.event;

  constructor(host: ConsoleOpener, console: ConsoleSession) {
    this.#host = host;
    this.#console = console;
  }

  open(size: vscode.TerminalDimensions | undefined): void {
    this.#size = size;
    if (this.#console !== null) this.#show(this.#console);
  }

  setDimensions(size: vscode.TerminalDimensions): void {
    this.#size = size;
    this.#sendSize();
  }

  handleInput(text: string): void {
    if (this.#state === 'open') for (const frame of inputFrames(text)) this.#console?.send(frame);
    else if (this.#state === 'ended' && text === '\r') void this.#reopen();
  }

  close(): void {
    this.#state = 'closed';
    this.#keepAliveTimer?.dispose();
    this.#console?.close();
    this.#written.dispose();
  }

  #show(console: ConsoleSession): void {
    this.#console = console;
    this.#state = 'open';
    const decoder = new TextDecoder();
    console.listen({
      onBytes: (bytes) => this.#written.fire(decoder.decode(bytes, { stream: true })),
      onEnd: (reason) => this.#end(reason),
    });
    this.#sendSize();
    this.#scheduleKeepAlive();
  }

  #sendSize(): void {
    if (this.#size !== undefined && this.#state === 'open')
      this.#console?.send(resizeFrame(this.#size.columns, this.#size.rows));
  }

  #scheduleKeepAlive(): void {
    this.#keepAliveTimer?.dispose();
    this.#keepAliveTimer = systemClock.setTimeout(() => {
      this.#console?.send(keepAliveFrame);
      this.#scheduleKeepAlive();
    }, keepAliveIntervalMs);
  }

  #end(reason: string): void {
    this.#keepAliveTimer?.dispose();
    this.#console = null;
    this.#state = 'ended';
    // Reset any colors that the last program left on.
    this.#written.fire(`\x1b[0m\r\n${consoleTabMessages.closed({ reason: plainText(reason, 300) })}\r\n`);
  }

  async #reopen(): Promise<void> {
    this.#state = 'opening';
    this.#written.fire(`${consoleTabMessages.opening()}\r\n`);
    try {
      const console = await this.#host.open();
      // The terminal may have been closed in the meantime.
      if (this.#isClosed()) console.close();
      else this.#show(console);
    } catch (error) {
      if (!this.#isClosed()) this.#end(this.#host.explain(error));
    }
  }

  #isClosed(): boolean {
    return this.#state === 'closed';
  }
}
