import { readFileSync } from 'node:fs';
import { systemClock } from '../base/clock.ts';
import { nullLogger } from '../base/logger.ts';
import { joinSentences, plainText } from '../base/text.ts';
import { type ApiCaller, createApiCaller, ServerRejectionError } from '../client/apiCaller.ts';
import { ClientError, toFleetError } from '../client/clientError.ts';
import type { HttpClient } from '../client/httpClient.ts';
import { createHttpTransport } from '../client/httpTransport.ts';
import { createIntentClient, type IntentClient } from '../client/intentClient.ts';
import { certificateNameAdvice } from '../domain/text/addressAdvice.ts';
import { loadCaFile } from '../http/caFile.ts';
import { HttpFailure } from '../http/httpFailure.ts';
import { serverConnectionMessages as messages } from './cliMessages.ts';
import { CommandError, printNotes, UsageError } from './commandLine.ts';
import { readSecretFile } from './readSecretFile.ts';
import { retryDuringOutage } from './retryDuringOutage.ts';
import { findSavedServer, readSavedServers, type SavedServer } from './savedServers.ts';
import { apiKeyEnvVariable, type ServerOptions } from './serverOptions.ts';

/** Connects a command to a running aggregator. */

/** The maximum response size. The snapshot of 100,000 guests is about 100 MiB. */
const maxBodyBytes = 400 * 1024 * 1024;

/** An aggregator's address, and how to trust it and sign in. */
export type ServerTarget = Pick<SavedServer, 'url' | 'key' | 'caFile' | 'fingerprint'>;

export interface ServerConnection extends IntentClient, ApiCaller {
  readonly origin: string;
  /** The cluster that the names on the command line were found in. */
  readonly selection: { cluster?: string };
  /** Describes a failed request. */
  explain(error: unknown): string;
  /** Repeats an idempotent request while the aggregator is down. */
  retry<T>(request: () => Promise<T>): Promise<T>;
}

/** Returns the key from `--key-file` or the environment, or an empty text. */
export function readGivenKey({ keyFile }: ServerOptions): string {
  return keyFile === undefined ? (process.env[apiKeyEnvVariable]?.trim() ?? '') : readSecretFile(keyFile);
}

/** Returns a URL in the form in which it is saved and compared. @throws UsageError */
export function normalizeServerUrl(url: string): string {
  if (!/^https?:\/\//i.test(url) || !URL.canParse(url)) throw new UsageError(messages.invalidUrl());
  const { origin, pathname } = new URL(url);
  // Users copy the address of the browser console.
  return origin + pathname.replace(/(?:\/ui(?:\/[\w-]*)?|\/)$/, '');
}

/** Options take precedence over the environment, and that over the saved servers. A saved key goes only to its own URL. */
function resolveTarget(options: ServerOptions): ServerTarget {
  const { PROXBOX_URL, PROXBOX_SERVER, PROXBOX_CA_FILE } = process.env;
  const { fingerprint, caFile = PROXBOX_CA_FILE || undefined } = options;
  const givenUrl = options.url ?? (options.server === undefined ? PROXBOX_URL || undefined : undefined);
  if (givenUrl === undefined) {
    const saved = readSavedServers();
    const name = options.server ?? (PROXBOX_SERVER || saved.current);
    if (name === undefined) throw new UsageError(messages.invalidUrl());
    const server = findSavedServer(saved, name);
    // The key in the environment belongs to the URL in the environment.
    const key = options.keyFile === undefined ? server.key : readGivenKey(options);
    if (!['', key].includes(readGivenKey({})) && options.keyFile === undefined)
      printNotes(messages.keyIgnored({ variable: apiKeyEnvVariable, name }));
    return {
      url: server.url,
      key,
      caFile: caFile ?? server.caFile,
      fingerprint: fingerprint ?? server.fingerprint,
    };
  }
  const url = normalizeServerUrl(givenUrl);
  const key = readGivenKey(options);
  const server = key === '' ? readSavedServers().servers.find((saved) => saved.url === url) : undefined;
  return {
    url,
    key: server?.key ?? key,
    caFile: caFile ?? server?.caFile,
    fingerprint: fingerprint ?? server?.fingerprint,
  };
}

/** Runs a command with a connection. A failed request becomes a CommandError, and a missing URL or key a UsageError. */
export async function withServer<T>(
  options: ServerOptions,
  run: (server: ServerConnection) => Promise<T>,
): Promise<T> {
  return withTarget(resolveTarget(options), run);
}

/** Like {@link withServer}, for a known target. The CommandError of a failed request has the failure as its cause. */
export async function withTarget<T>(
  target: ServerTarget,
  run: (server: ServerConnection) => Promise<T>,
): Promise<T> {
  const { origin } = new URL(target.url);
  const explain = (error: unknown): string => explainFailure(error, origin);
  const onOutage = (error: unknown): void => printNotes(messages.reconnecting({ reason: explain(error) }));
  try {
    const http = openTransport(target);
    const client = async (): Promise<HttpClient> => http;
    return await run({
      ...createIntentClient(client),
      ...createApiCaller(client),
      origin,
      selection: {},
      explain,
      retry: (request) => retryDuringOutage(request, onOutage, systemClock),
    }).finally(() => http.dispose());
  } catch (error) {
    const isRequestError = [ServerRejectionError, ClientError, HttpFailure].some(
      (type) => error instanceof type,
    );
    throw isRequestError ? new CommandError(explain(error), { cause: error }) : error;
  }
}

function openTransport({ url: address, key, caFile, fingerprint }: ServerTarget): HttpClient {
  const url = new URL(address);
  if (fingerprint !== undefined && !/^[0-9a-f]{64}$/i.test(fingerprint.replaceAll(':', '')))
    throw new UsageError(messages.invalidFingerprint());
  if (!/^[ -~]+$/.test(key)) throw new UsageError(messages.keyRequired({ variable: apiKeyEnvVariable }));
  const ca =
    caFile === undefined
      ? null
      : { name: caFile, bytes: Buffer.from(loadCaFile(caFile, readFileSync, url.host)) };
  const transport = createHttpTransport({
    baseUrl: url.origin,
    apiKey: async () => key,
    tls: { verify: true, fingerprint: fingerprint ?? null, caFile: ca },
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
  const { code, httpStatus: status, message, certificate } = toFleetError(error);
  if (certificate != null)
    return joinSentences(
      certificateNameAdvice(certificate),
      messages.untrusted({ server, fingerprint: certificate.fingerprint256 }),
    );
  if (code === 'unsupported') return messages.notSupported({ server });
  if (code === 'unexpectedShape') return messages.invalidReply({ server });
  const reason = plainText(message).replace(/\.$/, '');
  return status === null
    ? messages.unreachable({ server, reason })
    : messages.rejected({ server, status, reason });
}
