import { Argument } from 'commander';
import { toSentence } from '../../base/text.ts';
import { createCommand, parseOptions, printLines } from '../commandLine.ts';
import { exitCodes } from '../exitCodes.ts';
import type { OperatorCommand } from './operatorCommand.ts';
import { operatorMessages as messages } from './operatorMessages.ts';

/** Generates shell completion from the declarations of the commands. */

/** The words that can follow each command. */
type Words = readonly (readonly [command: string, words: readonly string[]])[];

const bash = (commands: Words): string[] => [
  '_proxbox() {',
  '  local candidates',
  `  case "$COMP_CWORD:\${COMP_WORDS[1]}" in`,
  `    1:*) candidates='${commands.map(([name]) => name).join(' ')}' ;;`,
  ...commands.map(([name, words]) => `    *:${name}) candidates='${words.join(' ')}' ;;`),
  '  esac',
  `  COMPREPLY=($(compgen -W "$candidates" -- "\${COMP_WORDS[COMP_CWORD]}"))`,
  '}',
  'complete -o default -F _proxbox proxbox',
];

const scripts: Readonly<Record<string, (commands: Words) => string[]>> = {
  bash,
  zsh: (commands) => ['autoload -U +X bashcompinit && bashcompinit', ...bash(commands)],
  fish: (commands) =>
    commands.flatMap(([name, words]) => [
      `complete -c proxbox -f -n __fish_use_subcommand -a ${name}`,
      `complete -c proxbox -n '__fish_seen_subcommand_from ${name}' -a '${words.join(' ')}'`,
    ]),
};

/** Creates the `completion` command for a table that includes it. */
export function createCompletionCommand(
  commands: () => ReadonlyMap<string, OperatorCommand>,
): OperatorCommand {
  const actions = Object.keys(scripts);
  const declare = () =>
    createCommand('proxbox completion', toSentence(messages.completion())).addArgument(
      new Argument('<SHELL>').choices(actions),
    );
  return {
    summary: messages.completion(),
    actions,
    declare,
    async run(args) {
      const command = declare();
      if (parseOptions(command, args) === null) return exitCodes.ok;
      const words: Words = [...commands()].map(([name, entry]) => [
        name,
        [
          ...(entry.actions ?? []),
          ...entry.declare(name).options.flatMap(({ long }) => long ?? []),
          '--help',
        ],
      ]);
      printLines(scripts[command.args[0] ?? '']?.(words) ?? []);
      return exitCodes.ok;
    },
  };
}
