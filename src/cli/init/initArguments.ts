import { clusterNameSchema } from '../../contract/access/accessSchemas.ts';
import { type AccessLevel, accessLevels } from '../../contract/config/accessLevels.ts';
import { channelTypes } from '../../contract/config/notificationConfig.ts';
import { reconnectMessages } from '../../contract/config/reconnectMessages.ts';
import { actorSchema } from '../../contract/intent/permissions.ts';
import { enableWritesPhrase } from '../../contract/intent/settings.ts';
import { fingerprintSchema } from '../../contract/schemas/fingerprint.ts';
import { cliMessages } from '../cliMessages.ts';
import { collect, createCommand, helpSection, parseOptions, UsageError } from '../commandLine.ts';
import { initMessages } from './initMessages.ts';

/** Parses the arguments of `init` and the `add-…` commands. */

/** The options of `aggregator init`. Secrets are never options, because other users can see a process's arguments. */
export interface InitOptions {
  readonly config?: string;
  readonly url?: readonly string[];
  readonly name?: string;
  readonly tokenFile?: string;
  readonly fingerprint?: string;
  readonly caFile?: string;
  /** False with `--no-discover`. */
  readonly discover: boolean;
  readonly access?: AccessLevel;
  readonly logs?: boolean;
  readonly uniqueVmids?: boolean;
  /** The confirmation phrase. */
  readonly enableWrites?: string;
  readonly selfApproval?: true;
  readonly mayBeOff?: true;
  readonly store?: string;
  readonly actor?: string;
  /** The address for other machines, or `none`. */
  readonly https?: string;
  readonly channel?: string;
  readonly advisories?: boolean;
  readonly mailFrom?: string;
  readonly mailTo?: readonly string[];
  /** False with `--no-input`. */
  readonly input: boolean;
}

/** The environment variables from which `init` takes secrets. */
export const initVariables = {
  token: 'PROXBOX_PVE_TOKEN',
  backupServerToken: 'PROXBOX_PBS_TOKEN',
  channelUrl: 'PROXBOX_CHANNEL_URL',
  channelToken: 'PROXBOX_CHANNEL_TOKEN',
  channelRecipient: 'PROXBOX_CHANNEL_RECIPIENT',
  storeUrl: 'PROXBOX_POSTGRES_URL',
} as const;

export const defaultConfigFile = 'aggregator.yaml';

/** The service's state directory, which the Debian package's launcher sets. The launcher also starts or reloads the service. */
export function serviceDirectory(): string | null {
  return process.env.PROXBOX_SERVICE_DIR || null;
}

export type SetupCommand = 'init' | 'add-cluster' | 'add-channel' | 'add-backup-server' | 'reconnect';

function createSetupCommand(name: SetupCommand) {
  const help = initMessages;
  const [description, nameHelp] = (
    {
      init: [help.description, help.nameOption],
      'add-cluster': [help.addClusterDescription, help.nameOption],
      reconnect: [reconnectMessages.description, reconnectMessages.nameOption],
      'add-channel': [help.addChannelDescription, help.channelNameOption],
      'add-backup-server': [help.addBackupServerDescription, help.backupServerNameOption],
    } as const
  )[name];
  const configHelp = name === 'init' ? help.configOption : help.existingConfigOption;
  const command = createCommand(`proxbox-aggregator ${name}`, description())
    .option('--config <FILE>', configHelp({ file: defaultConfigFile }))
    .option('--name <NAME>', nameHelp());
  const variables: Record<string, string> = {};
  if (name === 'add-backup-server') {
    command
      .option('--url <URL>', help.backupServerUrlOption(), collect)
      .option('--token-file <FILE>', help.tokenFileOption())
      .option('--fingerprint <SHA256>', help.backupServerFingerprintOption())
      .option('--ca-file <FILE>', help.caFileOption())
      .option('--may-be-off', help.mayBeOffOption());
    variables[initVariables.backupServerToken] = help.backupServerTokenVariable();
  }
  if (name === 'init' || name === 'add-cluster' || name === 'reconnect') {
    command
      .option('--url <URL>', (name === 'reconnect' ? reconnectMessages : help).urlOption(), collect)
      .option('--token-file <FILE>', help.tokenFileOption())
      .option('--fingerprint <SHA256>', help.fingerprintOption())
      .option('--ca-file <FILE>', help.caFileOption())
      .option('--access <LEVEL>', (name === 'reconnect' ? reconnectMessages : help).accessOption(), (level) =>
        level.toLowerCase(),
      )
      .option('--logs', help.logsOption())
      .option('--no-logs', help.noLogsOption());
    if (name !== 'reconnect')
      command
        .option('--unique-vmids', help.uniqueVmidsOption())
        .option('--no-discover', help.noDiscoverOption())
        .option('--enable-writes <PHRASE>', help.enableWritesOption({ phrase: enableWritesPhrase }));
    variables[initVariables.token] = help.tokenVariable();
  }
  if (name === 'init' || name === 'add-channel') {
    command
      .option('--channel <TYPE>', help.channelOption({ types: channelTypes.join(', ') }))
      .option('--advisories', help.advisoriesOption())
      .option('--mail-from <ADDRESS>', help.mailFromOption())
      .option('--mail-to <ADDRESS>', help.mailToOption(), collect);
    variables[initVariables.channelUrl] = help.channelVariable();
    variables[initVariables.channelToken] = help.channelTokenVariable();
    variables[initVariables.channelRecipient] = help.channelRecipientVariable();
  }
  if (name === 'init') {
    command
      .option('--store <FILE>', help.storeOption())
      .option('--actor <NAME>', help.actorOption())
      .option('--self-approval', help.selfApprovalOption())
      .option('--https <ADDRESS>', help.httpsOption());
    variables[initVariables.storeUrl] = help.storeVariable();
  }
  return command
    .option('--no-input', help.noInputOption())
    .addHelpText('after', helpSection(help.variablesHeading(), variables));
}

/** Parses the arguments after a setup command. Returns `null` if the help was printed. @throws UsageError */
export function readInitArguments(command: SetupCommand, args: readonly string[]): InitOptions | null {
  const help = initMessages;
  const options = parseOptions<InitOptions>(createSetupCommand(command), args);
  if (options === null) return null;
  const { name, fingerprint, caFile, actor, store, channel, access = 'watch', enableWrites } = options;
  if (!accessLevels.includes(access)) throw new UsageError(help.invalidAccess());
  if (enableWrites !== undefined && enableWrites !== enableWritesPhrase)
    throw new UsageError(help.invalidPhrase({ phrase: enableWritesPhrase }));
  if ((enableWrites !== undefined || options.selfApproval) && access === 'watch')
    throw new UsageError(help.writesNeedAccess());
  if (channel && ![...channelTypes, 'none'].includes(channel.toLowerCase()))
    throw new UsageError(help.invalidChannel({ types: channelTypes.join(', ') }));
  if (name !== undefined && !clusterNameSchema.safeParse(name).success)
    throw new UsageError(help.invalidName());
  if (fingerprint !== undefined && !fingerprintSchema.safeParse(fingerprint).success)
    throw new UsageError(help.invalidFingerprint());
  if (fingerprint !== undefined && caFile !== undefined) throw new UsageError(help.conflictingTrustOptions());
  if (actor !== undefined && !actorSchema.safeParse(actor).success)
    throw new UsageError(cliMessages.actorRequired());
  if (store !== undefined && (store.includes('://') || process.env[initVariables.storeUrl]))
    throw new UsageError(help.storeNotFile({ variable: initVariables.storeUrl }));
  return options;
}
