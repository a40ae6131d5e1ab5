import {
  buildChannel,
  type ChannelField,
  type NewChannel,
  type ReadField,
} from '../../../contract/config/channelSetup.ts';
import type { ChannelType } from '../../../contract/config/notificationConfig.ts';
import type { Host } from '../../host/host.ts';
import { channelMessages as messages } from './channelMessages.ts';

export type ChannelAnswers = Partial<Record<ChannelField, string>>;

class Canceled extends Error {}

const visibleFields: readonly ChannelField[] = ['chatId', 'from', 'to'];

/**
 * Prompts for the settings of a channel. Resolves to `undefined` if the user cancels.
 *
 * @param answers the suggested values. It receives the user's answers, so that another attempt starts from them.
 */
export async function promptForChannel(
  host: Pick<Host, 'input'>,
  type: ChannelType,
  answers: ChannelAnswers,
): Promise<NewChannel | undefined> {
  const read: ReadField = async (field, parse) => {
    const parsePasted = (text: string) => parse(text.trim().replace(/^["'`<](.*)["'`>]$/, '$1'));
    const text = await host.input({
      title: messages.title(),
      prompt: type === 'ntfy' ? messages.ntfyUrl() : messages[field](),
      value: answers[field] ?? '',
      password: type !== 'ntfy' && !visibleFields.includes(field),
      validateInput: (typed) => {
        try {
          parsePasted(typed);
          return null;
        } catch (error) {
          return error instanceof Error ? error.message : String(error);
        }
      },
    });
    if (text === undefined) throw new Canceled();
    answers[field] = text;
    return parsePasted(text);
  };
  return buildChannel(type, read).catch((error: unknown) => {
    if (error instanceof Canceled) return undefined;
    throw error;
  });
}
