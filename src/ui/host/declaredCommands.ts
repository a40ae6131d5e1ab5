import type { CommandId } from '../../contract/commandIds.ts';

/** A command as the extension's manifest declares it. */
export interface DeclaredCommand {
  readonly id: CommandId;
  readonly title: string;
  /** The condition of the Command Palette. It is empty if the command is always listed. */
  readonly when: string;
}

/** The part of the manifest's `contributes` that declares commands. A host can run all that it declares. */
export interface CommandContributions {
  readonly commands: readonly { readonly command: CommandId; readonly title: string }[];
  readonly menus: {
    readonly commandPalette: readonly { readonly command: string; readonly when: string }[];
  };
}

/** Returns the commands of a manifest. */
export function declaredCommands({ commands, menus }: CommandContributions): DeclaredCommand[] {
  const conditions = new Map(menus.commandPalette.map(({ command, when }) => [command, when]));
  return commands.map(({ command, title }) => ({ id: command, title, when: conditions.get(command) ?? '' }));
}
