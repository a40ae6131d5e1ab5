import type * as z from 'zod';
import { isHttpUrl, notificationsConfigSchema } from '../../../contract/notificationConfig.ts';
import { CommandError, UsageError } from '../commandLine.ts';
import { channelTypes, type InitOptions, initVariables } from './initArguments.ts';
import { initMessages } from './initMessages.ts';
import { askUntilValid, type Prompter } from './prompter.ts';

/** Sets up the first notification channel. */

type ChannelType = (typeof channelTypes)[number];
type ChannelInput = NonNullable<z.input<typeof notificationsConfigSchema>['channels']>[number];
type SmtpInput = Extract<ChannelInput, { type: 'email' }>['smtp'];

/** A channel's configuration, and its secrets by environment variable name. */
export interface NewChannel {
  readonly config: ChannelInput;
  readonly secrets: Readonly<Record<string, string>>;
}

/** Sets up a channel from the options, and prompts for missing values. Returns `null` if the user wants none. */
export async function setUpChannel(
  options: InitOptions,
  prompter: Prompter | null,
): Promise<NewChannel | null> {
  const urlFromEnv = process.env[initVariables.channelUrl]?.trim() || null;
  const type = await chooseType(options, urlFromEnv, prompter);
  if (type === null) return null;
  const readUrl = async <T>(question: string, parse: (url: string) => T): Promise<T> => {
    if (urlFromEnv !== null) return parse(urlFromEnv);
    if (prompter === null)
      throw new UsageError(initMessages.channelUrlRequired({ variable: initVariables.channelUrl }));
    return askUntilValid(() => prompter.askSecret(question), parse);
  };
  if (type !== 'email') {
    const url = await readUrl(initMessages.askChannelUrl(), (text) => toReceiverUrl(type, text));
    const urlEnv = `${type.toUpperCase()}_URL`;
    return { config: { name: type, type, urlEnv }, secrets: { [urlEnv]: url } };
  }
  const { smtp, secrets } = await readUrl(initMessages.askSmtpUrl(), toSmtp);
  const readMailbox = (question: string): Promise<string> => {
    if (prompter === null) throw new UsageError(initMessages.emailAddressesRequired());
    return askUntilValid(() => prompter.ask(question), toMailbox);
  };
  const from =
    options.mailFrom === undefined
      ? await readMailbox(initMessages.askMailFrom())
      : toMailbox(options.mailFrom);
  const to = options.mailTo?.map(toMailbox) ?? [await readMailbox(initMessages.askMailTo())];
  return { config: { name: type, type, smtp, from, to }, secrets };
}

async function chooseType(
  { channel }: InitOptions,
  url: string | null,
  prompter: Prompter | null,
): Promise<ChannelType | null> {
  if (channel !== undefined) return toType(channel);
  // The type of an HTTP receiver cannot be derived from its URL, and a silently missing channel would go unnoticed.
  if (prompter === null && url !== null)
    throw new UsageError(initMessages.channelRequired({ variable: initVariables.channelUrl }));
  if (prompter === null) return null;
  return askUntilValid(
    () => prompter.ask(initMessages.askChannel({ types: channelTypes.join(', ') })),
    toType,
  );
}

function toType(text: string): ChannelType | null {
  if (/^(none)?$/i.test(text)) return null;
  const type = channelTypes.find((name) => name === text.toLowerCase());
  if (type === undefined)
    throw new CommandError(initMessages.invalidChannel({ types: channelTypes.join(', ') }));
  return type;
}

function toReceiverUrl(type: ChannelType, text: string): string {
  if (!isHttpUrl(text) || /\s/.test(text)) throw new CommandError(initMessages.invalidChannelUrl());
  if (type === 'ntfy' && new URL(text).pathname === '/') throw new CommandError(initMessages.topicMissing());
  return text;
}

/** Parses `smtp://user:password@host:port`. `smtps://` selects implicit TLS. */
function toSmtp(text: string): { readonly smtp: SmtpInput; readonly secrets: NewChannel['secrets'] } {
  const url = /^smtps?:\/\/[^/]+\/?$/i.test(text) && URL.canParse(text) ? new URL(text) : null;
  const [username, password] = [url?.username, url?.password].map(decodeCredential);
  if (
    url === null ||
    username === undefined ||
    password === undefined ||
    (username === '') !== (password === '')
  )
    throw new CommandError(initMessages.invalidSmtpUrl());
  return {
    smtp: {
      host: url.hostname.replace(/^\[|\]$/g, ''),
      ...(url.port === '' ? {} : { port: Number(url.port) }),
      ...(url.protocol === 'smtps:' ? { security: 'tls' } : {}),
      ...(username === '' ? {} : { username, passwordEnv: 'SMTP_PASSWORD' }),
    },
    secrets: password === '' ? {} : { SMTP_PASSWORD: password },
  };
}

/** Returns `undefined` for an invalid escape sequence or a line break. */
function decodeCredential(text = ''): string | undefined {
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
    throw new CommandError(initMessages.invalidEmailAddress());
  return text;
}
