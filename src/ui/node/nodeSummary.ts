import { formatBytes } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { LoadTimeframe } from '../../contract/model/loadTimeframe.ts';
import { levelsOf } from '../../contract/model/usageLevel.ts';
import type { Block, Line, LineFact, PageBlock } from '../../contract/pages/page.ts';
import { countGuestStatesOn, outageCountsOn } from '../../domain/effective/effectiveState.ts';
import { latestReportSeconds } from '../../domain/model/recordHealth.ts';
import { lrmState } from '../../domain/states/haStackStates.ts';
import { isClustered } from '../../domain/summary/fleetShape.ts';
import { explainHiddenData } from '../../ha/checks/missingPrivileges.ts';
import { isInMaintenance } from '../../ha/prediction/maintenanceState.ts';
import { alarmDetails, outageButtons } from '../alarms/alarmList.ts';
import { columns, section, tabInput, tiles, timeframeDropdown } from '../pages/blocks.ts';
import { drainStatusText } from '../prediction/drainStatus.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { loadTiles } from './nodeCharts.ts';
import {
  mutedText,
  type NodeContext,
  notReported,
  partNotices,
  stateLine,
  usageLine,
} from './nodeContext.ts';
import { nodePageMessages as messages } from './nodePageMessages.ts';

/** Builds the Summary tab: the charts, the system's facts, the node's role, and the effect of its failure. */
export function summaryBlocks(context: NodeContext, timeframe: LoadTimeframe, failure: Block): PageBlock[] {
  const statusNotices = partNotices(context.partResult('status'));
  return [
    ...loadBlocks(context, timeframe),
    columns(
      'facts',
      section('role', roleTitle(context), { kind: 'facts', facts: roleFacts(context) }),
      failure,
      section('system', messages.system(), ...statusNotices, { kind: 'facts', facts: systemFacts(context) }),
      section('usage', messages.resources(), { kind: 'facts', facts: usageFacts(context) }),
    ),
  ];
}

/** Builds the Summary tab of an offline node, which leads with the affected guests and the next step. */
export function offlineSummaryBlocks(context: NodeContext, timeframe: LoadTimeframe): PageBlock[] {
  const { model, entry, id } = context;
  const alarm = model.alarms.forCluster(entry.id).find(({ recordId }) => recordId === id);
  const details =
    alarm === undefined
      ? [mutedText(messages.nodeOffline())]
      : [alarmDetails(model, alarm), outageButtons(model, alarm)];
  const knownFacts = systemFacts(context).filter(({ line }) => typeof line === 'string');
  return [
    columns('outage', section('outage', messages.outage(), ...details)),
    ...loadBlocks(context, timeframe),
    columns(
      'facts',
      section('role', roleTitle(context), { kind: 'facts', facts: roleFacts(context) }),
      section('system', messages.system(), { kind: 'facts', facts: knownFacts }),
    ),
  ];
}

function loadBlocks(context: NodeContext, timeframe: LoadTimeframe): PageBlock[] {
  const load = context.partResult('load');
  const metricTiles = loadTiles(context);
  const hasNoHistory = load.data !== null && metricTiles.every(({ chart }) => chart === undefined);
  const [notice = hasNoHistory ? mutedText(messages.noHistory()) : undefined] = partNotices(load);
  return [
    { id: 'timeframe', ...timeframeDropdown(timeframe) },
    tiles('load', ...metricTiles),
    ...(notice === undefined ? [] : [{ ...notice, id: 'loadNotice' }]),
  ];
}

const notLoaded: Line = [{ muted: messages.notLoaded() }];

function fact(label: string, value: string | null | undefined, fallback: Line = notReported): LineFact {
  return { label, line: value == null || value === '' ? fallback : plainText(value, 200) };
}

