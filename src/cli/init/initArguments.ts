import { clusterNameSchema } from '../../contract/clusterLimit.ts';
import { channelTypes } from '../../contract/config/notificationConfig.ts';
import { fingerprintSchema } from '../../contract/fingerprint.ts';
import { actorSchema } from '../../contract/intent/permissions.ts';
import { cliMessages } from '../cliMessages.ts';
import { collect, createCommand, helpSection, parseOptions, UsageError } from '../commandLine.ts';
import { initMessages } from './initMessages.ts';

/** Parses the arguments of the `init` command. */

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
  readonly store?: string;
  readonly actor?: string;
  readonly channel?: string;
  readonly mailFrom?: string;
  readonly mailTo?: readonly string[];
  /** False with `--no-input`. */
  readonly input: boolean;
}

/** The environment variables from which `init` takes secrets. */
export const initVariables = {
  token: 'PROXBOX_PVE_TOKEN',
  channelUrl: 'PROXBOX_CHANNEL_URL',
  channelToken: 'PROXBOX_CHANNEL_TOKEN',
  channelRecipient: 'PROXBOX_CHANNEL_RECIPIENT',
  storeUrl: 'PROXBOX_POSTGRES_URL',
} as const;

export const defaultConfigFile = 'aggregator.yaml';

/** Parses the arguments after `aggregator init`. Returns `null` if the help was printed. @throws UsageError */
export function readInitArguments(args: readonly string[]): InitOptions | null {
  const help = initMessages;
  const command = createCommand('proxbox-aggregator init', help.description())
    .option('--config <FILE>', help.configOption({ file: defaultConfigFile }))
    .option('--url <URL>', help.urlOption(), collect)
    .option('--name <NAME>', help.nameOption())
    .option('--token-file <FILE>', help.tokenFileOption())
    .option('--fingerprint <SHA256>', help.fingerprintOption())
    .option('--ca-file <FILE>', help.caFileOption())
    .option('--no-discover', help.noDiscoverOption())
    .option('--store <FILE>', help.storeOption())
    .option('--actor <NAME>', help.actorOption())
    .option('--channel <TYPE>', help.channelOption({ types: channelTypes.join(', ') }))
    .option('--mail-from <ADDRESS>', help.mailFromOption())
    .option('--mail-to <ADDRESS>', help.mailToOption(), collect)
    .option('--no-input', help.noInputOption())
    .addHelpText(
      'after',
      helpSection(help.variablesHeading(), {
        [initVariables.token]: help.tokenVariable(),
        [initVariables.channelUrl]: help.channelVariable(),
        [initVariables.channelToken]: help.channelTokenVariable(),
        [initVariables.channelRecipient]: help.channelRecipientVariable(),
        [initVariables.storeUrl]: help.storeVariable(),
      }),
    );
  const options = parseOptions<InitOptions>(command, args);
  if (options === null) return null;
  const { name, fingerprint, caFile, actor, store } = options;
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
