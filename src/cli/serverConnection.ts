import { readFileSync } from 'node:fs';
import type { Command } from 'commander';
import { parseStoredJson } from '../aggregator/store/storedJson.ts';
import type { Disposable } from '../base/lifecycle.ts';
import { plainText } from '../base/text.ts';
import { apiKeyHeader } from '../contract/routes.ts';
import { loadCaFile } from '../http/caFile.ts';
import { HttpConnection } from '../http/httpConnection.ts';
import { HttpFailure } from '../http/httpFailure.ts';
import { isJsonObject } from '../pve/values.ts';
import { CommandError, UsageError } from './commandLine.ts';
import { readSecretFile } from './secretsFile.ts';
import { serverConnectionMessages as messages } from './serverConnectionMessages.ts';

/** The connection of a command to a running aggregator. */

const apiKeyEnvVariable = 'PROXBOX_API_KEY';

/** The maximum response size. The snapshot of 100,000 guests is about 100 MiB. */
const maxBodyBytes = 400 * 1024 * 1024;

/** The values of the options that {@link addServerOptions} adds. */
export interface ServerOptions {
  readonly url?: string;
  readonly keyFile?: string;
  readonly caFile?: string;
}

export interface ServerReply {
  readonly status: number;
  readonly json: unknown;
}

/** No response was received, so the request may or may not have been processed. */
export class ServerUnreachableError extends CommandError {}

/** Adds `--url`, `--key-file` and `--ca-file`. */
export function addServerOptions(command: Command): Command {
  return command
    .option('--url <URL>', messages.urlOption())
    .option('--key-file <FILE>', messages.keyFileOption({ variable: apiKeyEnvVariable }))
    .option('--ca-file <FILE>', messages.caFileOption());
}

export class ServerConnection implements Disposable {
  readonly origin: string;
  /** May include the path under which a reverse proxy serves the aggregator. */
  readonly #url: URL;
  readonly #key: string;
  readonly #caFile: string | undefined;
  #connection: HttpConnection | undefined;

  /** @throws UsageError if the URL or the key is missing or invalid. */
  constructor({ url = '', keyFile, caFile }: ServerOptions) {
    if (!/^https?:\/\//i.test(url) || !URL.canParse(url)) throw new UsageError(messages.invalidUrl());
    this.#key =
      keyFile === undefined ? (process.env[apiKeyEnvVariable]?.trim() ?? '') : readSecretFile(keyFile);
    if (!/^[ -~]+$/.test(this.#key))
      throw new UsageError(messages.keyRequired({ variable: apiKeyEnvVariable }));
    this.#url = new URL(url);
    this.origin = this.#url.origin;
    this.#caFile = caFile;
  }

  /** Sends a request and returns any response. @throws ServerUnreachableError */
  async request(
    method: 'GET' | 'POST',
    path: string,
    timeoutMs: number,
    body?: unknown,
  ): Promise<ServerReply> {
    try {
      this.#connection ??= this.#open();
      const reply = await this.#connection.request({
        method,
        path: `${this.#url.pathname.replace(/\/$/, '')}${path}`,
        headers: {
          [apiKeyHeader]: this.#key,
          ...(body === undefined ? {} : { 'content-type': 'application/json' }),
        },
        timeoutMs,
        ...(body === undefined ? {} : { body: JSON.stringify(body) }),
      });
      return { status: reply.status, json: parseStoredJson(reply.body) };
    } catch (error) {
      if (!(error instanceof HttpFailure)) throw error;
      throw new ServerUnreachableError(
        messages.unreachable({ server: this.origin, reason: error.message.replace(/\.$/, '') }),
      );
    }
  }

  /** Describes an error response. */
  rejectionText({ status, json }: ServerReply): string {
    const text = isJsonObject(json) ? (json.message ?? json.detail) : null;
    const reason = typeof text === 'string' ? plainText(text).replace(/\.$/, '') : messages.noReason();
    return messages.rejected({ server: this.origin, status, reason });
  }

  dispose(): void {
    this.#connection?.dispose();
  }

  #open(): HttpConnection {
    const caFile = this.#caFile;
    return new HttpConnection({
      origin: this.origin,
      trust:
        caFile === undefined
          ? { mode: 'verified' }
          : { mode: 'customCa', caPem: loadCaFile(caFile, readFileSync, this.#url.host) },
      maxSockets: 1,
      maxBodyBytes,
    });
  }
}
