import type { OptionValues } from '../../../contract/operate/optionDeclarations.ts';
import { downloadPromptMessages as messages } from './downloadPromptMessages.ts';

/** Describes a download for its confirmation. */
export function downloadLines(node: string, { filename, storage, url, checksum }: OptionValues): string[] {
  return [
    messages.summary({ node, filename: String(filename), storage: String(storage) }),
    ...(url === undefined ? [] : [messages.urlLogged()]),
    ...(url !== undefined && checksum === undefined ? [messages.notVerified()] : []),
  ];
}
