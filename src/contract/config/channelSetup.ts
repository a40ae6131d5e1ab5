import type * as z from 'zod';
import { channelSetupMessages as messages } from './configSchemaMessages.ts';
import {
  type ChannelType,
  chatIdSchema,
  hasDefaultUrl,
  isHttpUrl,
  notificationsConfigSchema,
} from './notificationConfig.ts';

/** Builds a notification channel from the fewest answers that its type needs, for `init` and for the editor. */

export type ChannelInput = NonNullable<z.input<typeof notificationsConfigSchema>['channels']>[number];
type SmtpInput = Extract<ChannelInput, { type: 'email' }>['smtp'];

/** A channel's configuration, and its secrets by environment variable name. */
export interface NewChannel {
  readonly config: ChannelInput;
  readonly secrets: Readonly<Record<string, string>>;
}

export type ChannelField =
  | 'url'
  | 'smtpUrl'
  | 'botToken'
  | 'applicationToken'
  | 'integrationKey'
  | 'chatId'
  | 'userKey'
  | 'from'
  | 'to';

/** Gets the answer for a field. `parse` throws an error for display if a text is invalid. */
export type ReadField = <T>(field: ChannelField, parse: (text: string) => T) => Promise<T>;

const tokenFields: Partial<Record<ChannelType, ChannelField>> = {
  telegram: 'botToken',
  gotify: 'applicationToken',
  pushover: 'applicationToken',
  pagerduty: 'integrationKey',
};

/**
 * Returns a channel that is named after its type. If people read it, it groups the messages about one event.
 *
 * @param needsUrl whether to ask for the URL. By default, a service with a public address uses that.
 */
export async function buildChannel(
  type: ChannelType,
  read: ReadField,
  needsUrl = !hasDefaultUrl(type),
): Promise<NewChannel> {
  if (type === 'email') {
    const { smtp, secrets } = await read('smtpUrl', toSmtp);
    const from = await read('from', toMailbox);
    const to = await read('to', (text) => text.split(/[,;]/).map((part) => toMailbox(part.trim())));
    return { config: { name: type, type, smtp, from, to, groupMessages: true }, secrets };
  }
  const secrets: Record<string, string> = {};
  const addSecret = (suffix: string, value: string): string => {
    const variable = `${type.toUpperCase()}_${suffix}`;
    secrets[variable] = value;
    return variable;
  };
  const url = needsUrl ? await read('url', (text) => toReceiverUrl(type, text)) : null;
  const tokenField = type === 'gotify' && /[?&]token=/.test(url ?? '') ? undefined : tokenFields[type];
  const fields = {
    ...(url !== null && { urlEnv: addSecret('URL', url) }),
    ...(tokenField && { tokenEnv: addSecret('TOKEN', await read(tokenField, toToken)) }),
    ...(isReadByPeople(type, url) && { groupMessages: true }),
  };
  if (type === 'telegram')
    return { config: { name: type, type, ...fields, chatId: await read('chatId', toChatId) }, secrets };
  if (type === 'pushover')
    return {
      config: { name: type, type, ...fields, userEnv: addSecret('USER', await read('userKey', toToken)) },
      secrets,
    };
  return { config: { name: type, type, ...fields }, secrets };
}

/** Returns a channel's configuration with each `…Env` setting replaced by its secret. */
export function withInlineSecrets({ config, secrets }: NewChannel): ChannelInput {
  const inline = <T extends object>(settings: T): T =>
    Object.fromEntries(
      Object.entries(settings).map(([key, value]) =>
        key.endsWith('Env') ? [key.slice(0, -'Env'.length), secrets[String(value)]] : [key, value],
      ),
    ) as T;
  return config.type === 'email' ? { ...config, smtp: inline(config.smtp) } : inline(config);
}

function isReadByPeople(type: ChannelType, url: string | null): boolean {
  if (type === 'webhook') return url !== null && new URL(url).hostname === 'hooks.slack.com';
  return type !== 'pagerduty' && type !== 'alertmanager';
}

function toToken(text: string): string {
  if (!/^[!-~]+$/.test(text)) throw new Error(messages.invalidChannelToken());
  return text;
}

function toChatId(text: string): string {
  if (!chatIdSchema.safeParse(text).success) throw new Error(messages.invalidChatId());
  return text;
}

function toReceiverUrl(type: ChannelType, text: string): string {
  if (!isHttpUrl(text) || /\s/.test(text)) throw new Error(messages.invalidChannelUrl());
  if (type === 'ntfy' && !/^https?:\/\/[^/?#]+\/[^?#]/i.test(text)) throw new Error(messages.topicMissing());
  return text;
}

/** The part of the standard class that is used here. This layer compiles without Node or DOM types. */
declare const URL: {
  canParse(text: string): boolean;
  new (
    text: string,
  ): Readonly<
    Record<
      'protocol' | 'username' | 'password' | 'hostname' | 'port' | 'pathname' | 'search' | 'hash',
      string
    >
  >;
};

/** Parses `smtp://user:password@host:port`. `smtps://` selects implicit TLS. */
function toSmtp(text: string): { readonly smtp: SmtpInput; readonly secrets: NewChannel['secrets'] } {
  if (!URL.canParse(text)) throw new Error(messages.invalidSmtpUrl());
  const url = new URL(text);
  const [host, username, password] = [url.hostname, url.username, url.password].map(decodeUrlPart);
  if (
    !['smtp:', 'smtps:'].includes(url.protocol) ||
    !['', '/'].includes(url.pathname + url.search + url.hash) ||
    !host ||
    username === undefined ||
    password === undefined ||
    (username === '') !== (password === '')
  )
    throw new Error(messages.invalidSmtpUrl());
  return {
    smtp: {
      host: host.replace(/^\[|\]$/g, ''),
      ...(url.port === '' ? {} : { port: Number(url.port) }),
      ...(url.protocol === 'smtps:' ? { security: 'tls' } : {}),
      ...(username === '' ? {} : { username, passwordEnv: 'SMTP_PASSWORD' }),
    },
    secrets: password === '' ? {} : { SMTP_PASSWORD: password },
  };
}

/** Returns `undefined` for an invalid escape sequence or a line break. */
function decodeUrlPart(text: string): string | undefined {
  try {
    const decoded = decodeURIComponent(text);
    return /[\r\n]/.test(decoded) ? undefined : decoded;
  } catch {
    return undefined;
  }
}

function toMailbox(text: string): string {
  const channel = { name: 'email', type: 'email', smtp: { host: 'localhost' }, from: text, to: text };
  if (!notificationsConfigSchema.safeParse({ channels: [channel] }).success)
    throw new Error(messages.invalidEmailAddress());
  return text;
}
