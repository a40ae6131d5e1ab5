import { formatBytes, formatNameList } from '../../../base/format.ts';
import type { StorageForecasts } from '../../../contract/alarms/attentionRoutes.ts';
import { isTestCopy } from '../../../contract/model/guests/testCopy.ts';
import type { ClusterUpdates } from '../../../contract/model/updateStatus.ts';
import { explainHiddenData } from '../../../ha/checks/missingPrivileges.ts';
import type { ClusterEntry } from '../../model/fleetRecordLookup.ts';
import { nameText, storageLabel } from '../../text/labels.ts';
import type { AlarmSource } from '../alarmSource.ts';
import { namesOf } from '../guestNames.ts';
import { isBlockedByLock } from '../rules/guestLocks.ts';
import { lostGuestMessages } from '../rules/lostGuestMessages.ts';
import { type Advisory, advisory, type CheckResult, fillingId, joinResults } from './advisory.ts';
import { advisoryMessages as messages } from './advisoryMessages.ts';
import { checkRetentions, type UnlimitedJob } from './checkRetentions.ts';
import { fillingWarningDays } from './forecastStorage.ts';
import { checkGuestDetails, type GuestDetails } from './guestChecks.ts';
import { checkDiskNames } from './misnamedDisks.ts';
import { checkSurvivingDisks, type SurvivingDisk } from './survivingDisks.ts';

/** The checks for advisories whose evidence is not in the fleet's records. */

/** A storage with this many days left has become worse. */
const urgentDays = 7;
const maxNames = 3;

/** A growing datastore that holds backups of a cluster, or copies of them. */
export interface FillingDatastore {
  readonly server: string;
  readonly name: string;
  /** The cluster's storages on it. */
  readonly storages: readonly string[];
  readonly fullAtMs: number;
}

/** What the checks need besides the fleet model. */
export interface AdvisoryEvidence {
  readonly forecasts: StorageForecasts['storages'];
  readonly datastores?: readonly FillingDatastore[];
  /** `null` if they could not be read. */
  readonly unlimitedJobs?: readonly UnlimitedJob[] | null;
  /** The VMIDs in the backups of a cluster without guests; `null` if they could not be listed. */
  readonly recoverableVmids?: readonly number[] | null;
  /** `null` if they could not be listed. */
  readonly survivingDisks?: readonly SurvivingDisk[] | null;
  readonly coverage: readonly GuestDetails[];
  readonly updates: ClusterUpdates | undefined;
}

/**
 * Checks a cluster whose data is current. Missing evidence is reported, and never taken as healthy.
 *
 * @param previous the last findings. Those whose evidence is missing now are kept.
 */
export function checkEvidence(
  model: AlarmSource,
  entry: ClusterEntry,
  evidence: AdvisoryEvidence,
  nowMs: number,
  previous: readonly Advisory[] = [],
): CheckResult {
  const { items, notChecked, mayPersist } = joinResults(runChecks(model, entry, evidence, nowMs));
  const ids = new Set(items.map(({ id }) => id));
  return {
    items: [...items, ...previous.filter((item) => !ids.has(item.id) && mayPersist(item))],
    notChecked,
    mayPersist,
  };
}

function runChecks(
  model: AlarmSource,
  entry: ClusterEntry,
  {
    forecasts,
    datastores = [],
    unlimitedJobs = [],
    recoverableVmids = [],
    survivingDisks = [],
    coverage,
    updates,
  }: AdvisoryEvidence,
  nowMs: number,
): CheckResult[] {
  const guests = [...model.index(entry.id).ids.guest]
    .flatMap((id) => model.guest(id) ?? [])
    .sort((a, b) => a.vmid - b.vmid);
  if (entry.record.onlyMyGuests) {
    const locked = guests.filter(isBlockedByLock).map((guest) => namesOf(guest).label);
    const notChecked =
      locked.length === 0
        ? []
        : [messages.lockOwnersHidden({ guests: formatNameList(locked, 3), count: locked.length })];
    return [{ items: [], notChecked }, checkGuestDetails(guests, coverage, nowMs)];
  }
  const seesAll = (['guests', 'storages'] as const).every(
    (part) => explainHiddenData(entry.record, part) === null,
  );
  return [
    checkEmptyHost(entry, guests.length === 0 && seesAll ? recoverableVmids : []),
    checkStorages(model, entry, forecasts, datastores, nowMs),
    checkRetentions(model, entry.id, unlimitedJobs, forecasts),
    checkReboots(model, entry, updates),
    checkGuestDetails(
      guests.filter((guest) => !isTestCopy(guest)),
      coverage,
      nowMs,
    ),
    checkSurvivingDisks(guests, coverage, survivingDisks),
    checkDiskNames(guests, coverage),
  ];
}

