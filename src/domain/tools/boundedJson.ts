import { plainText } from '../../base/text.ts';
import { toolMessages } from './toolMessages.ts';

/** About 10,000 tokens. */
export const maxResultLength = 40_000;
const maxItems = 200;
const maxTextLength = 2_000;

/** Serializes a result for a language model. Lists are shortened until it fits, and end with the number of omitted items. */
export function toBoundedJson(result: unknown): string {
  for (let limit = maxItems; limit > 0; limit = Math.floor(limit * 0.7)) {
    const text = JSON.stringify(result, (_key, value: unknown) => {
      if (typeof value === 'string') return plainText(value.replaceAll('\n', ' '), maxTextLength);
      if (!Array.isArray(value) || value.length <= limit) return value;
      return [...value.slice(0, limit), { omittedItems: value.length - limit }];
    });
    if (text.length <= maxResultLength) return text;
  }
  throw new Error(toolMessages.tooLarge());
}
