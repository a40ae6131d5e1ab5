import {
  buildChannel,
  type ChannelField,
  type NewChannel,
  type ReadField,
} from '../../contract/config/channelSetup.ts';
import { type ChannelType, channelTypes, hasDefaultUrl } from '../../contract/config/notificationConfig.ts';
import { CommandError, UsageError } from '../commandLine.ts';
import { type InitOptions, initVariables } from './initArguments.ts';
import { initMessages } from './initMessages.ts';
import { askUntilValid, type Prompter } from './prompter.ts';

/** Sets up a notification channel. */

const { channelUrl, channelToken, channelRecipient } = initVariables;

/** The question for each field, and for a secret one, the environment variable that can answer it. */
const sources: Readonly<Record<ChannelField, readonly [question: () => string, variable?: string]>> = {
  url: [initMessages.askChannelUrl, channelUrl],
  smtpUrl: [initMessages.askSmtpUrl, channelUrl],
  botToken: [initMessages.askBotToken, channelToken],
  applicationToken: [initMessages.askApplicationToken, channelToken],
  integrationKey: [initMessages.askIntegrationKey, channelToken],
  chatId: [initMessages.askChatId, channelRecipient],
  userKey: [initMessages.askUserKey, channelRecipient],
  from: [initMessages.askMailFrom],
  to: [initMessages.askMailTo],
};

/** Sets up a channel from the options, and prompts for missing values. */
export async function setUpChannel(
  type: ChannelType,
  options: InitOptions,
  prompter: Prompter | null,
): Promise<NewChannel> {
  const given: Partial<Record<ChannelField, string | undefined>> = {
    from: options.mailFrom,
    to: options.mailTo?.join(','),
  };
  const read: ReadField = async (field, parse) => {
    const [question, variable] = sources[field];
    const parseAnswer = (text: string) => {
      try {
        return parse(text);
      } catch (error) {
        throw error instanceof Error ? new CommandError(error.message) : error;
      }
    };
    const value = variable === undefined ? given[field] : readVariable(variable);
    if (value != null) return parseAnswer(value);
    if (prompter === null)
      throw new UsageError(
        variable === undefined
          ? initMessages.emailAddressesRequired()
          : initMessages.channelVariableRequired({ type, variable }),
      );
    return askUntilValid(
      () => (variable === undefined ? prompter.ask(question()) : prompter.askSecret(question())),
      parseAnswer,
    );
  };
  const channel = await buildChannel(type, read, !hasDefaultUrl(type) || readVariable(channelUrl) !== null);
  return options.advisories ? { ...channel, config: { ...channel.config, advisories: true } } : channel;
}

function readVariable(name: string): string | null {
  return process.env[name]?.trim() || null;
}

/** Returns the type from the options, or prompts for it. Returns `null` if the user wants no channel. */
export async function chooseChannelType(
  { channel }: InitOptions,
  prompter: Prompter | null,
): Promise<ChannelType | null> {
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