function checkEmptyHost({ record }: ClusterEntry, vmids: readonly number[] | null): CheckResult {
  if (vmids === null)
    return {
      items: [],
      notChecked: [lostGuestMessages.backupsNotListed()],
      mayPersist: ({ kind }) => kind === 'emptyHost',
    };
  const item = advisory({
    kind: 'emptyHost',
    message: lostGuestMessages.emptyHost.message({ count: vmids.length }),
    subjects: vmids.map(String),
  });
  return { items: vmids.length === 0 || record.checks?.lostGuests?.length ? [] : [item], notChecked: [] };
}

function fillingItem(id: string, storage: string, days: number, fields: Partial<Advisory> = {}): Advisory {
  return advisory({
    kind: 'storageFilling',
    id,
    message:
      days === 0
        ? messages.storageFullToday.message({ storage })
        : messages.storageFull.message({ storage, days }),
    subjects: days <= urgentDays ? ['urgent'] : [],
    rank: days,
    ...fields,
  });
}

/** Lists the storages and datastores that will be full soon. */
function checkStorages(
  model: AlarmSource,
  entry: ClusterEntry,
  forecasts: AdvisoryEvidence['forecasts'],
  datastores: readonly FillingDatastore[],
  nowMs: number,
): CheckResult {
  const items = forecasts.flatMap((forecast) => {
    const { name, node, daysLeft: days, bytesPerDay } = forecast;
    if (days === null || days > fillingWarningDays) return [];
    return fillingItem(fillingId(forecast), storageLabel(forecast), days, {
      explanation: messages.storageGrowth({ size: formatBytes(bytesPerDay ?? 0) }),
      storage: name,
      nodes: node === null ? [] : [node],
    });
  });
  for (const { server, name, storages, fullAtMs } of datastores) {
    const days = Math.max(0, Math.round((fullAtMs - nowMs) / 86_400_000));
    if (days > fillingWarningDays || items.some(({ storage }) => storages.includes(storage ?? ''))) continue;
    const label = messages.datastore({ datastore: nameText(name), server: nameText(server) });
    items.push(fillingItem(fillingId({ name: `${server}/${name}`, node: null }), label, days));
  }
  const unknown = forecasts.filter(({ trend }) => trend === 'unknown' || trend === 'tooLittleHistory');
  const names = formatNameList(unknown.map(storageLabel), maxNames);
  // A storage that is offline has no size, and therefore no forecast.
  const unread = new Set(
    [...model.index(entry.id).ids.storage].flatMap((id) => model.storage(id) ?? []).map(fillingId),
  );
  for (const forecast of forecasts) if (!unknown.includes(forecast)) unread.delete(fillingId(forecast));
  return {
    items,
    notChecked: unknown.length === 0 ? [] : [messages.storagesNotChecked({ names })],
    mayPersist: ({ id }) => unread.has(id),
  };
}

function checkReboots(
  model: AlarmSource,
  { id }: ClusterEntry,
  updates: ClusterUpdates | undefined,
): CheckResult {
  const statuses = new Map(updates?.nodes.map((status) => [status.node, status]));
  const online = [...model.index(id).ids.node]
    .flatMap((nodeId) => model.node(nodeId)?.name ?? [])
    .filter((name) => !model.isOffline(id, name));
  const withState = (state: string): string[] =>
    online.filter((name) => (statuses.get(name)?.reboot ?? 'unknown') === state);
  const namesOf = (nodes: readonly string[]): string => formatNameList(nodes.map(nameText), maxNames);
  const nodes = withState('needed');
  const unknown = withState('unknown');
  const item = advisory({
    kind: 'rebootPending',
    message: messages.rebootPending.message({ count: nodes.length }),
    detail: namesOf(nodes),
    nodes,
    subjects: nodes.map((name) => `${name} ${statuses.get(name)?.newestKernel}`),
  });
  return {
    items: nodes.length === 0 ? [] : [item],
    notChecked:
      unknown.length === 0
        ? []
        : [messages.rebootsNotChecked({ names: namesOf(unknown), count: unknown.length })],
    mayPersist: ({ kind, nodes: before = online }) =>
      kind === 'rebootPending' && before.some((name) => unknown.includes(name)),
  };
}
