import { formatBytes } from '../../../base/format.ts';
import type { StorageForecasts } from '../../../contract/alarms/attentionRoutes.ts';
import { nameText, storageLabel } from '../../text/labels.ts';
import type { AlarmSource } from '../alarmSource.ts';
import { advisory, type CheckResult } from './advisory.ts';
import { advisoryMessages as messages } from './advisoryMessages.ts';

/** An enabled job whose backups nothing removes, on a shared storage or on that of one node. */
export interface UnlimitedJob {
  readonly job: string;
  readonly storage: string;
  readonly node: string | null;
  /** What its runs add; `null` if its backups are hidden or deduplicated. */
  readonly bytesPerDay: number | null;
}

/** A retention frees space only after a successful run, so it must be set well before the storage is full. */
const warningDays = 90;
/** A job with this many days left has become worse. */
const urgentDays = 14;
/** A storage this full may have stopped growing only because its backups fail. */
const fullRatio = 0.9;

/** Lists the jobs that keep all backups on a storage that will fill. */
export function checkRetentions(
  model: AlarmSource,
  clusterId: string,
  jobs: readonly UnlimitedJob[] | null,
  forecasts: StorageForecasts['storages'],
): CheckResult {
  const notChecked = [messages.retentionsNotChecked()];
  if (jobs === null) return { items: [], notChecked, mayPersist: ({ kind }) => kind === 'jobKeepsAll' };
  const unread = new Set<string>();
  const items = jobs.flatMap(({ job, storage: name, node }) => {
    const storage = model.storage(model.storageId(clusterId, name, node));
    const forecast = forecasts.find((row) => row.name === name && row.node === node);
    if (storage?.maxBytes == null || storage.usedRatio === null) {
      unread.add(`jobKeepsAll:${job}`);
      return [];
    }
    // A script on the storage may remove the backups.
    if ((forecast?.trend === 'stable' || forecast?.trend === 'shrinking') && storage.usedRatio < fullRatio)
      return [];
    const added = jobs.reduce(
      (sum, other) => sum + (other.storage === name && other.node === node ? (other.bytesPerDay ?? 0) : 0),
      0,
    );
    const rate = Math.max(added, forecast?.bytesPerDay ?? 0);
    const freeBytes = Math.max(0, storage.maxBytes * (1 - storage.usedRatio) - (storage.reservedBytes ?? 0));
    if (rate <= 0 || freeBytes > rate * warningDays) return [];
    const days = Math.round(freeBytes / rate);
    return advisory({
      kind: 'jobKeepsAll',
      id: `jobKeepsAll:${job}`,
      message: messages.jobKeepsAll.message({ job: nameText(job), storage: storageLabel(storage) }),
      explanation: messages.jobKeepsAllDetail({ size: formatBytes(rate), days }),
      storage: name,
      nodes: node === null ? [] : [node],
      subjects: days <= urgentDays ? ['urgent'] : [],
      rank: days,
    });
  });
  const soonestByJob = new Map(items.sort((a, b) => b.rank - a.rank).map((item) => [item.id, item]));
  return {
    items: [...soonestByJob.values()],
    notChecked: unread.size === 0 ? [] : notChecked,
    mayPersist: ({ id }) => unread.has(id),
  };
}
