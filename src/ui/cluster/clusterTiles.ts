import { formatBytes, formatPercent } from '../../base/format.ts';
import { capitalize } from '../../base/text.ts';
import type { Line, Span, Tile } from '../../contract/pages/page.ts';
import { type Tone, toneRank } from '../../contract/stateView.ts';
import { isBlockedWithoutQuorum } from '../../domain/effective/cephStorageState.ts';
import { displayedTally } from '../../domain/effective/displayedState.ts';
import { displayedStateMessages } from '../../domain/effective/displayedStateMessages.ts';
import { countGuestStates } from '../../domain/effective/effectiveState.ts';
import { hasLostQuorum, outageCounts, outagesWithoutQuorum } from '../../domain/effective/quorumLoss.ts';
import { clusterCapacity, ratioOf, type Usage } from '../../domain/fleet/clusterCapacity.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { unknownToleranceBadge } from '../../domain/states/failureTolerance.ts';
import { isProblemTone } from '../../domain/states/states.ts';
import { isClustered } from '../../domain/summary/fleetShape.ts';
import { explainHiddenData } from '../../ha/checks/missingPrivileges.ts';
import { cephCards } from '../haStatus/cephCard.ts';
import { haFieldMessages } from '../haStatus/haFieldMessages.ts';
import { tabInput } from '../pages/blocks.ts';
import { joinWithCommas } from '../pages/joinWithCommas.ts';
import { memoryTone, usageTone, usageWithBar } from '../pages/usageSpans.ts';
import { countNodesWithoutQuorum } from '../quorum/nodesWithoutQuorum.ts';
import { clusterLabelMessages } from '../text/clusterLabelMessages.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { toleratedLabel } from '../text/toleratedLabel.ts';
import { clusterPageMessages as messages } from './clusterPageMessages.ts';
import type { ClusterView } from './clusterTabView.ts';
import { countUnprotected } from './guestTotals.ts';

type TileView = Pick<ClusterView, 'entry' | 'context'>;

/** Builds the summary strip of the cluster page. Stale values are dimmed or shown as unknown. */
export function clusterTiles(model: FleetModel, view: ClusterView): Tile[] {
  const { id, record } = view.entry;
  const isCurrent = hasCurrentUsage(view);
  const storageTile = {
    label: messages.totalStorage(),
    ...usageFigures(model, view, clusterCapacity(model, id).storage, (ratio) =>
      usageTone(ratio, record.thresholds.storage),
    ),
  };
  if (record.onlyMyGuests) return [guestsTile(model, view, isCurrent)];
  const [ceph] = cephCards(model, id).map(({ state }) => state);
  return [
    ...(isClustered(view.entry) ? [nodesTile(model, view), quorumTile(view)] : []),
    ...(record.mode === 'cluster' ? [toleranceTile(model, view)] : []),
    guestsTile(model, view, isCurrent),
    ...loadTiles(model, view),
    ceph === undefined || !(isCurrent || isBlockedWithoutQuorum(model, id, ceph))
      ? storageTile
      : {
          ...storageTile,
          detail: [
            coloredSpan(
              messages.cephState({ state: capitalize(ceph.shortLabel) }),
              ceph.tone,
              ceph.explanation,
            ),
          ],
        },
  ];
}

/** Returns the CPU and memory usage of a cluster. */
export function loadTiles(model: FleetModel, view: TileView): Tile[] {
  const { id, record } = view.entry;
  const { cpu, memory } = clusterCapacity(model, id);
  return [
    {
      label: commonMessages.cpu(),
      ...usageFigures(
        model,
        view,
        cpu,
        (ratio) => usageTone(ratio, record.thresholds.cpu),
        (count) => messages.ofCores({ count }),
      ),
    },
    {
      label: commonMessages.memory(),
      ...usageFigures(model, view, memory, () => memoryTone(model, view.entry)),
    },
  ];
}

function hasCurrentUsage({ entry, context }: TileView): boolean {
  return context.staleReason === null && entry.record.sections.resources.state === 'read';
}

function usageFigures(
  model: FleetModel,
  view: TileView,
  usage: Usage | null,
  toneOf: (ratio: number) => Tone | null,
  describeTotal = (max: number): string => messages.ofSize({ size: formatBytes(max) }),
): Omit<Tile, 'label'> {
  const { id, record } = view.entry;
  const ratio = usage === null ? null : ratioOf(usage);
  if (usage === null || ratio === null) return { value: unknown };
  if (hasCurrentUsage(view))
    return { value: usageWithBar(ratio, toneOf(ratio)), detail: describeTotal(usage.max) };
  const isPartial = hasLostQuorum(model, id) && record.sections.resources.state === 'read';
  return {
    value: [{ muted: formatPercent(ratio) }],
    detail: isPartial ? messages.reachableNodesOnly() : messages.lastKnown(),
  };
}

const unknown: Line = [{ muted: commonMessages.unknown() }];

/** Colors a text if it describes a problem. */
function coloredSpan(text: string, tone: Tone, hint?: string): Span {
  return isProblemTone(tone) ? { coloredText: text, tone, ...(hint === undefined ? {} : { hint }) } : text;
}

