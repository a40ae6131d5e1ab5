import { Argument } from 'commander';
import { parseOptions, printLines } from '../../commandLine.ts';
import { exitCodes } from '../../exitCodes.ts';
import {
  type CommandEntry,
  type CommandHeading,
  createOperatorCommand,
  type OperatorCommand,
} from '../common/operatorCommand.ts';
import { completionNames } from './completionNames.ts';

/** Generates shell completion from the declarations of the commands. */

/** The scripts call this action for the values that depend on the server. */
const namesAction = 'names';

/** The words that can follow each command. */
type Words = readonly (readonly [command: string, words: readonly string[]])[];

const bash = (commands: Words): string[] => [
  '_proxbox() {',
  '  local candidates',
  `  case "$COMP_CWORD:\${COMP_WORDS[1]}" in`,
  `    1:*) candidates='${commands.map(([name]) => name).join(' ')}' ;;`,
  ...commands.map(([name, words]) => `    *:${name}) candidates='${words.join(' ')}' ;;`),
  '  esac',
  `  if [[ $COMP_CWORD -gt 1 && \${COMP_WORDS[COMP_CWORD]} != -* ]]; then`,
  `    candidates=$(proxbox completion ${namesAction} -- "\${COMP_WORDS[@]:1:COMP_CWORD-1}" 2>/dev/null)`,
  '  fi',
  `  COMPREPLY=($(compgen -W "$candidates" -- "\${COMP_WORDS[COMP_CWORD]}"))`,
  '}',
  'complete -o default -F _proxbox proxbox',
];

const zsh = (commands: Words): string[] => [
  '(( $+functions[compdef] )) || { autoload -Uz compinit && compinit -i; }',
  '_proxbox() {',
  '  local -a candidates',
  '  case "$CURRENT:$words[2]" in',
  `    2:*) candidates=(${commands.map(([name]) => name).join(' ')}) ;;`,
  ...commands.map(([name, words]) => `    *:${name}) candidates=(${words.join(' ')}) ;;`),
  '  esac',
  '  if [[ $CURRENT -gt 2 && $PREFIX != -* ]]; then',
  `    candidates=($(proxbox completion ${namesAction} -- $words[2,CURRENT-1] 2>/dev/null))`,
  '  fi',
  '  compadd -a candidates || _files',
  '}',
  'compdef _proxbox proxbox',
];

const fish = (commands: Words): string[] => [
  'function __proxbox_candidates',
  '  set -l words (commandline -opc)',
  '  set -e words[1]',
  '  set -l current (commandline -ct)',
  '  if not set -q words[1]',
  `    string join \\n -- ${commands.map(([name]) => name).join(' ')}`,
  `  else if string match -q -- '-*' "$current"`,
  '    switch $words[1]',
  ...commands.map(([name, words]) => `      case ${name}; string join \\n -- ${words.join(' ')}`),
  '    end',
  '  else',
  `    proxbox completion ${namesAction} -- $words 2>/dev/null | string match '*'`,
  '    or __fish_complete_path "$current"',
  '  end',
  'end',
  `complete -c proxbox -f -a '(__proxbox_candidates)'`,
];

const scripts: Readonly<Record<string, (commands: Words) => string[]>> = { bash, zsh, fish };

/** Creates the `completion` command for a table that includes it. */
export function createCompletionCommand(commands: ReadonlyMap<string, CommandEntry>): OperatorCommand {
  const actions = Object.keys(scripts);
  const declare = (heading: CommandHeading) =>
    createOperatorCommand(heading).addArgument(new Argument('<SHELL>').choices(actions));
  return {
    actions,
    declare,
    async run(args, heading) {
      if (args[0] === namesAction) {
        const [name = '', ...words] = args.slice(2);
        const entry = commands.get(name);
        if (entry === undefined) return exitCodes.ok;
        const target = await entry.load();
        if (target.actions !== undefined && words.length === 0) printLines(target.actions);
        else printLines(await completionNames(target.declare(entry), words));
        return exitCodes.ok;
      }
      const command = declare(heading);
      if (parseOptions(command, args) === null) return exitCodes.ok;
      const loaded = await Promise.all(
        [...commands].map(async ([, entry]) => [entry, await entry.load()] as const),
      );
      const words: Words = loaded.map(([entry, target]) => [
        entry.name,
        [
          ...(target.actions ?? []),
          ...target.declare(entry).options.flatMap(({ long }) => long ?? []),
          '--help',
        ],
      ]);
      printLines(scripts[command.args[0] ?? '']?.(words) ?? []);
      return exitCodes.ok;
    },
  };
}
