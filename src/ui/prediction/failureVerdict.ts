import { joinSentences } from '../../base/text.ts';
import { guestTitle, sidLabel } from '../../contract/guestName.ts';
import type { WhatIf } from '../../contract/model/whatIf.ts';
import type { Tone } from '../../contract/stateView.ts';
import { expectedBlockReasons } from '../../ha/ceph/ioVerdict.ts';
import { type FailingOutcome, failingOutcomes } from '../../ha/prediction/failingOutcomes.ts';
import { hasMemoryShortage } from '../../ha/prediction/memoryShortage.ts';
import type { BlockedCause } from './blockedCause.ts';
import { nodeListParams } from './offlineNodeNotes.ts';
import {
  countOutcomes,
  countTile,
  frozenGuestTiles,
  hasNoSpareVote,
  type OutcomeCount,
  outcomeSentences,
  quorumTile,
  totalOf,
} from './outcomeTiles.ts';
import { blockedCauseMessages, predictionPageMessages as messages } from './predictionPageMessages.ts';
import type { PredictionReport } from './predictionReport.ts';

const failingFormats: Readonly<Record<FailingOutcome, OutcomeCount[1]>> = {
  stuck: messages.resourcesStuck,
  fails: messages.resourcesFail,
  down: messages.resourcesDown,
  waits: messages.resourcesWait,
};

/** A headline with more names would not fit on one line. */
const maxNamedGuests = 3;
const guestList = new Intl.ListFormat('en');

/**
 * Summarizes a predicted node failure as its worst consequence and a row of tiles.
 *
 * @param areGuestsKnown false if guests are hidden or their HA status is unknown, so that more of them may stay down
 * @param cause the root cause, which is shown only if the verdict's tone is `fail`
 * @param shouldNameGuests whether the headline names a few lost guests. Scripts read the count that the CLI prints.
 */
export function failureVerdict(
  prediction: WhatIf,
  areGuestsKnown: boolean,
  cause: BlockedCause | null = null,
  shouldNameGuests = false,
): Pick<PredictionReport, 'verdict' | 'tiles'> {
  const { quorum, resources, unmanaged, isExact } = prediction;
  const count = (outcome: Parameters<typeof countOutcomes>[1]): number => countOutcomes(resources, outcome);
  const downCounts: OutcomeCount[] = [
    ...failingOutcomes.map((outcome): OutcomeCount => [count(outcome), failingFormats[outcome]]),
    [unmanaged.length, messages.unmanagedDown],
  ];
  const isComplete = areGuestsKnown && quorum.remainsQuorate !== null && count('unknown') === 0;
  if (isOnlyNode(quorum))
    return {
      verdict: {
        tone: 'fail',
        headline: messages.allGuestsDown(),
        details: [blockedCauseMessages.standalone()],
        nextStep: blockedCauseMessages.planDowntime(),
      },
      tiles: [
        countTile(
          messages.downTile(),
          'fail',
          [[totalOf(downCounts), messages.guestsWillBeDown]],
          isComplete,
        ),
      ],
    };
  const isQuorumLost = quorum.remainsQuorate === false;
  const lost = lostGuests(prediction);
  const isNamed = shouldNameGuests && !isQuorumLost && lost.length > 0 && lost.length <= maxNamedGuests;
  const [tone, headline] = worstConsequence(prediction, lossSentences(lost, isNamed), isComplete);
  const unmanagedFormat =
    isNamed && lost.length === unmanaged.length ? messages.namedGuestsUnmanaged : messages.guestsUnmanaged;
  const details = outcomeSentences([
    [prediction.watchdogResets.length, messages.nodesSelfFence],
    [isQuorumLost ? totalOf(downCounts) : 0, messages.guestsWillBeDown],
    [count('unknown'), messages.resourcesUnknown],
    [count('reassigned'), messages.resourcesReassigned],
    [count('moves'), messages.resourcesMoveByRule],
  ]);
  const shownCause = tone === 'fail' ? cause : null;
  const remedy = shownCause?.nextStep ?? (unmanaged.length > 0 ? messages.addToHa() : null);
  const offline = prediction.alreadyOffline;
  // The next step for a quorum or Ceph problem already covers offline nodes.
  const shouldSuggestPowerOn =
    offline.length > 0 &&
    !isQuorumLost &&
    expectedBlockReasons(prediction.ceph).length === 0 &&
    ((tone !== 'ok' && tone !== 'neutral') || hasNoSpareVote(quorum));
  const nextStepText = joinSentences(
    shouldSuggestPowerOn ? blockedCauseMessages.bringBackOnline(nodeListParams(offline)) : null,
    remedy,
  );
  const isOnlyUnmanaged =
    isComplete &&
    isExact &&
    !isQuorumLost &&
    shownCause === null &&
    unmanaged.length > 0 &&
    totalOf(downCounts) === unmanaged.length;
  return {
    verdict: {
      tone,
      headline,
      details: [
        ...(shownCause === null
          ? outcomeSentences([[unmanaged.length, unmanagedFormat]])
          : [shownCause.reason]),
        ...(isOnlyUnmanaged ? [messages.onlyUnmanagedDown()] : []),
        ...details,
        ...(isExact ? [] : [messages.approximate()]),
      ],
      ...(nextStepText === '' ? {} : { nextStep: nextStepText }),
    },
    tiles: [
      quorumTile(quorum, quorumText(quorum)),
      countTile(
        messages.restartedTile(),
        'busy',
        [[count('recovers'), messages.resourcesRecover]],
        isComplete,
      ),
      countTile(messages.downTile(), 'fail', downCounts, isComplete),
      ...frozenGuestTiles(prediction),
    ],
  };
}

