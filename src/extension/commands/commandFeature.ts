import { type Disposable, DisposableStore } from '../../base/lifecycle.ts';
import { loadOnce } from '../../base/loadOnce.ts';
import type { Services } from '../services.ts';
import type { CommandTargets } from './commandHandlers.ts';
import { type CommandHandler, registerCommand } from './commandRegistry.ts';

/** Registers every command that package.json declares. */

/** The part of package.json that declares the commands. */
export interface CommandManifest {
  readonly contributes: { readonly commands: readonly { readonly command: string }[] };
}

/** Registers every command of package.json. The handlers are loaded when the first command runs. */
export class CommandFeature implements Disposable {
  readonly load: () => Promise<ReadonlyMap<string, CommandHandler>>;
  readonly #disposables = new DisposableStore();

  constructor(services: Services, targets: CommandTargets, manifest: CommandManifest) {
    this.load = loadOnce(async () =>
      (await import('./commandHandlers.ts')).commandHandlers(services, targets, this.#disposables),
    );
    for (const { command } of manifest.contributes.commands)
      this.#disposables.add(
        registerCommand(command, services.logger, async (argument, selection) => {
          const [handlers] = await Promise.all([this.load(), services.registry.ready]);
          const handler = handlers.get(command);
          if (handler === undefined) throw new Error(`${command} has no handler`);
          await handler(argument, selection);
        }),
      );
  }

  dispose(): void {
    this.#disposables.dispose();
  }
}
