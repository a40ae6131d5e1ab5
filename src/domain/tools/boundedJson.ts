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
      if (!Array.isArray(value)) return withDates(value);
      if (value.length <= limit) return value;
      return [...value.slice(0, limit), { omittedItems: value.length - limit }];
    });
    if (text.length <= maxResultLength) return text;
  }
  throw new Error(toolMessages.tooLarge());
}

/** The epoch times from 2001 to 2286, which no duration reaches. */
const epochRange = { minMs: 1e12, maxMs: 1e13 };

/** Adds a date beside each epoch time, such as `sinceDate` for `sinceMs`, because models convert them unreliably. */
function withDates(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  let dated = value;
  for (const [key, time] of Object.entries(value)) {
    if (typeof time !== 'number') continue;
    const [, name, unit] = /^(.+)(Ms|Seconds)$/.exec(key) ?? [];
    const epochMs = unit === 'Seconds' ? time * 1000 : time;
    if (name !== undefined && epochMs >= epochRange.minMs && epochMs < epochRange.maxMs)
      dated = { ...dated, [`${name}Date`]: new Date(epochMs).toISOString().replace(/\.\d+/, '') };
  }
  return dated;
}