/** Whether the failing node has the only vote, as a standalone node does. Quorum and HA then mean nothing. */
export function isOnlyNode({ votesBefore, neededVotes, remainsQuorate }: WhatIf['quorum']): boolean {
  return votesBefore === 1 && neededVotes === 1 && remainsQuorate === false;
}

function worstConsequence(
  prediction: WhatIf,
  lostText: readonly string[],
  isComplete: boolean,
): [Tone, string] {
  const { quorum, resources, frozen, ceph, targets, isExact } = prediction;
  if (quorum.remainsQuorate === false) return ['fail', messages.quorumLost()];
  const losses = [...lostText, ...outcomeSentences([[frozen.length, messages.guestsWillFreeze]])];
  if (ceph?.io === 'unsafe' && expectedBlockReasons(ceph).length > 0)
    losses.push(messages.cephProbablyBlocks());
  if (losses.length > 0) return ['fail', losses.join(' ')];
  if (quorum.remainsQuorate === null) return ['unknown', messages.quorumUnknown()];
  if (!isComplete || ceph?.io === 'unknown') return ['unknown', messages.outcomeUnknown()];
  if (targets.some(hasMemoryShortage) || (ceph !== null && ceph.io !== 'continues'))
    return ['warn', messages.toleratedWithWarnings()];
  if (!isExact) return ['unknown', messages.probablyTolerated()];
  const count = countOutcomes(resources, 'recovers');
  // HA reassigns the guests of an offline node before it starts them, so they may still be down.
  if (count === 0 && prediction.alreadyOffline.length > 0) return ['neutral', messages.noFurtherGuestsDown()];
  return ['ok', count === 0 ? messages.noGuestsDown() : messages.allRestart({ count })];
}

interface LostGuest {
  readonly title: string;
  readonly isAlreadyDown: boolean;
}

/** Lists the guests that will stay down, with or without HA. */
function lostGuests({ unmanaged, resources, alreadyOffline }: WhatIf): LostGuest[] {
  const isOffline = (node: string | null): boolean => node !== null && alreadyOffline.includes(node);
  return [
    ...resources
      .filter(({ outcome }) => failingOutcomes.some((failure) => failure === outcome))
      .map(({ sid, name, from }) => ({
        title: sidLabel(sid, name, guestTitle),
        isAlreadyDown: isOffline(from),
      })),
    ...unmanaged.map((guest) => ({ title: guestTitle(guest), isAlreadyDown: isOffline(guest.node) })),
  ];
}

function lossSentences(lost: readonly LostGuest[], isNamed: boolean): string[] {
  const alreadyDown = lost.filter(({ isAlreadyDown }) => isAlreadyDown).length;
  const alreadyDownFormat =
    isNamed && alreadyDown === lost.length ? messages.namedGuestsAlreadyDown : messages.includesAlreadyDown;
  return [
    ...(isNamed
      ? [messages.namedGuestsStayDown({ guests: guestList.format(lost.map(({ title }) => title)) })]
      : outcomeSentences([[lost.length, messages.guestsStayDown]])),
    ...outcomeSentences([[alreadyDown, alreadyDownFormat]]),
  ];
}

function quorumText({ remainsQuorate, votesAfter, neededVotes }: WhatIf['quorum']): string {
  if (remainsQuorate === null) return messages.quorumUnknown();
  if (votesAfter === null || neededVotes === null)
    return remainsQuorate ? messages.quorumHolds() : messages.quorumLost();
  const params = { votes: votesAfter, needed: neededVotes };
  return remainsQuorate ? messages.quorumHoldsWithVotes(params) : messages.quorumLostWithVotes(params);
}
