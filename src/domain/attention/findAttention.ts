import { formatBytes, formatNameList } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { StorageForecasts } from '../../contract/attentionRoutes.ts';
import { isTestCopy } from '../../contract/model/guests/testCopy.ts';
import type { ClusterUpdates } from '../../contract/model/updateStatus.ts';
import { explainHiddenData } from '../../ha/checks/missingPrivileges.ts';
import { namesOf } from '../alarms/guestNames.ts';
import { isBlockedByLock } from '../alarms/rules/guestLocks.ts';
import { describeKnownBackups } from '../alarms/rules/lostGuestAlarms.ts';
import { lostGuestMessages } from '../alarms/rules/lostGuestMessages.ts';
import type { ClusterEntry, FleetModel } from '../fleet/fleetModel.ts';
import { nameText, storageLabel } from '../text/labels.ts';
import { type CheckResult, type FoundItem, foundItem } from './attentionItem.ts';
import { attentionMessages as messages } from './attentionMessages.ts';
import type { UnlimitedJob } from './checkRetentions.ts';
import { checkRetentions } from './checkRetentions.ts';
import { fillingWarningDays } from './forecastStorage.ts';
import { checkBackups, checkGuestDetails, checkTestCopies, type GuestDetails } from './guestChecks.ts';
import { checkDiskNames } from './misnamedDisks.ts';
import { checkSurvivingDisks, type SurvivingDisk } from './survivingDisks.ts';

/** A dismissed storage returns when it has this many days left. */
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

