import { formatBytes } from '../../base/format.ts';
import { gib } from '../../base/units.ts';
import type { NumberField, PageBlock, Span } from '../../contract/pages/page.ts';
import type { Tone } from '../../contract/stateView.ts';
import type { AddedGuests, AddedGuestsFit } from '../../domain/prediction/addedGuests.ts';
import { section, text } from '../pages/blocks.ts';
import { toneIcons, toneLabels } from '../text/rowFormatting.ts';
import { addedGuestsMessages as messages } from './predictionPageMessages.ts';

/** The part of What If that adds guests of a given size. */

/** The texts of the two fields, as the user typed them. */
export interface AddedGuestsInput {
  readonly count: string;
  readonly memoryGib: string;
}

export const noAddedGuests: AddedGuestsInput = { count: '', memoryGib: '8' };

const fields = {
  count: { label: messages.count(), min: 0, max: 10_000, step: 1 },
  memoryGib: { label: messages.memory(), min: 0.25, max: 16_384, step: 0.25 },
} as const;

/** Returns the guests that the fields describe, `null` if there are none, or `invalid`. */
export function parseAddedGuests(input: AddedGuestsInput): AddedGuests | 'invalid' | null {
  const count = Number(input.count);
  const memoryGib = Number(input.memoryGib);
  if (count === 0) return null;
  const isCountValid = Number.isInteger(count) && count > 0 && count <= fields.count.max;
  const isMemoryValid = memoryGib >= fields.memoryGib.min && memoryGib <= fields.memoryGib.max;
  return isCountValid && isMemoryValid ? { count, memoryBytes: memoryGib * gib } : 'invalid';
}

/** @param fit `null` if it is unknown whether the guests fit. */
export function addedGuestsBlock(input: AddedGuestsInput, fit: AddedGuestsFit | null): PageBlock {
  const numbers = (['count', 'memoryGib'] as const).map(
    (name): NumberField => ({ name, value: input[name], ...fields[name] }),
  );
  const guests = parseAddedGuests(input);
  return section(
    'added-guests',
    messages.title(),
    { kind: 'buttons', numbers, buttons: [] },
    guests === null ? null : text(answer(guests, fit)),
  );
}

function answer(guests: AddedGuests | 'invalid', fit: AddedGuestsFit | null): Span[] {
  if (guests === 'invalid')
    return withIcon('warn', messages.invalid({ maxCount: fields.count.max, maxGib: fields.memoryGib.max }));
  if (fit === null) return withIcon('unknown', messages.unknown());
  const { count } = guests;
  const size = formatBytes(guests.memoryBytes);
  const { maxCount, maxCountByAllocation } = fit;
  const limits = { aside: messages.limits({ maxCount, maxCountByAllocation }) };
  if (count > maxCount) return [...withIcon('fail', messages.doNotFit({ count, size })), limits];
  return count > maxCountByAllocation
    ? [...withIcon('warn', messages.fitOvercommitted({ count, size })), limits]
    : [...withIcon('ok', messages.fit({ count, size })), limits];
}

function withIcon(tone: Tone, sentence: string): Span[] {
  return [{ icon: toneIcons[tone], tone, label: toneLabels[tone] }, ' ', { strong: sentence }];
}
