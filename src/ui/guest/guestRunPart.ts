import { clockText } from '../../base/clockText.ts';
import { formatAge, formatBytes, formatPercent, plural } from '../../base/format.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import type { Fact } from '../../contract/panels.ts';
import { memoriesOf } from '../../domain/model/unreadParts.ts';
import { guestState, lockState } from '../../domain/states/guestStates.ts';
import { lastKnownState, notReportedState, stateView } from '../../domain/states/states.ts';
import { explainFleetError } from '../../domain/text/errorText.ts';
import { nameText } from '../../domain/text/labels.ts';
import { whyHidden } from '../../ha/checks/hiddenParts.ts';
import { netboxFacts } from '../netbox/netboxFacts.ts';
import { keptFrom, ofProxmox } from './guestDetailParts.ts';
import type { GuestPageModel } from './guestModel.ts';
import type { GuestPageFacts } from './guestPageFacts.ts';

/** Run state and figures of a guest; the figures of its detail are newer than those of the list. */
export function guestRunPart(facts: GuestPageFacts): GuestPageModel['guest'] {
  const { model, guest, detail, entry, context } = facts;
  const status = detail?.status ?? null;
  if (guest === null) {
    const hidden = entry === undefined ? null : whyHidden(entry.record, 'guests');
    if (hidden !== null) return { state: notReportedState(hidden), facts: [] };
    const missing = detail !== null && detail.guest === null && facts.reading.state === 'read';
    return {
      state: missing
        ? stateView(
            'no such guest',
            'unknown',
            'question',
            'No guest with this VMID is in the last known list.',
          )
        : notReportedState('Nothing has been read about this guest yet.'),
      facts: [],
    };
  }
  const id = entry === undefined ? null : model.guestId(entry.id, guest.vmid);
  const verdict = id === null ? undefined : model.judgement(id)?.state;
  const isMemory =
    context === undefined || context.lastKnown !== null || memoriesOf('guest', context.cluster) !== 'none';
  const run = verdict ?? guestState(guest, { nodeLost: false });
  // Figures that were read long ago give way to those of the fleet.
  const keptMs = keptFrom(facts.reading, 'status');
  const current = keptMs === null ? status : null;
  const cpu = current?.cpuRatio ?? guest.cpuRatio;
  const cores = current?.maxCpu ?? guest.maxCpu;
  const memory = current?.memoryBytes ?? guest.memoryBytes;
  const maxMemory = current?.maxMemoryBytes ?? guest.maxMemoryBytes;
  const disk = current?.maxDiskBytes ?? guest.maxDiskBytes;
  const lock = lockState(guest.lock);
  const isPast = isMemory || (entry !== undefined && model.isLost(entry.id, guest.node));
  const asOf = isPast ? ' when last seen' : '';
  return {
    state: isMemory ? lastKnownState(run) : run,
    facts: [
      {
        label: 'Lock',
        value: lock === null ? 'none' : lock.label,
        ...(lock === null ? {} : { state: lock }),
      },
      {
        label: 'Uptime',
        value: `${uptimeText(status?.uptimeS ?? null, guest.status)}${keptMs === null ? '' : ` at ${clockText(keptMs)}`}`,
      },
      {
        label: 'CPU',
        value: usageText(
          cpu === null ? null : formatPercent(cpu),
          cores === null ? null : plural(cores, 'core'),
          asOf,
        ),
      },
      {
        label: 'Memory',
        value: usageText(
          memory === null ? null : formatBytes(memory),
          maxMemory === null ? null : formatBytes(maxMemory),
          asOf,
        ),
      },
      { label: 'Disk', value: disk === null ? 'not reported' : formatBytes(disk) },
      ...(guest.tags.length === 0 ? [] : [{ label: 'Tags', value: guest.tags.map(nameText).join(', ') }]),
      ...(guest.pool === null ? [] : [{ label: 'Pool', value: nameText(guest.pool) }]),
      ...(guest.template ? [{ label: 'Template', value: 'yes' }] : []),
      ...(id === null ? [] : netboxFacts(model, id)),
      ...errorFact('Run state figures', detail?.statusError ?? null),
    ],
  };
}

/** "2 GiB of 4 GiB", or as much of it as is reported. */
function usageText(used: string | null, whole: string | null, asOf: string): string {
  if (used === null) return whole === null ? 'not reported' : `${whole}, use not reported`;
  return `${used}${whole === null ? '' : ` of ${whole}`}${asOf}`;
}

function uptimeText(uptimeS: number | null, status: string | null): string {
  if (uptimeS === null) return 'not reported';
  return uptimeS === 0 && status !== 'running' ? 'not running' : formatAge(uptimeS * 1000);
}

function errorFact(label: string, error: FleetError | null): Fact[] {
  return error === null
    ? []
    : [{ label, value: `not readable: ${explainFleetError(error, ofProxmox).what}` }];
}
