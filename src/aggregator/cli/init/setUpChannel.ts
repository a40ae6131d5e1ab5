import type * as z from 'zod';
import {
  type ChannelType,
  channelTypes,
  chatIdSchema,
  hasDefaultUrl,
  isHttpUrl,
  notificationsConfigSchema,
} from '../../../contract/notificationConfig.ts';
import { CommandError, UsageError } from '../commandLine.ts';
import { type InitOptions, initVariables } from './initArguments.ts';
import { initMessages } from './initMessages.ts';
import { askUntilValid, type Prompter } from './prompter.ts';

/** Sets up the first notification channel. */

type ChannelInput = NonNullable<z.input<typeof notificationsConfigSchema>['channels']>[number];
type SmtpInput = Extract<ChannelInput, { type: 'email' }>['smtp'];

/** Takes a value from an environment variable, or else prompts for it. */
type ReadValue = <T>(variable: string, question: string, parse: (text: string) => T) => Promise<T>;

const tokenQuestions: Partial<Record<ChannelType, () => string>> = {
  telegram: initMessages.askBotToken,
  gotify: initMessages.askApplicationToken,
  pushover: initMessages.askApplicationToken,
  pagerduty: initMessages.askIntegrationKey,
};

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
  const type = await chooseType(options, prompter);
  if (type === null) return null;
  const read: ReadValue = async (variable, question, parse) => {
    const value = readVariable(variable);
    if (value !== null) return parse(value);
    if (prompter === null) throw new UsageError(initMessages.channelVariableRequired({ type, variable }));
    return askUntilValid(() => prompter.askSecret(question), parse);
  };
  if (type !== 'email') return setUpHttpChannel(type, read);
  const { smtp, secrets } = await read(initVariables.channelUrl, initMessages.askSmtpUrl(), toSmtp);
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

async function setUpHttpChannel(type: Exclude<ChannelType, 'email'>, read: ReadValue): Promise<NewChannel> {
  const { channelUrl, channelToken, channelRecipient } = initVariables;
  const secrets: Record<string, string> = {};
  const addSecret = (suffix: string, value: string): string => {
    const variable = `${type.toUpperCase()}_${suffix}`;
    secrets[variable] = value;
    return variable;
  };
  const url =
    hasDefaultUrl(type) && readVariable(channelUrl) === null
      ? null
      : await read(channelUrl, initMessages.askChannelUrl(), (text) => toReceiverUrl(type, text));
  const question = type === 'gotify' && /[?&]token=/.test(url ?? '') ? undefined : tokenQuestions[type]?.();
  const fields = {
    ...(url === null ? {} : { urlEnv: addSecret('URL', url) }),
    ...(question === undefined
      ? {}
      : { tokenEnv: addSecret('TOKEN', await read(channelToken, question, toToken)) }),
  };
  if (type === 'telegram') {
    const chatId = await read(channelRecipient, initMessages.askChatId(), toChatId);
    return { config: { name: type, type, ...fields, chatId }, secrets };
  }
  if (type === 'pushover') {
    const userEnv = addSecret('USER', await read(channelRecipient, initMessages.askUserKey(), toToken));
    return { config: { name: type, type, ...fields, userEnv }, secrets };
  }
  return { config: { name: type, type, ...fields }, secrets };
}

function readVariable(name: string): string | null {
  return process.env[name]?.trim() || null;
}

function toToken(text: string): string {
  if (!/^[!-~]+$/.test(text)) throw new CommandError(initMessages.invalidChannelToken());
  return text;
}

function toChatId(text: string): string {
  if (!chatIdSchema.safeParse(text).success) throw new CommandError(initMessages.invalidChatId());
  return text;
}

async function chooseType({ channel }: InitOptions, prompter: Prompter | null): Promise<ChannelType | null> {
  if (channel !== undefined) return toType(channel);
  // The type of an HTTP receiver cannot be derived from its URL, and a silently missing channel would go unnoticed.
  const variable = [initVariables.channelUrl, initVariables.channelToken].find(
    (name) => readVariable(name) !== null,
  );
  if (prompter === null && variable !== undefined)
    throw new UsageError(initMessages.channelRequired({ variable }));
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
