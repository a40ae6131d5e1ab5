import { joinSentences, plainText } from '../../base/text.ts';
import type { Block, Line, ListBlock, PageBlock } from '../../contract/pages/page.ts';
import type { Banner } from '../../contract/pages/pageElements.ts';
import type { PlannedGuest, PlannedNode, RollingPreview } from '../../contract/rolling/rollingPreview.ts';
import { nameText } from '../../domain/text/labels.ts';
import {
  cephLabels,
  durationText,
  guestsWithDowntime,
  plannedStepText,
  previewVerdict,
  previewWarnings,
  quorumText,
  stepLabels,
  upToDateText,
} from '../../domain/text/rollingLabels.ts';
import { bannerBlock, pageButton, section, text, verdictBanner } from '../pages/blocks.ts';
import { quorumVerdict } from '../prediction/outcomeTiles.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { summarizeBlockers } from './previewBlockers.ts';
import { guestList, messageLines, nodeExpander, type PageScope, recordLink } from './rollingBlocks.ts';
import { rollingPageMessages as messages } from './rollingPageMessages.ts';

/** Builds the preview of a rolling update: the verdict, the guests with downtime, and the node order. */

/** With more guests than this, the nodes start collapsed. */
const maxExpandedGuests = 40;

const reasonColumn = {
  column: { title: commonMessages.reason() },
  cell: ({ reason }: PlannedGuest) => plainText(reason ?? '', 400),
} as const;

/** @param excluded the nodes that the user has left out. */
export function previewBlocks(
  scope: PageScope,
  preview: RollingPreview,
  excluded: readonly string[],
): PageBlock[] {
  const affected = guestsWithDowntime(preview);
  const policy = preview.shutdown_policy;
  const notes = joinSentences(
    excluded.length === 0 ? null : messages.excludedNodes({ nodes: excluded.map(nameText).join(', ') }),
    preview.always_reboot ? null : messages.rebootIfNeeded(),
    policy === null ? null : messages.shutdownPolicy({ policy: nameText(policy) }),
  );
  return [
    bannerBlock(verdict(preview)),
    ...messageLines('problem', summarizeBlockers(preview.blockers).others),
    ...messageLines('warning', previewWarnings(preview)),
    ...(affected.length === 0
      ? []
      : [
          section(
            'downtime',
            messages.downtimeSection(),
            guestList(scope, messages.downtimeSection(), affected, reasonColumn),
          ),
        ]),
    ...(preview.nodes.length === 0
      ? []
      : [
          section(
            'nodes',
            messages.nodeOrder(),
            nodeList(scope, preview),
            notes === '' ? null : text([{ muted: notes }]),
          ),
        ]),
  ];
}

function verdict(preview: RollingPreview): Banner {
  const { nodes, warnings } = preview;
  const summary = previewVerdict(preview);
  if (!preview.can_start) {
    const { reason, nextStep } = summarizeBlockers(preview.blockers);
    return {
      ...verdictBanner('verdict', { tone: 'fail', icon: 'error' }, summary, reason, nextStep),
      buttons: preview.active_run_uuid === null ? [] : [pageButton('progress', messages.showProgress())],
    };
  }
  const manualSteps = nodes.flatMap(({ steps }) => steps).filter((step) => step.is_manual);
  const steps = [...new Set(manualSteps.map(({ kind }) => stepLabels[kind]()))].join(', ');
  const hasNoWarnings =
    warnings.length + guestsWithDowntime(preview).length === 0 &&
    nodes.every(
      ({ quorum, ceph }) => quorum.remains_quorate === true && (ceph === 'available' || ceph === 'not_used'),
    );
  const reason = joinSentences(
    nodes.length === 0 ? null : messages.scope({ count: nodes.length }),
    durationText(preview),
    upToDateText(preview),
    manualSteps.length === 0 ? null : messages.manualSteps({ count: manualSteps.length, steps }),
    warnings.length === 0 ? null : messages.reviewWarnings({ count: warnings.length }),
  );
  return verdictBanner(
    'verdict',
    hasNoWarnings ? { tone: 'ok', icon: 'pass' } : { tone: 'warn', icon: 'warning' },
    summary,
    reason,
  );
}

function nodeList(scope: PageScope, { nodes, mode }: RollingPreview): ListBlock {
  const isExpanded = nodes.flatMap(({ guests }) => guests).length <= maxExpandedGuests;
  const hasCeph = nodes.some(({ ceph }) => ceph !== 'not_used');
  const hasUpdates = mode !== 'reboot';
  return {
    kind: 'list',
    caption: messages.nodeOrder(),
    columns: [
      { title: commonMessages.node() },
      ...[
        messages.runningGuests(),
        messages.downtime(),
        messages.quorum(),
        ...(hasCeph ? [messages.ceph()] : []),
        ...(hasUpdates ? [messages.pendingUpdates()] : []),
      ].map((title) => ({ title, isTitleRequired: true })),
    ],
    rows: nodes.map((node, index) => {
      const count = node.guests.filter(({ downtime }) => downtime !== 'none').length;
      const label = messages.position({ position: index + 1, node: nameText(node.node) });
      return {
        id: node.node,
        expander: nodeExpander(scope, node.node, isExpanded, () => nodeDetails(scope, node)),
        cells: [
          [recordLink(scope, node.node, label)],
          String(node.guests.length),
          count === 0
            ? commonMessages.none()
            : [{ coloredText: commonMessages.guestCount({ count }), tone: 'warn' }],
          quorumLine(node),
          ...(hasCeph ? [cephLine(node)] : []),
          ...(hasUpdates ? [updatesLine(node)] : []),
        ],
      };
    }),
  };
}

function statusLine(isOk: boolean | null, label: string): Line {
  if (isOk === null) return [{ coloredText: label, tone: 'unknown' }];
  return isOk ? label : [{ coloredText: label, tone: 'fail' }];
}

function quorumLine({ quorum }: PlannedNode): Line {
  const { remains_quorate: remainsQuorate, votes_after: votesAfter, needed_votes: neededVotes } = quorum;
  return [{ ...quorumVerdict({ remainsQuorate, votesAfter, neededVotes }), coloredText: quorumText(quorum) }];
}

function cephLine({ ceph }: PlannedNode): Line {
  return statusLine(ceph === 'unknown' ? null : ceph !== 'blocked', cephLabels[ceph]());
}

function updatesLine({ pending_updates: count, needs_reboot: needsReboot }: PlannedNode): Line {
  return [
    count === null ? { muted: commonMessages.unknown() } : String(count),
    ...(needsReboot === true ? [' ', { badge: messages.rebootNeeded(), tone: 'warn' } as const] : []),
  ];
}

function nodeDetails(
  scope: PageScope,
  { node, steps, guests, stopped_guests: stopped }: PlannedNode,
): Block[] {
  return [
    text([{ muted: steps.map(plannedStepText).join(' → ') }]),
    ...(guests.length === 0
      ? []
      : [guestList(scope, messages.guestsOnNode({ node: nameText(node) }), guests, reasonColumn)]),
    ...(stopped === null || stopped === 0
      ? []
      : [text([{ muted: messages.stoppedGuests({ count: stopped }) }])]),
  ];
}
