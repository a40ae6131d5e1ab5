import { formatBytes, formatPercent } from '../../base/format.ts';
import { joinSentences } from '../../base/text.ts';
import { isCrowded, type MapBlock } from '../../contract/pages/clusterMap.ts';
import type {
  Block,
  ChoicesBlock,
  Line,
  PageBlock,
  PageHead,
  Span,
  Tile,
} from '../../contract/pages/page.ts';
import type { ActionButton } from '../../contract/pages/pageElements.ts';
import type { StateView } from '../../contract/stateView.ts';
import type { Fix } from '../../domain/fixes/fix.ts';
import { fixMessages } from '../../domain/fixes/fixMessages.ts';
import { notReportedState, withLabel } from '../../domain/states/states.ts';
import { nameText } from '../../domain/text/labels.ts';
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
import { guestNameLine } from '../table/guestNameCells.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { withHealthyTone } from '../text/healthyState.ts';
import { toneIcons, toneLabels } from '../text/rowFormatting.ts';
import { nodeListParams } from './offlineNodeNotes.ts';
import { predictionPageMessages as messages } from './predictionPageMessages.ts';
import type { GuestOutcome, NodeColumn, PredictionMode, PredictionReport } from './predictionReport.ts';

/** Lays out the What If and Maintenance pages. */

/** The parts that a prediction page takes from its cluster. */
export interface PredictionContext {
  readonly freshness: StateView;
  readonly scenarios: ChoicesBlock;
  readonly breadcrumb: NonNullable<PageHead['breadcrumb']>;
  readonly buttons: readonly ActionButton[];
  readonly nodeId: (name: string) => string;
  readonly guestId: (vmid: number) => string;
  readonly map: MapBlock;
  readonly fixes: readonly Fix[];
  /** Shown below the map. */
  readonly extraBlocks: readonly PageBlock[];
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

/** Lays out a prediction: the verdict and its tiles, the map, the fixes, and then the details. */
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
  const isUnanswered =
    mode === 'failure' && scenario.nodes.length + offlineNodes.length === 0 && tone === 'ok';
  const map: PageBlock = { id: 'map', ...context.map };
  const answers = [...fixSection(context.fixes), ...context.extraBlocks];
  // The fixes replace the general advice, but none of them brings an offline node back.
  const advice = context.fixes.length > 0 && offlineNodes.length === 0 ? null : nextStep;
  const list = (id: string, title: string, sentences: readonly string[], isNumbered = false) =>
    sentences.length === 0 ? [] : [section(id, title, lines(sentences, isNumbered))];
  return {
    tab: `${titles[mode]}: ${subtitle}`,
    breadcrumb: context.breadcrumb,
    choices: [context.scenarios],
    title: titles[mode],
    subtitle,
    state: [{ state: dataState(context) }],
    buttons: [...context.buttons, pageButton('copy', messages.copyAsText())],
    banners: [],
    summary: joinSentences(headline, ...details, nextStep),
    blocks: [
      bannerBlock({
        ...(isUnanswered
          ? verdictBanner('verdict', { tone: 'busy', icon: 'info' }, messages.selectNode())
          : verdictBanner('verdict', { tone, icon: toneIcons[tone] }, result, details.join(' '), advice)),
        isPrediction: true,
      }),
      ...(isUnanswered
        ? []
        : [tiles('figures', ...(isCurrent(context) ? summaryTiles : summaryTiles.map(withoutOkTone)))]),
      // A large map would push the answers off the screen.
      ...(isCrowded(columns.length) ? [...answers, map] : [map, ...answers]),
      ...list('reasons', messages.concerns(), reasons),
      ...list('notes', messages.notes(), notes),
      ...list('timeline', messages.timeline(), timeline, true),
      {
        ...section(
          'details',
          messages.table(),
          section('outcomes', messages.affectedGuests(), guestList(outcomes, context)),
          section('nodes', messages.nodeLoad(), nodeList(columns, context)),
        ),
        isCollapsed: true,
      },
    ],
  };
}

const maxFixes = 10;

function fixSection(fixes: readonly Fix[]): PageBlock[] {
  if (fixes.length === 0) return [];
  const list: Block = {
    kind: 'list',
    caption: messages.whatToFix(),
    isHeaderHidden: true,
    columns: [{ title: messages.problem() }, { title: '', align: 'end' }],
    rows: fixes.slice(0, maxFixes).map(({ tone, problem, button }) => ({
      cells: [
        [{ icon: toneIcons[tone], tone, label: toneLabels[tone] }, ` ${problem}`],
        [{ link: button.label, action: button.action }],
      ],
    })),
  };
  const hiddenCount = fixes.length - maxFixes;
  return [
    section(
      'fixes',
      messages.whatToFix(),
      list,
      hiddenCount > 0 ? text(fixMessages.more({ count: hiddenCount })) : null,
    ),
  ];
}

/** Prefixes a result with its condition ("If pve1 fails"), so that it is not mistaken for an alarm. */
function withCondition(result: string, selected: readonly string[], offline: readonly string[]): string {
  const failing = selected.filter((node) => !offline.includes(node));
  if (failing.length > 0)
    return messages.ifNodesFail({ nodes: failing.map(nameText).join(', '), count: failing.length, result });
  return offline.length === 0 ? result : messages.whileNodesOffline({ ...nodeListParams(offline), result });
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
    return guestNameLine({ kind: id.startsWith('ct:') ? 'lxc' : 'qemu', vmid, name }, guestId(vmid));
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
