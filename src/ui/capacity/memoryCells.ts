import { formatBytes, formatPercent } from '../../base/format.ts';
import type { Cell } from '../../contract/pages/pageElements.ts';
import type { Usage } from '../../domain/fleet/clusterCapacity.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { memoryHeadroom } from '../../domain/fleet/memoryHeadroom.ts';
import { failureToleranceMessages } from '../../domain/states/failureToleranceMessages.ts';
import { nameText } from '../../domain/text/labels.ts';
import { unknownCell } from '../table/tableCells.ts';
import { capacityMessages as messages } from './capacityMessages.ts';

/** The cells for allocated memory and N+1 headroom. */

/** Compares allocated with physical memory. More than 100% is marked as overcommitted. */
export function allocationCell(allocation: Usage | null): Cell {
  if (allocation === null || allocation.max <= 0) return unknownCell(messages.allocationNotReported());
  const ratio = allocation.used / allocation.max;
  const sizes = { allocated: formatBytes(allocation.used), physical: formatBytes(allocation.max) };
  return {
    text: messages.allocation({ ...sizes, percent: formatPercent(ratio) }),
    sort: ratio,
    ...(ratio > 1
      ? { tone: 'warn', icon: 'warning', hint: messages.overcommitted(sizes) }
      : { hint: messages.allocationExplanation(sizes) }),
  };
}

/** Shows the N+1 headroom. It is a prediction, so it is unknown while the data is not current. */
export function headroomCell(model: FleetModel, { id, record }: ClusterEntry): Cell {
  if (record.mode === 'standalone') return { text: '–', hint: messages.headroomStandalone(), sort: -1 };
  if (model.staleReason(id) !== null || record.sections.resources.state !== 'read')
    return unknownCell(messages.headroomStale());
  const headroom = memoryHeadroom(model, id);
  if (headroom === null) return unknownCell(messages.valueNotReported());
  const params = { size: formatBytes(Math.abs(headroom.bytes)), node: nameText(headroom.node) };
  const tolerance = model.failureTolerance(id);
  const isNotTolerated =
    tolerance?.cause !== undefined || tolerance?.code === failureToleranceMessages.disarmed.code;
  if (headroom.bytes >= 0 && isNotTolerated)
    return {
      text: messages.failureNotTolerated(),
      tone: 'warn',
      icon: 'warning',
      hint: messages.failureNotToleratedExplanation({ reason: tolerance.badge, size: params.size }),
      sort: 0,
    };
  return headroom.bytes >= 0
    ? { text: params.size, hint: messages.headroomExplanation(params), sort: headroom.bytes }
    : {
        text: messages.shortfall(params),
        tone: 'warn',
        icon: 'warning',
        hint: messages.shortageExplanation(params),
        sort: headroom.bytes,
      };
}
