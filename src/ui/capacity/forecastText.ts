import { formatBytes } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { StorageForecast } from '../../contract/model/storage/storageForecast.ts';
import type { Cell } from '../../contract/pages/pageElements.ts';
import { fillingWarningDays } from '../../domain/alarms/advisories/forecastStorage.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { capacityMessages as messages } from './capacityMessages.ts';

/** Describes a storage's growth, and when it will be full. */
export function forecastText(forecast: StorageForecast | undefined): string {
  if (forecast === undefined) return commonMessages.unknown();
  const { trend, bytesPerDay, daysLeft: days, reason } = forecast;
  const size = formatBytes(Math.abs(bytesPerDay ?? 0));
  switch (trend) {
    case 'unknown':
      return plainText(reason ?? commonMessages.unknown(), 300);
    case 'tooLittleHistory':
      return messages.tooLittleHistory();
    case 'stable':
      return messages.growthStable();
    case 'shrinking':
      return messages.shrinking({ size });
    case 'growing':
      if (days === null) return messages.growing({ size });
      return days === 0 ? messages.fullWithinDay({ size }) : messages.fullInDays({ size, days });
  }
}

/** Returns the cell of the "Full in" column. In ascending order, the storage that fills first is on top. */
export function forecastCell(forecast: StorageForecast | undefined): Cell {
  const hint = forecastText(forecast);
  const { trend = 'unknown', daysLeft: days = null } = forecast ?? {};
  if (trend === 'unknown' || trend === 'tooLittleHistory')
    return { text: commonMessages.unknown(), hint, sort: Number.MAX_SAFE_INTEGER };
  if (days === null) return { text: '–', hint, sort: Number.MAX_SAFE_INTEGER - 1 };
  const cell = { text: messages.days({ days }), hint, sort: days };
  return days <= fillingWarningDays ? { ...cell, tone: 'warn', icon: 'warning' } : cell;
}
