import type { ResourceOutcome, WhatIf } from '../../contract/model/whatIf.ts';
import { failoverStepMessages } from './failoverStepMessages.ts';
import { fenceTimeS, recoveryTimeAfterTakeoverS, recoveryTimeS, takeoverTimeS } from './haTimings.ts';

/** Builds the timeline of a node failure prediction. */

/** The results of a prediction that determine its timeline. */
export interface TimelineInput {
  readonly lost: readonly string[];
  /** The lost nodes that are already offline. */
  readonly alreadyOffline: readonly string[];
  readonly quorum: WhatIf['quorum'];
  readonly isMasterLost: boolean;
  /** Names of the nodes that self-fence without quorum. */
  readonly resets: readonly string[];
  readonly isDisarmed: boolean;
  /** The immediate effects of the failure on storage, as complete sentences. */
  readonly storageEvents: readonly string[];
  readonly outcomes: readonly ResourceOutcome[];
}

/**
 * Builds the sequence of events after nodes fail. Times are the earliest possible, and HA works in rounds of about
 * ten seconds.
 */
export function timelineOf({
  lost,
  alreadyOffline,
  quorum,
  isMasterLost,
  resets,
  isDisarmed,
  storageEvents,
  outcomes,
}: TimelineInput): WhatIf['timeline'] {
  const failing = lost.filter((name) => !alreadyOffline.includes(name));
  const start = [
    ...(alreadyOffline.length === 0
      ? []
      : [{ atS: 0, text: failoverStepMessages.timelineAlreadyOffline(nodeParams(alreadyOffline)) }]),
    ...(failing.length === 0
      ? []
      : [{ atS: 0, text: failoverStepMessages.timelineNodesFail(nodeParams(failing)) }]),
    ...storageEvents.map((text) => ({ atS: 0, text })),
  ];
  if (quorum.holds === null) return [...start, { atS: 0, text: failoverStepMessages.quorumUnknown() }];
  if (quorum.holds === false)
    return [
      ...start,
      { atS: 0, text: failoverStepMessages.timelineQuorumLost() },
      ...(resets.length === 0
        ? []
        : [
            {
              atS: fenceTimeS,
              text: failoverStepMessages.timelineSelfFence(nodeParams(resets)),
            },
          ]),
    ];
  if (isDisarmed) return [...start, { atS: 0, text: failoverStepMessages.timelineDisarmed() }];
  const takeover = isMasterLost
    ? [{ atS: takeoverTimeS, text: failoverStepMessages.timelineNewMaster() }]
    : [];
  const placed = outcomes.filter(
    ({ from, fate: outcome }) => recoveryOutcomes.has(outcome) && lost.includes(from ?? ''),
  );
  // HA fences only nodes that have resources to recover.
  const fenced = lost.filter((name) => placed.some(({ from }) => from === name));
  if (fenced.length === 0)
    return [...start, { atS: 0, text: failoverStepMessages.timelineNothingToRecover() }, ...takeover];
  const recoveryAtS = isMasterLost ? recoveryTimeAfterTakeoverS : recoveryTimeS;
  return [
    ...start,
    ...takeover,
    {
      atS: isMasterLost ? recoveryTimeAfterTakeoverS : fenceTimeS,
      text: failoverStepMessages.timelineFenced(nodeParams(fenced)),
    },
    ...outcomeSummaries.flatMap(({ applies, format }) => {
      const count = placed.filter(applies).length;
      return count === 0 ? [] : [{ atS: recoveryAtS, text: format({ count }) }];
    }),
  ];
}

function nodeParams(names: readonly string[]): { nodes: string; count: number } {
  return { nodes: names.join(', '), count: names.length };
}
/** The outcomes of resources that HA tries to recover from a failed node. */
const recoveryOutcomes: ReadonlySet<ResourceOutcome['fate']> = new Set([
  'recovers',
  'takenOver',
  'fails',
  'stuck',
  'unknown',
]);

interface OutcomeSummary {
  readonly applies: (outcome: ResourceOutcome) => boolean;
  readonly format: (params: { count: number }) => string;
}

const outcomeSummaries: readonly OutcomeSummary[] = [
  {
    applies: ({ fate: outcome }) => outcome === 'recovers',
    format: failoverStepMessages.timelineRecovered,
  },
  {
    applies: ({ fate: outcome }) => outcome === 'takenOver',
    format: failoverStepMessages.timelineReassigned,
  },
  {
    applies: ({ fate: outcome }) => outcome === 'fails',
    format: failoverStepMessages.timelineStartFails,
  },
  {
    applies: ({ fate: outcome, to }) => outcome === 'unknown' && to !== null,
    format: failoverStepMessages.timelineStartUncertain,
  },
  {
    applies: ({ fate: outcome, to }) => outcome === 'unknown' && to === null,
    format: failoverStepMessages.timelineUnpredictable,
  },
  {
    applies: ({ fate: outcome }) => outcome === 'stuck',
    format: failoverStepMessages.timelineNoEligibleNode,
  },
];