function systemFacts({ node, partResult }: NodeContext): LineFact[] {
  const { data: status } = partResult('status');
  const fallback = status === null ? notLoaded : notReported;
  const model = status?.cpuModel ?? null;
  const count = status?.sockets ?? null;
  return [
    fact(messages.address(), node.ip),
    fact(
      messages.processor(),
      model === null || count === null ? model : messages.processorModel({ model, count }),
      fallback,
    ),
    fact(messages.version(), status?.managerVersion, fallback),
    fact(messages.kernel(), status?.kernel, fallback),
  ];
}

function usageFacts({ entry, node, isLoadOutdated, partResult }: NodeContext): LineFact[] {
  const { data, errorText } = partResult('status');
  const status = isLoadOutdated || errorText !== null ? null : data;
  const size = (label: string, bytes: number | null | undefined): LineFact[] =>
    bytes && !isLoadOutdated ? [fact(label, formatBytes(bytes))] : [];
  return [
    fact(
      messages.loadAverage(),
      status?.loadAverage.map((value) => value.toFixed(2)).join(', '),
      status === null ? notLoaded : notReported,
    ),
    {
      label: messages.rootDisk(),
      line: usageLine(
        isLoadOutdated ? null : node.diskBytes,
        node.maxDiskBytes,
        levelsOf(node, 'systemDisk', entry.record.thresholds),
      ),
    },
    {
      label: messages.swap(),
      line:
        status === null
          ? notLoaded
          : status.maxSwapBytes === 0
            ? commonMessages.none()
            : usageLine(status.swapBytes, status.maxSwapBytes, null),
    },
    ...size(messages.zfsCache(), node.zfsCacheBytes),
    ...size(messages.ksm(), status?.ksmSharedBytes),
  ];
}

function roleTitle({ entry }: NodeContext): string {
  return isClustered(entry) ? messages.guestsAndHa() : commonMessages.guests();
}

function roleFacts(context: NodeContext): LineFact[] {
  const { model, entry, id, node, isOutdated } = context;
  const { mode, master, sections } = entry.record;
  const guests = { label: commonMessages.guests(), line: guestsLine(context) };
  if (mode === 'standalone') return [guests];
  const index = model.index(entry.id);
  const lrm = lrmState(node.lrm, {
    latestReportSeconds: latestReportSeconds(model, entry.id, node),
    clockOffsetMs: model.clockOffsetMs(entry.connection.id),
    pendingResources: isInMaintenance(node) === true ? index.pendingResourcesOn(node.name) : null,
    isOnline: node.online,
    isHaInUse: master.state !== 'neverUsed',
  });
  const isHaCurrent = sections.haStatus.state === 'read';
  const drain = model.drain(id);
  const drainText =
    drain === undefined ? null : drainStatusText(drain, node.name, index.activeGuestCountOn(node.name));
  return [
    guests,
    fact(messages.haResources(), isHaCurrent ? String(index.resourcesOn(node.name).size) : null),
    { label: messages.lrm(), line: stateLine(lrm, isOutdated || !isHaCurrent) },
    fact(messages.votes(), node.votes?.toString()),
    ...(drainText === null ? [] : [fact(messages.drain(), drainText)]),
  ];
}

function guestsLine({ model, entry, node, isOutdated }: NodeContext): Line {
  const guests = [...model.index(entry.id).guestsOn(node.name)]
    .flatMap((id) => model.guest(id) ?? [])
    .filter(({ template }) => !template);
  const hiddenReason = explainHiddenData(entry.record, 'guests');
  const isListed = entry.record.sections.resources.state === 'read';
  const count = guests.length;
  if (count === 0) return hiddenReason === null && isListed ? commonMessages.none() : notReported;
  const { running, unknown } = countGuestStatesOn(model, entry.id, node.name);
  const isCurrent = isListed && !isOutdated && unknown === 0;
  return [
    {
      link: isCurrent ? messages.guestsRunning({ running, count }) : messages.guestsListed({ count }),
      action: { kind: 'input', name: tabInput, value: 'guests' },
    },
    ...outageCountsOn(model, entry.id, node.name).flatMap(({ text, tone }) => [
      ', ',
      { coloredText: text, tone },
    ]),
    ...(hiddenReason === null ? [] : [{ note: hiddenReason }]),
  ];
}
