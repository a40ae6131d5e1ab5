import type * as z from 'zod';
import { lazyObject } from '../../schemas/lazyObject.ts';
import { lenientNumber, lenientText, openEnum } from '../../schemas/lenient.ts';

/** A storage's trend over the last month. */
export const storageForecastSchema = lazyObject(() => ({
  trend: openEnum(['growing', 'stable', 'shrinking', 'tooLittleHistory']).describe(
    '`tooLittleHistory`: a forecast needs three weeks of recent history, or five days of growth. `unknown`: the history could not be read.',
  ),
  bytesPerDay: lenientNumber.describe('The change per day. `null` unless it is growing or shrinking.'),
  daysLeft: lenientNumber.describe('The days until it is full. `null` unless that is within a year.'),
  reason: lenientText.describe('Why the trend is unknown.'),
}));
export type StorageForecast = z.infer<typeof storageForecastSchema>;
