import { readFileSync } from 'node:fs';
import type { Command } from 'commander';
import { systemClock } from '../base/clock.ts';
import { nullLogger } from '../base/logger.ts';
import { plainText } from '../base/text.ts';
import { type ApiCaller, createApiCaller, ServerRejectionError } from '../client/apiCaller.ts';
import { ClientError, toFleetError } from '../client/clientError.ts';
import type { HttpClient } from '../client/httpClient.ts';
import { createHttpTransport } from '../client/httpTransport.ts';
import { createIntentClient, type IntentClient } from '../client/intentClient.ts';
import { loadCaFile } from '../http/caFile.ts';
import { HttpFailure } from '../http/httpFailure.ts';
import { serverConnectionMessages as messages } from './cliMessages.ts';
import { CommandError, printNotes, UsageError } from './commandLine.ts';
import { readSecretFile } from './readSecretFile.ts';
import { retryDuringOutage } from './retryDuringOutage.ts';

/** Connects a command to a running aggregator. */

export const apiKeyEnvVariable = 'PROXBOX_API_KEY';

/** The maximum response size. The snapshot of 100,000 guests is about 100 MiB. */
const maxBodyBytes = 400 * 1024 * 1024;

/** The values of the options that {@link addServerOptions} adds. */
export interface ServerOptions {
  readonly url?: string;
  readonly keyFile?: string;
  readonly caFile?: string;
}

export interface ServerConnection extends IntentClient, ApiCaller {
  readonly origin: string;
  /** Describes a failed request. */
  explain(error: unknown): string;
  /** Repeats an idempotent request while the aggregator is down. */
  retry<T>(request: () => Promise<T>): Promise<T>;
}

/** Adds `--url`, `--key-file` and `--ca-file`. */
export function addServerOptions(command: Command): Command {
  return command
    .option('--url <URL>', messages.urlOption())
    .option('--key-file <FILE>', messages.keyFileOption({ variable: apiKeyEnvVariable }))
    .option('--ca-file <FILE>', messages.caFileOption());
}

/** Runs a command with a connection. A failed request becomes a CommandError, and a missing URL or key a UsageError. */
export async function withServer<T>(
  options: ServerOptions,
  run: (server: ServerConnection) => Promise<T>,
): Promise<T> {
  const { url = process.env.PROXBOX_URL ?? '' } = options;
  if (!/^https?:\/\//i.test(url) || !URL.canParse(url)) throw new UsageError(messages.invalidUrl());
  const { origin } = new URL(url);
  const explain = (error: unknown): string => explainFailure(error, origin);
  const onOutage = (error: unknown): void => printNotes(messages.reconnecting({ reason: explain(error) }));
  try {
    const http = openTransport(new URL(url), options);
    const client = async (): Promise<HttpClient> => http;
    return await run({
      ...createIntentClient(client),
      ...createApiCaller(client),
      origin,
      explain,
      retry: (request) => retryDuringOutage(request, onOutage, systemClock),
    }).finally(() => http.dispose());
  } catch (error) {
    const isRequestError = [ServerRejectionError, ClientError, HttpFailure].some(
      (type) => error instanceof type,
    );
    throw isRequestError ? new CommandError(explain(error)) : error;
  }
}

function openTransport(url: URL, { keyFile, caFile }: ServerOptions): HttpClient {
  const key =
    keyFile === undefined ? (process.env[apiKeyEnvVariable]?.trim() ?? '') : readSecretFile(keyFile);
  if (!/^[ -~]+$/.test(key)) throw new UsageError(messages.keyRequired({ variable: apiKeyEnvVariable }));
  const ca =
    caFile === undefined
      ? null
      : { name: caFile, bytes: Buffer.from(loadCaFile(caFile, readFileSync, url.host)) };
  const transport = createHttpTransport({
    baseUrl: url.origin,
    apiKey: async () => key,
    tls: { verify: true, fingerprint: null, caFile: ca },
    maxBodyBytes,
    clock: systemClock,
    logger: nullLogger,
  });
  // A reverse proxy can serve the aggregator under a path.
  const prefix = url.pathname.replace(/\/$/, '');
  return {
    ...transport,
    request: (request) => transport.request({ ...request, path: prefix + request.path }),
  };
}

function explainFailure(error: unknown, server: string): string {
  if (error instanceof ServerRejectionError) return error.message;
  const { code, httpStatus: status, message } = toFleetError(error);
  if (code === 'unsupported') return messages.notSupported({ server });
  if (code === 'unexpectedShape') return messages.invalidReply({ server });
  const reason = plainText(message).replace(/\.$/, '');
  return status === null
    ? messages.unreachable({ server, reason })
    : messages.rejected({ server, status, reason });
}