/** What the checks need besides the fleet model. It is read on demand. */
export interface AttentionEvidence {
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

/** Finds the problems of a cluster that are not alarms yet. Missing data is reported, and never taken as healthy. */
export function findAttention(
  model: FleetModel,
  entry: ClusterEntry,
  {
    forecasts,
    datastores = [],
    unlimitedJobs = [],
    recoverableVmids = [],
    survivingDisks = [],
    coverage,
    updates,
  }: AttentionEvidence,
  nowMs: number,
): CheckResult {
  if (model.staleReason(entry.id) !== null || entry.record.sections.resources.state !== 'read')
    return { items: [], notChecked: [messages.dataNotCurrent()] };
  const guests = [...model.index(entry.id).ids.guest]
    .flatMap((id) => model.guest(id) ?? [])
    .sort((a, b) => a.vmid - b.vmid);
  if (entry.record.onlyMyGuests) {
    const { items, notChecked } = checkGuestDetails(guests, coverage, nowMs);
    const lostAccess = explainHiddenData(entry.record, 'guests');
    const locked = guests.filter(isBlockedByLock).map((guest) => namesOf(guest).label);
    const locks =
      locked.length === 0
        ? null
        : messages.lockOwnersHidden({ guests: formatNameList(locked, 3), count: locked.length });
    return { items, notChecked: [lostAccess, locks, ...notChecked].filter((reason) => reason !== null) };
  }
  const hidden = (['guests', 'storages'] as const).flatMap(
    (part) => explainHiddenData(entry.record, part) ?? [],
  );
  const results = [
    checkLostGuests(entry),
    checkEmptyHost(entry, guests.length === 0 && hidden.length === 0 ? recoverableVmids : []),
    checkStorages(forecasts, datastores, nowMs),
    checkRetentions(model, entry.id, unlimitedJobs, forecasts),
    checkBackups(guests),
    checkTolerance(model, entry),
    checkReboots(model, entry, updates),
    checkGuestDetails(
      guests.filter((guest) => !isTestCopy(guest)),
      coverage,
      nowMs,
    ),
    checkSurvivingDisks(guests, coverage, survivingDisks),
    checkDiskNames(guests, coverage),
    checkTestCopies(guests),
  ];
  return {
    items: results.flatMap(({ items }) => items),
    notChecked: [...hidden, ...results.flatMap(({ notChecked }) => notChecked)],
  };
}

function checkLostGuests({ record }: ClusterEntry): CheckResult {
  const lost = record.checks?.lostGuests ?? [];
  const names = lost.map(({ vmid, name }) => plainText(name ?? String(vmid), 60));
  const item = foundItem({
    kind: 'guestsLost',
    severity: 'warning',
    text: lostGuestMessages.explanation({ count: lost.length }),
    detail: describeKnownBackups(lost),
    subjects: names,
  });
  return { items: lost.length > 0 ? [item] : [], notChecked: [] };
}

function checkEmptyHost({ record }: ClusterEntry, vmids: readonly number[] | null): CheckResult {
  if (vmids === null) return { items: [], notChecked: [lostGuestMessages.backupsNotListed()] };
  const item = foundItem({
    kind: 'emptyHost',
    severity: 'info',
    text: lostGuestMessages.emptyHost({ count: vmids.length }),
    subjects: vmids.map(String),
  });
  return { items: vmids.length === 0 || record.checks?.lostGuests?.length ? [] : [item], notChecked: [] };
}

/** Returns the ID of the item about a filling storage. */
export function fillingItemId({
  name,
  node,
}: {
  readonly name: string;
  readonly node: string | null;
}): string {
  return `storageFilling:${name}${node === null ? '' : `@${node}`}`;
}

function fillingItem(id: string, storage: string, days: number): FoundItem {
  return foundItem({
    kind: 'storageFilling',
    id,
    severity: 'warning',
    text: days === 0 ? messages.storageFullToday({ storage }) : messages.storageFull({ storage, days }),
    subjects: days <= urgentDays ? ['urgent'] : [],
    rank: days,
  });
}

/** Lists the storages and datastores that will be full soon. */
export function checkStorages(
  forecasts: AttentionEvidence['forecasts'],
  datastores: readonly FillingDatastore[],
  nowMs: number,
): CheckResult {
  const items: FoundItem[] = forecasts.flatMap((forecast) => {
    const { name, node, daysLeft: days, bytesPerDay } = forecast;
    if (days === null || days > fillingWarningDays) return [];
    return {
      ...fillingItem(fillingItemId(forecast), storageLabel(forecast), days),
      detail: messages.storageGrowth({ size: formatBytes(bytesPerDay ?? 0) }),
      storage: name,
      nodes: node === null ? [] : [node],
    };
  });
  for (const { server, name, storages, fullAtMs } of datastores) {
    const days = Math.max(0, Math.round((fullAtMs - nowMs) / 86_400_000));
    if (days > fillingWarningDays || items.some(({ storage }) => storages.includes(storage ?? ''))) continue;
    const label = messages.datastore({ datastore: nameText(name), server: nameText(server) });
    items.push(fillingItem(fillingItemId({ name: `${server}/${name}`, node: null }), label, days));
  }
  const unknown = forecasts.filter(({ trend }) => trend === 'unknown' || trend === 'tooLittleHistory');
  const names = formatNameList(unknown.map(storageLabel), maxNames);
  return { items, notChecked: unknown.length === 0 ? [] : [messages.storagesNotChecked({ names })] };
}

function checkTolerance(model: FleetModel, { id, record }: ClusterEntry): CheckResult {
  if (record.mode === 'standalone') return { items: [], notChecked: [] };
  const tolerance = model.failureTolerance(id);
  if (tolerance === undefined || tolerance.tone === 'unknown')
    return { items: [], notChecked: [messages.toleranceNotChecked()] };
  const item = foundItem({
    kind: 'failureTolerance',
    severity: 'warning',
    text: messages.failureTolerance(),
    detail: `${tolerance.badge}.`,
    nodes: tolerance.worstNode === undefined ? [] : [tolerance.worstNode],
    subjects: [tolerance.cause ?? tolerance.code],
  });
  return { items: tolerance.tone === 'warn' ? [item] : [], notChecked: [] };
}

function checkReboots(
  model: FleetModel,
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
  const item = foundItem({
    kind: 'rebootPending',
    severity: 'info',
    text: messages.rebootPending({ count: nodes.length }),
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
  };
}
