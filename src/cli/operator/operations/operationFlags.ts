import { type Command, Option } from 'commander';
import { joinSentences } from '../../../base/text.ts';
import { operationOptionsSchema } from '../../../contract/operate/operationSchemas.ts';
import { type OperationName, operations } from '../../../contract/operate/operations.ts';
import {
  flagOf,
  type OptionDeclaration,
  type OptionValues,
} from '../../../contract/operate/optionDeclarations.ts';
import { collect, UsageError } from '../../commandLine.ts';
import { operatorMessages as messages } from '../common/operatorMessages.ts';

/** Converts between the options of an operation and the flags and arguments of its command. */

/** Any other text is left for the schema to reject. */
const toNumber = (text: string): number | string => (/^\d+$/.test(text) ? Number(text) : text);
const toList = (text: string): string[] => text.split(',').map((item) => item.trim());

function toNode(text: string): object {
  const [, name = text, priority] = /^(.*?):(.*)$/.exec(text) ?? [];
  return { name, ...(priority !== undefined && { priority: toNumber(priority) }) };
}

const parsers: Partial<Record<OptionDeclaration['type'], (text: string, previous?: never[]) => unknown>> = {
  textList: collect,
  haAttempts: toNumber,
  haResources: (text, previous = []) => [...previous, ...toList(text)],
  haNodes: (text, previous = []) => [...previous, ...toList(text).map(toNode)],
};

/** Adds the options to a command. With `hasDefaults`, none is required. */
export function addOperationFlags(command: Command, operation: OperationName, hasDefaults: boolean): void {
  for (const [name, option] of Object.entries(operations[operation].options)) {
    const placeholder = `<${name.toUpperCase()}>`;
    if (option.cli === 'argument') command.argument(placeholder, option.description);
    const long = flagOf(name, option);
    if (long === null) continue;
    const isRequired = option.isOptional !== true && !hasDefaults;
    const help = joinSentences(
      option.description,
      isRequired ? messages.required() : null,
      option.type === 'textList' ? messages.repeatable() : null,
    );
    const flag = new Option(option.type === 'flag' ? long : `${long} ${placeholder}`, help);
    const parse = parsers[option.type];
    if (parse !== undefined) flag.argParser(parse as (text: string) => unknown);
    if (option.type === 'enum') flag.choices(option.values);
    command.addOption(flag.makeOptionMandatory(isRequired));
    if (option.isClearable) command.option(long.replace('--', '--no-'), messages.clearOption({ name }));
  }
}

/** Splits a parsed command line into the names of the subjects and the options. */
export function readOperationFlags(operation: OperationName, args: readonly string[], given: OptionValues) {
  const names = [...args];
  const options: Record<string, unknown> = {};
  for (const [name, option] of Object.entries(operations[operation].options)) {
    if (option.cli === 'derived') continue;
    const long = flagOf(name, option);
    const value = long === null ? names.splice(1, 1)[0] : given[new Option(long).attributeName()];
    if (value !== undefined) options[name] = value === false && option.type !== 'flag' ? '' : value;
  }
  return { names, options };
}

/** Reports the first invalid option by its flag. @throws UsageError */
export function requireValidOptions(operation: OperationName, options: OptionValues): void {
  const [issue] = operationOptionsSchema(operation).safeParse(options).error?.issues ?? [];
  if (issue === undefined) return;
  const name = String(issue.code === 'unrecognized_keys' ? issue.keys[0] : issue.path[0]);
  const option = operations[operation].options[name];
  const flag = option === undefined ? null : flagOf(name, option);
  if (flag === null) throw new UsageError(issue.message);
  if (issue.code === 'unrecognized_keys') throw new UsageError(messages.flagNotApplicable({ flag }));
  throw new UsageError(`${flag}: ${name in options ? issue.message : messages.required()}`);
}
