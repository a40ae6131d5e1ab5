import type { Command } from 'commander';
import { rollingStepKinds } from '../../contract/rolling/rollingPreview.ts';
import {
  type RollingPreviewRequest,
  type RollingStepRequest,
  rollingStepRequestSchema,
} from '../../contract/rolling/rollingRoutes.ts';
import { type RiskOptions, withAcceptRisk } from '../acceptRisk.ts';
import { cliHelpMessages } from '../cliHelpMessages.ts';
import { cliMessages } from '../cliMessages.ts';
import {
  CommandError,
  collect,
  createCommand,
  helpSection,
  parseDuration,
  parseOptions,
  UsageError,
} from '../commandLine.ts';
import { addServerOptions, type ServerOptions } from '../serverOptions.ts';
import { rollingCliMessages as messages } from './rollingCliMessages.ts';

/** The arguments of the `rolling-update` command. */

const previewOptions = ['rebootOnly', 'alwaysReboot', 'acceptRisks', 'stopUsers', 'node'];
const execOptions = ['exec', 'execTimeout'];

/** The help text and the action-specific options of each action. */
const actions = {
  preview: { help: messages.previewAction, options: previewOptions },
  start: {
    help: messages.startAction,
    options: [...previewOptions, ...execOptions, 'allowShutdown', 'acceptRisk', 'yes', 'detach'],
  },
  list: { help: messages.listAction, options: [] },
  show: { help: messages.showAction, options: [] },
  follow: { help: messages.followAction, options: execOptions },
  pause: { help: messages.pauseAction, options: [] },
  resume: { help: messages.resumeAction, options: execOptions },
  cancel: { help: messages.cancelAction, options: ['detach'] },
  confirm: { help: messages.confirmAction, options: ['node', 'step'] },
  skip: { help: messages.skipAction, options: ['node', 'step'] },
};
type Action = keyof typeof actions;

interface Options extends ServerOptions, RiskOptions {
  readonly cluster?: string;
  readonly rebootOnly?: true;
  readonly alwaysReboot?: true;
  readonly acceptRisks?: true;
  readonly stopUsers?: true;
  readonly node?: string[];
  readonly step?: string;
  readonly allowShutdown?: string;
  readonly exec?: string;
  readonly execTimeout?: number;
  readonly yes?: true;
  readonly detach?: true;
  readonly json?: true;
}

export interface RollingArguments extends Options {
  /** The program's name, for the commands that are suggested. */
  readonly program: string;
  readonly action: Action;
  readonly run: string | undefined;
}

export const rollingActions = Object.keys(actions);

/** Declares the command's arguments and help. */
export function createRollingCommand(program: string): Command {
  const help = Object.fromEntries(Object.entries(actions).map(([name, action]) => [name, action.help()]));
  return withAcceptRisk(addServerOptions(createCommand(`${program} rolling-update`, messages.description())))
    .usage('ACTION [RUN] --url URL [options]')
    .argument('[ACTION]', messages.actionArgument())
    .argument('[RUN]', messages.runArgument())
    .option('--cluster <NAME>', messages.clusterOption())
    .option('--reboot-only', messages.rebootOnlyOption())
    .option('--always-reboot', messages.alwaysRebootOption())
    .option('--accept-risks', messages.acceptRisksOption())
    .option('--stop-users', messages.stopUsersOption())
    .option('--node <NAME>', messages.nodeOption(), collect)
    .option('--allow-shutdown <VMIDS>', messages.allowShutdownOption())
    .option('--yes', messages.yesOption())
    .option('--detach', messages.detachOption())
    .option('--exec <COMMAND>', messages.execOption())
    .option('--exec-timeout <DURATION>', messages.execTimeoutOption(), parseDuration)
    .option('--step <STEP>', messages.stepOption())
    .option('--json', cliHelpMessages.jsonLines())
    .addHelpText('after', `${helpSection(messages.actionsHeading(), help)}\n\n${messages.exitCodes()}`);
}

/** Returns `null` if the help was printed. @throws UsageError */
export function parseRollingArguments(program: string, args: readonly string[]): RollingArguments | null {
  const command = createRollingCommand(program);
  const options = parseOptions<Options>(command, args);
  if (options === null) return null;
  const [action = '', run] = command.args;
  if (!isAction(action))
    throw new UsageError(messages.actionRequired({ actions: rollingActions.join(', ') }));
  if (run !== undefined && ['preview', 'start', 'list'].includes(action))
    throw new UsageError(cliMessages.unexpectedArgument({ argument: run }));
  const actionSpecificOptions = Object.values(actions).flatMap((entry): string[] => entry.options);
  const acceptedOptions: readonly string[] = actions[action].options;
  const inapplicableOption = command.options.find((option) => {
    const name = option.attributeName();
    return name in options && actionSpecificOptions.includes(name) && !acceptedOptions.includes(name);
  });
  if (inapplicableOption !== undefined)
    throw new UsageError(messages.optionNotApplicable({ option: inapplicableOption.long ?? '', action }));
  if (options.exec !== undefined && (options.detach === true || options.exec.trim() === ''))
    throw new UsageError(messages.execNeedsFollowing());
  return { ...options, program, action, run };
}

function isAction(name: string): name is Action {
  return Object.hasOwn(actions, name);
}

/** @throws UsageError */
export function toPreviewRequest({
  cluster,
  rebootOnly,
  alwaysReboot,
  acceptRisks,
  stopUsers,
  node,
}: Options): RollingPreviewRequest {
  if (cluster === undefined) throw new UsageError(messages.clusterRequired());
  return {
    cluster,
    mode: rebootOnly === true ? 'reboot' : 'update',
    ...(alwaysReboot === true ? { always_reboot: true } : {}),
    ...(acceptRisks === true ? { accept_risks: true } : {}),
    ...(stopUsers === true ? { stop_users: true } : {}),
    ...(node === undefined ? {} : { nodes: node }),
  };
}

/** @throws UsageError */
export function toStepRequest({ node = [], step }: Options): RollingStepRequest {
  const { data } = rollingStepRequestSchema.safeParse({ node: node[0], step });
  if (data === undefined || node.length > 1)
    throw new UsageError(messages.stepRequired({ steps: rollingStepKinds.join(', ') }));
  return data;
}

/** @throws UsageError */
export function allowedShutdowns({ allowShutdown }: Options): number[] {
  if (allowShutdown === undefined) return [];
  if (!/^[1-9]\d{0,8}(?:,[1-9]\d{0,8})*$/.test(allowShutdown)) throw new UsageError(messages.invalidVmids());
  return allowShutdown.split(',').map(Number);
}

/** Fails unless the user has allowed the shutdown of each of these guests. */
export function requireShutdownConsent(vmids: readonly number[], allowed: readonly number[]): void {
  if (vmids.some((vmid) => !allowed.includes(vmid)))
    throw new CommandError(messages.consentRequired({ count: vmids.length, vmids: vmids.join() }));
}
