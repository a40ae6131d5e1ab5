import * as z from 'zod';
import { type ResolvedConfig, resolveConfig } from '../aggregator/config/config.ts';
import { parseConfig } from '../aggregator/config/parseConfig.ts';
import { editorKeyFingerprint } from '../aggregator/identity/singleUser.ts';
import { actorSchema, permissionListSchema } from '../contract/intent/permissions.ts';
import { cliMessages } from './cliMessages.ts';
import { CommandError } from './commandLine.ts';

/** Reads the configuration that the extension passes to its built-in aggregator. */

const maxInputLength = 4 * 1024 * 1024;

/** The input of an embedded aggregator: the configuration, and the parent's key with its actor and permissions. */
const embeddedInputSchema = z.strictObject({
  config: z.unknown(),
  apiKey: z.string().min(32),
  actor: actorSchema.default('parent process'),
  permissions: permissionListSchema.default(['view']),
  isDemo: z.boolean().default(false),
  /** The parent's proxy settings, which can contain a password. */
  proxy: z.strictObject({ HTTPS_PROXY: z.string(), NO_PROXY: z.string() }).optional(),
  /** Makes the aggregator serve all windows that have this key at a local socket, instead of its parent at a port. */
  sharing: z.strictObject({ address: z.string(), key: z.string().min(32), version: z.string() }).optional(),
});

/** The rate limit applies to each key, and all windows use the same one. */
const maxSharingWindows = 50;

/** How the windows of an editor share an embedded aggregator. */
export interface Sharing {
  readonly address: string;
  readonly key: string;
  /** The version of the extension that started the process. */
  readonly version: string;
  /** The key that every window gets. It lasts as long as the process, so that a run outlives its window. */
  readonly apiKey: string;
  /**
   * Resolves the configuration of a window.
   *
   * @throws ConfigError
   */
  resolve(config: unknown): ResolvedConfig;
}

export interface EmbeddedInput {
  readonly config: ResolvedConfig;
  readonly isDemo: boolean;
  readonly sharing: Sharing | undefined;
}

/**
 * Reads the configuration of an embedded aggregator. The parent sends credentials on standard input, because other
 * processes can see arguments and environment variables.
 */
export async function readEmbeddedInput(): Promise<EmbeddedInput> {
  let value: unknown;
  try {
    value = JSON.parse(await firstInputLine());
  } catch (error) {
    // The JSON parser's message is not shown, because it quotes the input, which contains secrets.
    if (error instanceof CommandError) throw error;
    throw new CommandError(cliMessages.inputNotJson());
  }
  const input = embeddedInputSchema.safeParse(value);
  if (!input.success) {
    throw new CommandError(cliMessages.inputInvalid());
  }
  const { apiKey, actor, permissions, proxy, isDemo, sharing } = input.data;
  const resolve = (value: unknown): ResolvedConfig => {
    const config = resolveConfig(parseConfig(value), process.env);
    const parentKey = { key: apiKey, label: 'parent process', actor, permissions };
    // Each process has its own keys for the same users, whose approvals must hold in all of them.
    const apiKeys = [...config.apiKeys, parentKey].map((key) => ({
      ...key,
      fingerprint: editorKeyFingerprint(key.actor),
    }));
    const rateLimitPerMinute = config.rateLimitPerMinute * (sharing === undefined ? 1 : maxSharingWindows);
    return { ...config, apiKeys, rateLimitPerMinute };
  };
  const config = resolve(input.data.config);
  if (proxy !== undefined) Object.assign(process.env, proxy, { https_proxy: '', no_proxy: '' });
  return { config, isDemo, sharing: sharing && { ...sharing, apiKey, resolve } };
}

function firstInputLine(): Promise<string> {
  return new Promise((resolve, reject) => {
    let text = '';
    process.stdin.setEncoding('utf8');
    process.stdin.on('data', (chunk) => {
      if (text.includes('\n')) return;
      text += chunk;
      if (text.includes('\n')) resolve(text.slice(0, text.indexOf('\n')));
      else if (text.length > maxInputLength) reject(new CommandError(cliMessages.inputTooLong()));
    });
    process.stdin.once('end', () => reject(new CommandError(cliMessages.inputClosed())));
    process.stdin.once('error', () => reject(new CommandError(cliMessages.inputUnreadable())));
  });
}
