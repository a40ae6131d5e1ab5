import { formatBytes, formatPercent } from '../../base/format.ts';
import { joinSentences } from '../../base/text.ts';
import type { Block, ChoicesBlock, Line, PageHead, Span, Tile } from '../../contract/page.ts';
import type { ActionButton } from '../../contract/pageElements.ts';
import type { StateView } from '../../contract/stateView.ts';
import { notReportedState, withLabel } from '../../domain/states/states.ts';
import { nameText } from '../../domain/text/labels.ts';
import { formatGuestLabel } from '../changes/planText.ts';
import {
  bannerBlock,
  lines,
  linkTo,
  pageButton,
  section,
  text,
  tiles,
  verdictBanner,
} from '../pages/blocks.ts';
import type { PageContent } from '../pages/pageController.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { withHealthyTone } from '../text/healthyState.ts';
import { toneIcons } from '../text/rowFormatting.ts';
import { nodeListParams } from './offlineNodeNotes.ts';
import { predictionPageMessages as messages } from './predictionPageMessages.ts';
import type { GuestOutcome, NodeColumn, PredictionMode, PredictionReport } from './predictionReport.ts';

/** Lays out the What If and Maintenance pages. */

/** The freshness, links and buttons that a prediction page takes from its cluster. */
export interface PredictionContext {
  readonly freshness: StateView;
  readonly breadcrumb: NonNullable<PageHead['breadcrumb']>;
  readonly buttons: readonly ActionButton[];
  readonly nodeId: (name: string) => string;
  readonly guestId: (vmid: number) => string;
}

interface Scenario {
  readonly nodes: readonly string[];
  readonly mode: PredictionMode;
}

const titles = { failure: messages.whatIfTitle(), maintenance: messages.maintenanceTitle() } as const;

/** Returns the page for a cluster that is not connected. */
export function unknownClusterContent(mode: PredictionMode): PageContent {
  const state = notReportedState(messages.clusterUnknown());
  return {
    tab: titles[mode],
    title: titles[mode],
    subtitle: '',
    state: [{ state }],
    buttons: [],
    banners: [],
    summary: messages.clusterNotConnected(),
    blocks: [bannerBlock(verdictBanner('verdict', state, messages.clusterNotConnected()))],
  };
}

/** Lays out a prediction: the verdict and its tiles, then the guests, the nodes and the sequence of events. */
export function predictionContent(
  scenario: Scenario,
  {
    subtitle,
    verdict,
    offlineNodes,
    tiles: summaryTiles,
    reasons,
    columns,
    outcomes,
    timeline,
    notes,
  }: PredictionReport,
  context: PredictionContext,
): PageContent {
  const { mode } = scenario;
  const { tone, headline, details, nextStep = null } = verdict;
  const result = mode === 'failure' ? withCondition(headline, scenario.nodes, offlineNodes) : headline;
  const list = (id: string, title: string, sentences: readonly string[], isNumbered = false) =>
    sentences.length === 0 ? [] : [section(id, title, lines(sentences, isNumbered))];
  return {
    tab: `${titles[mode]}: ${subtitle}`,
    breadcrumb: context.breadcrumb,
    title: titles[mode],
    subtitle,
    state: [{ state: dataState(context) }],
    choices: [nodeChoices(scenario, columns, offlineNodes)],
    buttons: [...context.buttons, pageButton('copy', messages.copyAsText())],
    banners: [],
    summary: joinSentences(headline, ...details, nextStep),
    blocks: [
      bannerBlock(
        verdictBanner('verdict', { tone, icon: toneIcons[tone] }, result, details.join(' '), nextStep),
      ),
      tiles('figures', ...(isCurrent(context) ? summaryTiles : summaryTiles.map(withoutOkTone))),
      ...list('reasons', messages.concerns(), reasons),
      ...list('notes', messages.notes(), notes),
      section('outcomes', messages.affectedGuests(), guestList(outcomes, context)),
      section('nodes', messages.nodeLoad(), nodeList(columns, context)),
      ...list('timeline', messages.timeline(), timeline, true),
      {
        ...section('diagram', messages.beforeAndAfter(), {
          kind: 'diagram',
          caption: commonMessages.nodes(),
          columns: columns.map(({ node, isOffline, state, before, after }) => ({
            title: node,
            state,
            isOffline,
            before,
            after,
          })),
        }),
        isCollapsed: true,
      },
    ],
  };
}

/** Prefixes a result with its condition ("If pve1 fails"), so that it is not mistaken for an alarm. */
function withCondition(result: string, selected: readonly string[], offline: readonly string[]): string {
  const failing = selected.filter((node) => !offline.includes(node));
  if (failing.length > 0)
    return messages.ifNodesFail({ nodes: failing.map(nameText).join(', '), count: failing.length, result });
  return offline.length === 0 ? result : messages.whileNodesOffline({ ...nodeListParams(offline), result });
}