function listedCount(count: number): string {
  return count === 0 ? '' : messages.listed({ count });
}

function nodesTile(model: FleetModel, { entry, context }: ClusterView): Tile {
  const label = messages.nodesOnline();
  const { ids } = model.index(entry.id);
  const total = ids.node.size;
  const isCurrent = context.staleReason === null && entry.record.sections.status.state === 'read';
  const tally =
    countNodesWithoutQuorum(model, entry.id) ?? (isCurrent ? displayedTally(model, entry.id, 'node') : null);
  if (tally === null || total === 0) return { label, value: unknown, detail: listedCount(total) };
  const count = [...ids.node].filter((id) => model.node(id)?.online === true).length;
  const notableGroups = tally.categories
    .filter(({ tone }) => toneRank[tone] >= toneRank.busy)
    .slice(0, 2)
    .map((group) => coloredSpan(`${group.count} ${group.category}`, group.tone));
  return {
    label,
    value: messages.fraction({ count, total }),
    detail:
      notableGroups.length === 0 && count === total ? messages.allOnline() : joinWithCommas(notableGroups),
  };
}

function quorumTile({ entry, context }: ClusterView): Tile {
  const label = clusterLabelMessages.quorum();
  const { tone, shortLabel, explanation } = context.quorum;
  const { state, votes: count, expectedVotes: total } = entry.record.quorum;
  if (tone === 'unknown') return { label, value: unknown, detail: shortLabel };
  const hasVotes = state !== 'standalone' && count !== null && total !== null;
  return {
    label,
    value: [coloredSpan(shortLabel, tone, explanation)],
    ...(hasVotes ? { detail: messages.votes({ count, total }) } : {}),
  };
}

function toleranceTile(model: FleetModel, { entry, context }: ClusterView): Tile {
  const label =
    model.offlineNodes(entry.id).length === 0
      ? messages.toleratesFailure()
      : messages.toleratesAnotherFailure();
  if (hasLostQuorum(model, entry.id))
    return { label, value: [coloredSpan(commonMessages.no(), 'fail')], detail: context.quorum.shortLabel };
  const tolerance = model.failureTolerance(entry.id);
  if (tolerance === undefined)
    return { label, value: context.staleReason === null ? [{ muted: commonMessages.checking() }] : unknown };
  const { tone, badge, explanation } = tolerance;
  if (tone === 'ok') {
    const value = toleratedLabel(model, entry.id, countUnprotected(model, entry.id));
    return { label, value, detail: toleranceScope(model, entry.id) };
  }
  const action = { kind: 'input', name: tabInput, value: 'ha' } as const;
  const detail = [{ link: messages.showReason(), action }];
  if (tone === 'notice') return { label, value: messages.probably(), detail };
  const value = isProblemTone(tone) ? [coloredSpan(commonMessages.no(), tone, explanation)] : unknown;
  if (badge !== unknownToleranceBadge) return { label, value, detail: badge };
  return { label, value: [{ coloredText: commonMessages.unknown(), tone, hint: explanation }], detail };
}

/** Describes what the tolerance check covers. Unlike What If, it ignores guests that HA does not restart. */
function toleranceScope(model: FleetModel, clusterId: string): Line {
  const count = countUnprotected(model, clusterId);
  const scope = count === 0 ? messages.anyOnlineNode() : messages.exceptUnmanaged({ count });
  return [{ coloredText: scope, tone: 'neutral', hint: messages.toleranceScope() }];
}

function guestsTile(model: FleetModel, { entry }: ClusterView, isCurrent: boolean): Tile {
  const label = messages.guestsRunning();
  const { ids, guestCounts } = model.index(entry.id);
  if (!isCurrent) {
    const outages = outageCounts([...outagesWithoutQuorum(model, entry.id).values()]);
    const detail =
      outages.length === 0
        ? listedCount(ids.guest.size - guestCounts.templates)
        : joinWithCommas(outages.map(({ text, tone }) => coloredSpan(text, tone)));
    return { label, value: unknown, detail };
  }
  const counts = countGuestStates(model, entry.id);
  const isPartial =
    explainHiddenData(entry.record, 'guests') !== null || entry.record.sections.resources.droppedRows > 0;
  const partialValue = counts.running === 0 ? unknown : haFieldMessages.atLeast({ count: counts.running });
  return {
    label,
    value: isPartial ? partialValue : String(counts.running),
    detail: joinWithCommas([
      ...(counts.down === 0 ? [] : [coloredSpan(messages.guestsDown({ count: counts.down }), 'fail')]),
      ...(counts.frozen === 0
        ? []
        : [coloredSpan(displayedStateMessages.frozenCount({ count: counts.frozen }), 'fail')]),
      ...(isPartial ? [messages.guestsHidden()] : []),
      ...(isPartial || (counts.stopped === 0 && counts.down + counts.frozen > 0)
        ? []
        : [messages.guestsStopped({ count: counts.stopped })]),
      ...(counts.paused === 0 ? [] : [messages.guestsPaused({ count: counts.paused })]),
      ...(counts.unknown === 0 ? [] : [messages.guestsUnknown({ count: counts.unknown })]),
    ]),
  };
}
