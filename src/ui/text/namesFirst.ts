import { type GuestTest, withNameFirst } from '../../contract/guestName.ts';

/** Fields that are sent back, compared with what the user types, or quoted from a log. */
const verbatimKeys: ReadonlySet<string> = new Set([
  'id',
  'name',
  'action',
  'open',
  'code',
  'accepted',
  'expected',
  'alternative',
]);

/**
 * Applies {@link withNameFirst} to every text of a page, a row or a dialog. Actions, code and the values of controls
 * stay as they are.
 */
export function withNamesFirst<Content>(content: Content, isGuest?: GuestTest): Content {
  return convert(content, '', isGuest) as Content;
}

/** Returns the same value if nothing in it changes, so that a large table is not copied. */
function convert(value: unknown, parentKey: string, isGuest?: GuestTest): unknown {
  if (typeof value === 'string') return withNameFirst(value, isGuest);
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) {
    const items = value.map((item) => convert(item, parentKey, isGuest));
    return items.every((item, index) => item === value[index]) ? value : items;
  }
  const hasVerbatimValue = parentKey === 'options' || 'name' in value || 'isCode' in value;
  let result = value;
  for (const [key, item] of Object.entries(value)) {
    if (verbatimKeys.has(key) || (key === 'value' && hasVerbatimValue)) continue;
    const converted = convert(item, key, isGuest);
    if (converted !== item) result = { ...result, [key]: converted };
  }
  return result;
}
