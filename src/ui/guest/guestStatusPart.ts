import { formatAge, formatBytes, formatPercent } from '../../base/format.ts';
import { formatTime } from '../../base/formatTime.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import type { Fact } from '../../contract/panels.ts';
import { staleRecordsOf } from '../../domain/model/missingSections.ts';
import { guestState, lockState } from '../../domain/states/guestStates.ts';
import { lastKnownState, notReportedState, stateView } from '../../domain/states/states.ts';
import { explainFleetError } from '../../domain/text/errorText.ts';
import { nameText } from '../../domain/text/labels.ts';
import { explainHiddenData } from '../../ha/checks/missingPrivileges.ts';
import { netboxFacts } from '../netbox/netboxFacts.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { cachedAt, proxmoxErrorContext } from './guestDetailParts.ts';
import type { GuestPageModel } from './guestModel.ts';
import type { GuestPageInput } from './guestPageInput.ts';
import { guestPageMessages } from './guestPageMessages.ts';

/**
 * Builds the status card of the guest page. Metrics from the details take precedence over the older ones from the
 * guest list.
 */
export function guestStatusPart(input: GuestPageInput): GuestPageModel['guest'] {
  const { model, guest, detail, entry, context } = input;
  const status = detail?.status ?? null;
  if (guest === null) {
    const hidden = entry === undefined ? null : explainHiddenData(entry.record, 'guests');
    if (hidden !== null) return { state: notReportedState(hidden), facts: [] };
    const missing = detail !== null && detail.guest === null && input.result.state === 'read';
    return {
      state: missing
        ? stateView(guestPageMessages.guestNotFound, 'unknown', 'question', guestPageMessages.notListed())
        : notReportedState(guestPageMessages.notLoaded()),
      facts: [],
    };
  }
  const id = entry === undefined ? null : model.guestId(entry.id, guest.vmid);
  const healthState = id === null ? undefined : model.health(id)?.state;
  const isStale =
    context === undefined ||
    context.lastKnown !== null ||
    staleRecordsOf('guest', context.cluster) !== 'none';
  const powerState = healthState ?? guestState(guest, { isNodeOffline: false });
  // Cached details are older than the metrics in the guest list.
  const cachedAtMs = cachedAt(input.result, 'status');
  const current = cachedAtMs === null ? status : null;
  const cpu = current?.cpuRatio ?? guest.cpuRatio;
  const cores = current?.maxCpu ?? guest.maxCpu;
  const memory = current?.memoryBytes ?? guest.memoryBytes;
  const maxMemory = current?.maxMemoryBytes ?? guest.maxMemoryBytes;
  const disk = current?.maxDiskBytes ?? guest.maxDiskBytes;
  const lock = lockState(guest.lock);
  const isLastKnown = isStale || (entry !== undefined && model.isOffline(entry.id, guest.node));
  const uptime = uptimeText(status?.uptimeS ?? null, guest.status);
  return {
    state: isStale ? lastKnownState(powerState) : powerState,
    facts: [
      {
        label: guestPageMessages.lock(),
        value: lock === null ? commonMessages.none() : lock.label,
        ...(lock === null ? {} : { state: lock }),
      },
      {
        label: guestPageMessages.uptime(),
        value:
          cachedAtMs === null ? uptime : guestPageMessages.uptimeAt({ uptime, time: formatTime(cachedAtMs) }),
      },
      {
        label: commonMessages.cpu(),
        value: usageText(
          cpu === null ? null : formatPercent(cpu),
          cores === null ? null : guestPageMessages.cores({ count: cores }),
          isLastKnown,
        ),
      },
      {
        label: commonMessages.memory(),
        value: usageText(
          memory === null ? null : formatBytes(memory),
          maxMemory === null ? null : formatBytes(maxMemory),
          isLastKnown,
        ),
      },
      {
        label: guestPageMessages.disk(),
        value: disk === null ? commonMessages.notReported() : formatBytes(disk),
      },
      ...(guest.tags.length === 0
        ? []
        : [{ label: guestPageMessages.tags(), value: guest.tags.map(nameText).join(', ') }]),
      ...(guest.pool === null ? [] : [{ label: guestPageMessages.pool(), value: nameText(guest.pool) }]),
      ...(guest.template ? [{ label: guestPageMessages.template(), value: commonMessages.yes() }] : []),
      ...(id === null ? [] : netboxFacts(model, id)),
      ...errorFact(guestPageMessages.liveStatus(), detail?.statusError ?? null),
    ],
  };
}

/** Formats usage as "2 GiB of 4 GiB", and omits what was not reported. */
function usageText(used: string | null, total: string | null, isLastKnown: boolean): string {
  if (used === null)
    return total === null ? commonMessages.notReported() : guestPageMessages.usageNotReported({ total });
  const usage = total === null ? used : commonMessages.usedOfTotal({ used, total });
  return isLastKnown ? guestPageMessages.lastKnownUsage({ usage }) : usage;
}

function uptimeText(uptimeS: number | null, status: string | null): string {
  if (uptimeS === null) return commonMessages.notReported();
  return uptimeS === 0 && status !== 'running' ? guestPageMessages.notRunning() : formatAge(uptimeS * 1000);
}

function errorFact(label: string, error: FleetError | null): Fact[] {
  return error === null
    ? []
    : [
        {
          label,
          value: guestPageMessages.unavailable({
            reason: explainFleetError(error, proxmoxErrorContext).summary,
          }),
        },
      ];
}
