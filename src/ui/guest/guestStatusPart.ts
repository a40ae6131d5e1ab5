import { formatAge, formatBytes, formatPercent } from '../../base/format.ts';
import { formatTime } from '../../base/formatTime.ts';
import { displayedGuestState } from '../../domain/effective/displayedState.ts';
import { staleRecordScope } from '../../domain/model/missingSections.ts';
import { guestStateMessages } from '../../domain/states/guestStateMessages.ts';
import { guestState, lockState } from '../../domain/states/guestStates.ts';
import { lastKnownState, notReportedState, stateView } from '../../domain/states/states.ts';
import { nameText } from '../../domain/text/labels.ts';
import { explainHiddenData } from '../../ha/checks/missingPrivileges.ts';
import { netboxFacts } from '../netbox/netboxFacts.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { withHealthyTone } from '../text/healthyState.ts';
import { cachedAt } from './guestDetailParts.ts';
import { unavailableFact } from './guestFactsPart.ts';
import type { GuestPageModel } from './guestModel.ts';
import type { GuestPageInput } from './guestPageInput.ts';
import { guestPageMessages } from './guestPageMessages.ts';

const noGuest = {
  isLastKnown: true,
  isStopped: false,
  uptime: null,
  lock: null,
  tags: [],
  cpu: commonMessages.unknown(),
  memory: commonMessages.unknown(),
  facts: [],
  netbox: [],
};

/**
 * Builds the state and the current usage for the guest page. Metrics from the details take precedence over the older
 * ones from the guest list.
 */
export function guestStatusPart(input: GuestPageInput): GuestPageModel['guest'] {
  const { model, guest, detail, entry, context } = input;
  const status = detail?.status ?? null;
  if (guest === null) {
    const hiddenReason = entry === undefined ? null : explainHiddenData(entry.record, 'guests');
    if (hiddenReason !== null) return { ...noGuest, state: notReportedState(hiddenReason) };
    const isMissing = detail !== null && detail.guest === null && input.result.state === 'read';
    return {
      ...noGuest,
      state: isMissing
        ? stateView(guestPageMessages.guestNotFound, 'unknown', 'question', guestPageMessages.notListed())
        : notReportedState(guestPageMessages.notLoaded()),
    };
  }
  const id = entry === undefined ? null : model.guestId(entry.id, guest.vmid);
  const healthState = id === null ? undefined : model.health(id)?.state;
  const isStale =
    context === undefined ||
    context.staleReason !== null ||
    staleRecordScope('guest', context.cluster) !== 'none';
  const isNodeOffline = entry !== undefined && model.isOffline(entry.id, guest.node);
  const lock = lockState(guest.lock);
  // The title shows a lock next to the power state, not in its place.
  const powerState =
    healthState === undefined || healthState.code === lock?.code
      ? guestState(guest, { isNodeOffline })
      : healthState;
  // Cached details are older than the metrics in the guest list.
  const cachedAtMs = cachedAt(input.result, 'status');
  const current = cachedAtMs === null ? status : null;
  const cpu = current?.cpuRatio ?? guest.cpuRatio;
  const cores = current?.maxCpu ?? guest.maxCpu;
  const memory = current?.memoryBytes ?? guest.memoryBytes;
  const maxMemory = current?.maxMemoryBytes ?? guest.maxMemoryBytes;
  const disk = current?.maxDiskBytes ?? guest.maxDiskBytes;
  const isLastKnown = isStale || isNodeOffline || powerState.code === guestStateMessages.unknown.code;
  const reported = isStale ? lastKnownState(powerState) : withHealthyTone(powerState);
  return {
    state: entry === undefined || id === null ? reported : displayedGuestState(model, entry.id, id, reported),
    isLastKnown,
    isStopped: guest.status === 'stopped' && !isLastKnown,
    uptime:
      guest.status === 'running' && !isNodeOffline
        ? uptimeText(status?.uptimeSeconds ?? null, cachedAtMs)
        : null,
    lock,
    tags: guest.tags.map(nameText),
    cpu: usageText(
      cpu === null ? null : formatPercent(cpu),
      cores === null ? null : guestPageMessages.cores({ count: cores }),
      isLastKnown,
    ),
    memory: usageText(
      memory === null ? null : formatBytes(memory),
      maxMemory === null ? null : formatBytes(maxMemory),
      isLastKnown,
    ),
    netbox: id === null ? [] : netboxFacts(model, id),
    facts: [
      {
        label: guestPageMessages.disk(),
        value: disk === null ? commonMessages.unknown() : formatBytes(disk),
      },
      ...(detail?.diskRatio == null || isLastKnown || guest.status !== 'running'
        ? []
        : [{ label: guestPageMessages.diskUsage(), value: formatPercent(detail.diskRatio) }]),
      ...(guest.pool === null ? [] : [{ label: guestPageMessages.pool(), value: nameText(guest.pool) }]),
      ...(isLastKnown || detail?.statusError == null
        ? []
        : [unavailableFact(guestPageMessages.liveStatus(), detail.statusError)]),
    ],
  };
}

/** Formats usage as "2 GiB of 4 GiB", and omits what was not reported. */
function usageText(used: string | null, total: string | null, isLastKnown: boolean): string {
  if (used === null)
    return total === null ? commonMessages.unknown() : guestPageMessages.usageNotReported({ total });
  const usage = total === null ? used : commonMessages.usedOfTotal({ used, total });
  return isLastKnown ? guestPageMessages.lastKnownUsage({ usage }) : usage;
}

function uptimeText(uptimeSeconds: number | null, cachedAtMs: number | null): string | null {
  if (!uptimeSeconds) return null;
  const uptime = formatAge(uptimeSeconds * 1000);
  return cachedAtMs === null
    ? guestPageMessages.uptime({ uptime })
    : guestPageMessages.lastKnownUptime({ uptime, time: formatTime(cachedAtMs) });
}
