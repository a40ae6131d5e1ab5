import { formatCoarseDuration } from '../../base/format.ts';
import { formatTime } from '../../base/formatTime.ts';
import { plainText } from '../../base/text.ts';
import type { Line, ListRow, PageBlock, Span, StatusMarker } from '../../contract/pages/page.ts';
import type { Tone } from '../../contract/stateView.ts';
import { displayedState } from '../../domain/effective/displayedState.ts';
import {
  failoverStages,
  type GuestFailover,
  resourceOfGuest,
} from '../../domain/effective/failoverProgress.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { stateView } from '../../domain/states/states.ts';
import { nameText } from '../../domain/text/labels.ts';
import { menuTags } from '../operations/hiddenOperations.ts';
import { linkTo, text } from '../pages/blocks.ts';
import { guestNameLine } from '../table/guestNameCells.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { failoverMessages as messages } from './failoverMessages.ts';

/** Draws the guests that an outage affects, each with the stage of its failover. */

/** The input that shows all affected guests, or only the first ones. */
export const showAllInput = 'allAffected';
/** How many rows are shown at first. Without a failover, the banner is longer and the rows say less. */
const maxFailoverRows = 6;
const maxOtherRows = 4;
const none = '–';

const columns = [
  { title: messages.guest() },
  { title: messages.stage() },
  { title: messages.from(), isTitleRequired: true },
  { title: messages.to(), isTitleRequired: true },
  { title: messages.restart(), isTitleRequired: true },
];

/** Builds the list of affected guests. Unless `showsAll` is set, it ends after the first few. */
export function failoverList(
  model: FleetModel,
  {
    clusterId,
    nowMs,
    showsAll,
  }: { readonly clusterId: string; readonly nowMs: number; readonly showsAll: boolean },
  guests: readonly GuestFailover[],
): PageBlock[] {
  if (guests.length === 0) return [];
  const hasFailover = guests.some(({ to, restart }) => to !== null || restart !== null);
  const maxRows = hasFailover ? maxFailoverRows : maxOtherRows;
  const shownColumns = hasFailover ? columns : columns.slice(0, -2);
  const rows = (showsAll ? guests : guests.slice(0, maxRows))
    .map((guest) => row(model, clusterId, guest, nowMs))
    .map((full) => ({ ...full, cells: full.cells.slice(0, shownColumns.length) }));
  const toggle: Span = {
    link: showsAll ? messages.showFewer() : messages.showAll({ count: guests.length }),
    action: { kind: 'input', name: showAllInput, value: '' },
  };
  return [
    { id: 'failover', kind: 'list', caption: messages.title(), columns: shownColumns, rows, isDense: true },
    ...(guests.length > maxRows ? [{ id: 'failoverToggle', ...text([toggle]) }] : []),
  ];
}

function row(model: FleetModel, clusterId: string, failover: GuestFailover, nowMs: number): ListRow {
  const { guestId: id, from, to } = failover;
  const guest = model.guest(id);
  const resource = resourceOfGuest(model, clusterId, id);
  const vmid = Number(id.slice(id.lastIndexOf('/') + 1));
  const nodeLink = (node: string | null): Span[] =>
    node === null ? [none] : [linkTo(model.nodeId(clusterId, node), nameText(node))];
  return {
    id,
    ...(guest && { record: id, menuTags: menuTags(model, id) }),
    cells: [
      guestNameLine(guest ?? { kind: resource?.sid.split(':')[0], vmid, name: resource?.name ?? null }, id),
      stageLine(model, failover, guest === undefined ? model.resourceId(clusterId, resource?.sid ?? '') : id),
      nodeLink(from),
      [...nodeLink(to), ...dataLossNote(failover)],
      restartText(failover, nowMs),
    ],
  };
}

function stageLine(model: FleetModel, { stage, reason }: GuestFailover, recordId: string): Line {
  if (stage === 'unmanaged')
    return [{ state: stateView(messages.unmanaged, 'fail', 'error', messages.unmanagedExplanation()) }];
  if (stage === 'staysDown' || stage === 'other') {
    const state = displayedState(model, recordId);
    if (stage === 'other')
      return state === undefined ? commonMessages.unknown() : [{ state: { ...state, sinceMs: null } }];
    const explanation = reason === null ? (state?.explanation ?? '') : plainText(reason, 300);
    return [{ state: stateView(messages.staysDown, 'fail', 'error', explanation) }];
  }
  const position = failoverStages.indexOf(stage);
  const tone: Tone = stage === 'running' ? 'ok' : 'warn';
  const statusMarkers = failoverStages.map(
    (step, index): StatusMarker => ({ tone: index > position ? 'off' : tone, hint: messages[step]() }),
  );
  const label = messages.step({ step: position + 1, total: failoverStages.length });
  return [{ statusMarkers, label }, ' ', messages[stage]()];
}

function dataLossNote({ dataLossSeconds }: GuestFailover): Span[] {
  if (dataLossSeconds === undefined) return [];
  const age = formatCoarseDuration(dataLossSeconds * 1000);
  return [
    ' ',
    { coloredText: messages.dataLoss({ age }), tone: 'warn', hint: messages.dataLossExplanation() },
  ];
}

function restartText({ restart }: GuestFailover, nowMs: number): string {
  if (restart === null) return none;
  if (restart.atMs <= nowMs) return messages.due();
  const format = restart.certainty === 'atMost' ? messages.latestTime : messages.approximateTime;
  return format({ time: formatTime(restart.atMs) });
}
