import type { Command } from 'commander';
import { serverConnectionMessages as messages } from './cliMessages.ts';

/** The options that select an aggregator. The help needs them without the HTTP client. */

export const apiKeyEnvVariable = 'PROXBOX_API_KEY';

/** The values of the options that {@link addServerOptions} adds. */
export interface ServerOptions {
  readonly url?: string;
  readonly keyFile?: string;
  readonly caFile?: string;
  readonly fingerprint?: string;
  readonly server?: string;
}

/** Adds the {@link ServerOptions}. */
export function addServerOptions(command: Command): Command {
  return addCredentialOptions(
    command.option('--server <NAME>', messages.serverOption()).option('--url <URL>', messages.urlOption()),
  );
}

/** Adds the options for the key and the trusted certificates. */
export function addCredentialOptions(command: Command): Command {
  return command
    .option('--key-file <FILE>', messages.keyFileOption({ variable: apiKeyEnvVariable }))
    .option('--ca-file <FILE>', messages.caFileOption())
    .option('--fingerprint <SHA256>', messages.fingerprintOption());
}
