import type { ResourceOutcome, WhatIf } from '../../contract/model/whatIf.ts';
import { failoverStepMessages } from './failoverStepMessages.ts';
import {
  fenceTimeSeconds,
  recoveryTimeAfterTakeoverSeconds,
  recoveryTimeSeconds,
  takeoverTimeSeconds,
} from './haTimings.ts';

/** Builds the timeline of a node failure prediction. */

/** The results of a prediction that determine its timeline. */
export interface HistoryInput {
  readonly failedNodes: readonly string[];
  /** The lost nodes that are already offline. */
  readonly alreadyOffline: readonly string[];
  readonly quorum: WhatIf['quorum'];
  readonly isMasterLost: boolean;
  /** Names of the nodes that self-fence without quorum. */
  readonly selfFencingNodes: readonly string[];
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
  failedNodes,
  alreadyOffline,
  quorum,
  isMasterLost,
  selfFencingNodes,
  isDisarmed,
  storageEvents,
  outcomes,
}: HistoryInput): WhatIf['timeline'] {
  const newlyFailedNodes = failedNodes.filter((name) => !alreadyOffline.includes(name));
  const initialEvents = [
    ...(alreadyOffline.length === 0
      ? []
      : [{ atSeconds: 0, text: failoverStepMessages.timelineAlreadyOffline(nodeParams(alreadyOffline)) }]),
    ...(newlyFailedNodes.length === 0
      ? []
      : [{ atSeconds: 0, text: failoverStepMessages.timelineNodesFail(nodeParams(newlyFailedNodes)) }]),
    ...storageEvents.map((text) => ({ atSeconds: 0, text })),
  ];
  if (quorum.remainsQuorate === null)
    return [...initialEvents, { atSeconds: 0, text: failoverStepMessages.quorumUnknown() }];
  if (quorum.remainsQuorate === false)
    return [
      ...initialEvents,
      { atSeconds: 0, text: failoverStepMessages.timelineQuorumLost() },
      ...(selfFencingNodes.length === 0
        ? []
        : [
            {
              atSeconds: fenceTimeSeconds,
              text: failoverStepMessages.timelineSelfFence(nodeParams(selfFencingNodes)),
            },
          ]),
    ];
  if (isDisarmed) return [...initialEvents, { atSeconds: 0, text: failoverStepMessages.timelineDisarmed() }];
  const takeover = isMasterLost
    ? [{ atSeconds: takeoverTimeSeconds, text: failoverStepMessages.timelineNewMaster() }]
    : [];
  const outcomesOnFailedNodes = outcomes.filter(
    ({ from, outcome }) => recoveryOutcomes.has(outcome) && failedNodes.includes(from ?? ''),
  );
  // HA fences only nodes that have resources to recover.
  const fencedNodes = failedNodes.filter((name) => outcomesOnFailedNodes.some(({ from }) => from === name));
  if (fencedNodes.length === 0)
    return [
      ...initialEvents,
      { atSeconds: 0, text: failoverStepMessages.timelineNothingToRecover() },
      ...takeover,
    ];
  const recoveryAtSeconds = isMasterLost ? recoveryTimeAfterTakeoverSeconds : recoveryTimeSeconds;
  return [
    ...initialEvents,
    ...takeover,
    {
      atSeconds: isMasterLost ? recoveryTimeAfterTakeoverSeconds : fenceTimeSeconds,
      text: failoverStepMessages.timelineFenced(nodeParams(fencedNodes)),
    },
    ...outcomeSummaries.flatMap(({ applies, format }) => {
      const count = outcomesOnFailedNodes.filter(applies).length;
      return count === 0 ? [] : [{ atSeconds: recoveryAtSeconds, text: format({ count }) }];
    }),
  ];
}

function nodeParams(names: readonly string[]): { nodes: string; count: number } {
  return { nodes: names.join(', '), count: names.length };
}
/** The outcomes of resources that HA tries to recover from a failed node. */
const recoveryOutcomes: ReadonlySet<ResourceOutcome['outcome']> = new Set([
  'recovers',
  'reassigned',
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
    applies: ({ outcome }) => outcome === 'recovers',
    format: failoverStepMessages.timelineRecovered,
  },
  {
    applies: ({ outcome }) => outcome === 'reassigned',
    format: failoverStepMessages.timelineReassigned,
  },
  {
    applies: ({ outcome }) => outcome === 'fails',
    format: failoverStepMessages.timelineStartFails,
  },
  {
    applies: ({ outcome, to }) => outcome === 'unknown' && to !== null,
    format: failoverStepMessages.timelineStartUncertain,
  },
  {
    applies: ({ outcome, to }) => outcome === 'unknown' && to === null,
    format: failoverStepMessages.timelineUnpredictable,
  },
  {
    applies: ({ outcome }) => outcome === 'stuck',
    format: failoverStepMessages.timelineNoEligibleNode,
  },
];
