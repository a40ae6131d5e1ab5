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
});

/**
 * Reads the configuration of an embedded aggregator. The parent sends credentials on standard input, because other
 * processes can see arguments and environment variables.
 */
export async function readEmbeddedConfig(): Promise<ResolvedConfig & { readonly isDemo: boolean }> {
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
  const config = resolveConfig(parseConfig(input.data.config), process.env);
  const { apiKey, actor, permissions, proxy, isDemo } = input.data;
  if (proxy !== undefined) Object.assign(process.env, proxy, { https_proxy: '', no_proxy: '' });
  const parentKey = { key: apiKey, label: 'parent process', actor, permissions };
  // Each window generates its own keys for the same users, whose approvals must hold in all windows.
  const apiKeys = [...config.apiKeys, parentKey].map((key) => ({
    ...key,
    fingerprint: editorKeyFingerprint(key.actor),
  }));
  return { ...config, apiKeys, isDemo };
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
