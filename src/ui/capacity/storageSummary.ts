import { formatBytes } from '../../base/format.ts';
import type { StorageDetail, StorageUsage } from '../../contract/model/storage/storageDetail.ts';
import type { StorageForecast } from '../../contract/model/storage/storageForecast.ts';
import type { PageBlock, SharesBlock, Tile } from '../../contract/pages/page.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { tiles } from '../pages/blocks.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { capacityMessages } from './capacityMessages.ts';
import { forecastCell, forecastText } from './forecastText.ts';
import { consumerLabel } from './spaceBlock.ts';
import { spaceMessages as messages } from './spaceMessages.ts';

/** The top of a storage's page: the free space, its trend, and a bar of what uses the rest. */

const maxNamedShares = 6;
/** A smaller share would be too narrow to point at. */
const minNamedRatio = 0.01;

/** @param missing the text in place of a figure that has not been read */
export function storageSummary(
  model: FleetModel,
  storageId: string,
  detail: StorageDetail | null,
  consumers: StorageUsage['consumers'],
  missing: string,
): PageBlock[] {
  const trend =
    detail === null ? { label: capacityMessages.growth(), value: missing } : trendTile(detail.forecast);
  const { usedBytes = null, totalBytes = null } = detail ?? {};
  if (usedBytes === null || !totalBytes)
    return [tiles('free', { label: messages.free(), value: missing }, trend)];
  const freeBytes = Math.max(0, totalBytes - usedBytes - (model.storage(storageId)?.reservedBytes ?? 0));
  // Thin disks and deduplicated backups can add up to more than is used, and their real shares are then unknown.
  const named =
    sumOf(consumers) > usedBytes
      ? []
      : consumers.slice(0, maxNamedShares).filter(({ sizeBytes }) => sizeBytes >= minNamedRatio * totalBytes);
  const share = (label: string, bytes: number, fill: SharesBlock['shares'][number]['fill']) => ({
    label,
    ratio: bytes / totalBytes,
    hint: messages.share({ label, size: formatBytes(bytes) }),
    fill,
  });
  const shares = [
    ...named.map((consumer) => share(consumerLabel(model, storageId, consumer), consumer.sizeBytes, 'named')),
    named.length === 0
      ? share(capacityMessages.used(), usedBytes, 'named')
      : share(messages.otherData(), usedBytes - sumOf(named), 'other'),
    share(messages.free(), freeBytes, 'empty'),
  ];
  const free: Tile = {
    label: messages.free(),
    value: formatBytes(freeBytes),
    detail: messages.usedOfTotal({ used: formatBytes(usedBytes), total: formatBytes(totalBytes) }),
  };
  return [
    tiles('free', free, trend),
    { id: 'shares', kind: 'shares', shares: shares.filter(({ ratio }) => ratio > 0) },
  ];
}

function sumOf(consumers: StorageUsage['consumers']): number {
  return consumers.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
}

function trendTile(forecast: StorageForecast | undefined): Tile {
  const label = capacityMessages.growth();
  if (forecast === undefined) return { label, value: commonMessages.unknown() };
  const { trend, daysLeft: days, bytesPerDay } = forecast;
  const text = forecastText(forecast);
  if (trend === 'unknown') return { label, value: commonMessages.unknown(), detail: text };
  if (trend === 'tooLittleHistory') return { label, value: messages.noForecast(), detail: text };
  if (trend !== 'growing' || days === null) return { label, value: text };
  const coloredText = days === 0 ? messages.withinDay() : messages.aboutDays({ days });
  return {
    label: capacityMessages.fullIn(),
    value: [{ coloredText, tone: forecastCell(forecast).tone ?? 'neutral' }],
    detail: capacityMessages.growing({ size: formatBytes(bytesPerDay ?? 0) }),
  };
}
