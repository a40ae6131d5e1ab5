import type { Disposable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/logger.ts';
import { plainText } from '../../base/text.ts';
import type { ConsoleSession } from '../../client/consoleClient.ts';
import type { CommandId } from '../../contract/commandIds.ts';
import { type HostToScreenMessage, screenToHostSchema } from '../../contract/pages/screen.ts';
import type { ConsoleOpener } from './consoleOpener.ts';

export interface ScreenServices {
  readonly logger: Logger;
  readonly host: {
    runCommand(id: CommandId, argument: unknown): Promise<void>;
    notify(severity: 'error', text: string): Promise<unknown>;
  };
}

/** Relays data between a VM's console and its viewer. */
export class ScreenSession implements Disposable {
  readonly #services: ScreenServices;
  readonly #opener: ConsoleOpener;
  readonly #post: (message: HostToScreenMessage) => void;
  #session: ConsoleSession | null;
  #state: 'loading' | 'open' | 'opening' | 'ended' | 'closed' = 'loading';

  constructor(
    services: ScreenServices,
    opener: ConsoleOpener,
    session: ConsoleSession,
    post: (message: HostToScreenMessage) => void,
  ) {
    this.#services = services;
    this.#opener = opener;
    this.#session = session;
    this.#post = post;
  }

  dispose(): void {
    this.#state = 'closed';
    this.#session?.close();
  }

  /** Validates and handles a message from the viewer. */
  receive(message: unknown): void {
    const parsed = screenToHostSchema.safeParse(message).data;
    switch (parsed?.type) {
      case undefined:
        this.#services.logger.warn('Ignored an invalid message from the screen page');
        return;
      case 'ready':
        if (this.#state === 'loading' && this.#session !== null) this.#attach(this.#session);
        else if (this.#state !== 'opening') void this.#reopen();
        return;
      case 'bytes':
        this.#session?.send(parsed.bytes);
        return;
      case 'reopen':
        if (this.#state === 'ended') void this.#reopen();
        return;
      case 'openTerminal':
        void this.#services.host.runCommand('proxbox.row.openConsole', {
          id: this.#opener.target.id,
          display: 'terminal',
        });
    }
  }

  #attach(session: ConsoleSession): void {
    this.#session = session;
    this.#state = 'open';
    this.#send({
      type: 'opened',
      title: this.#opener.target.title,
      password: session.password ?? '',
      hasTerminal: session.has_terminal === true,
    });
    session.listen({
      onBytes: (bytes) => this.#send({ type: 'bytes', bytes }),
      onEnd: (reason) => this.#end(reason),
    });
  }

  #end(reason: string): void {
    this.#session = null;
    this.#state = 'ended';
    this.#send({ type: 'ended', reason: plainText(reason, 300) });
  }

  async #reopen(): Promise<void> {
    this.#session?.close();
    this.#session = null;
    this.#state = 'opening';
    this.#send({ type: 'opening' });
    try {
      const session = await this.#opener.open();
      // The page may have been closed in the meantime.
      if (this.#isClosed()) session.close();
      else this.#attach(session);
    } catch (error) {
      if (this.#isClosed()) return;
      const message = this.#opener.formatError(error);
      this.#end(message);
      void this.#services.host.notify('error', message);
    }
  }

  #send(message: HostToScreenMessage): void {
    if (!this.#isClosed()) this.#post(message);
  }

  #isClosed(): boolean {
    return this.#state === 'closed';
  }
}