/** An offline node has no checkbox, because it cannot be left out of a prediction. */
function nodeChoices(
  { nodes, mode }: Scenario,
  columns: readonly NodeColumn[],
  offline: readonly string[],
): ChoicesBlock {
  const options = columns.map(({ node }) => ({
    value: node,
    label: offline.includes(node) ? messages.offlineChoice({ node }) : node,
    isSelected: nodes.includes(node),
  }));
  if (mode === 'maintenance')
    return {
      kind: 'choices',
      name: 'node',
      legend: messages.selectMaintenanceNode(),
      control: 'single',
      options,
    };
  return {
    kind: 'choices',
    name: 'node',
    legend:
      offline.length === 0
        ? messages.selectFailedNodes()
        : messages.selectAdditionalNodes(nodeListParams(offline)),
    control: 'multiple',
    options: options.filter(({ value }) => !offline.includes(value)),
  };
}

/**
 * Returns the freshness for the header. Current data is relabeled, so that the page is not mistaken for live status.
 */
function dataState(context: PredictionContext): StateView {
  const { freshness } = context;
  return isCurrent(context)
    ? { ...withLabel(freshness, messages.basedOnCurrentData()), sinceMs: null }
    : freshness;
}

function isCurrent({ freshness }: PredictionContext): boolean {
  return freshness.tone === 'neutral' || freshness.tone === 'ok';
}

/** Replaces the green icon, because a result that is based on stale data must not look like an all-clear. */
function withoutOkTone(tile: Tile): Tile {
  if (typeof tile.value === 'string') return tile;
  const stale = { icon: 'history', tone: 'unknown', label: messages.basedOnStaleData() } as const;
  const isAllClear = (span: Span): boolean =>
    typeof span === 'object' && 'icon' in span && span.tone === 'ok';
  return { ...tile, value: tile.value.map((span) => (isAllClear(span) ? stale : span)) };
}

function guestList(outcomes: readonly GuestOutcome[], { guestId }: PredictionContext): Block {
  if (outcomes.length === 0) return text(messages.noGuestsAffected());
  const guestLink = ({ id, name }: GuestOutcome): Line => {
    const vmid = Number(id.slice(id.indexOf(':') + 1));
    return [
      linkTo(guestId(vmid), formatGuestLabel({ kind: id.startsWith('ct:') ? 'lxc' : 'qemu', vmid, name })),
    ];
  };
  return {
    kind: 'list',
    caption: commonMessages.guests(),
    columns: [
      { title: commonMessages.guest() },
      { title: commonMessages.node(), isTitleRequired: true },
      { title: messages.outcome() },
      { title: commonMessages.reason() },
    ],
    rows: outcomes.map((outcome) => ({
      cells: [guestLink(outcome), outcome.from, [{ state: outcome.state }], outcome.reason],
    })),
  };
}

function nodeList(columns: readonly NodeColumn[], context: PredictionContext): Block {
  const { nodeId } = context;
  const percent = (ratio: number | null): string =>
    ratio === null ? messages.unknownValue() : formatPercent(ratio);
  return {
    kind: 'list',
    caption: messages.nodeLoad(),
    columns: [
      { title: commonMessages.node() },
      { title: commonMessages.state() },
      { title: messages.memoryBefore(), isTitleRequired: true },
      { title: messages.memoryAfter(), isTitleRequired: true },
      { title: commonMessages.cpu(), priority: 2 },
    ],
    rows: columns.map(({ node, state, load }) => ({
      cells: [
        [linkTo(nodeId(node), nameText(node))],
        [{ state: isCurrent(context) ? withHealthyTone(state) : state }],
        ...(load === null
          ? ['–', '–', '–']
          : [
              memoryCell(load.beforeBytes, load.maxBytes),
              [...memoryCell(load.afterBytes, load.maxBytes), ...memoryIncrease(load)],
              `${percent(load.cpuBefore)} → ${percent(load.cpuAfter)}`,
            ]),
      ],
    })),
  };
}

function memoryIncrease({ beforeBytes, afterBytes }: NonNullable<NodeColumn['load']>): Span[] {
  return beforeBytes === null || afterBytes === null || afterBytes <= beforeBytes
    ? []
    : [' ', { strong: messages.memoryIncrease({ size: formatBytes(afterBytes - beforeBytes) }) }];
}

const highMemoryRatio = 0.9;

function memoryCell(usedBytes: number | null, maxBytes: number | null): Span[] {
  if (usedBytes === null) return [commonMessages.unknown()];
  if (!maxBytes) return [formatBytes(usedBytes)];
  const ratio = usedBytes / maxBytes;
  return [
    { meter: ratio, tone: ratio > 1 ? 'fail' : ratio >= highMemoryRatio ? 'warn' : 'busy' },
    commonMessages.usedOfTotal({ used: formatBytes(usedBytes), total: formatBytes(maxBytes) }),
  ];
}
