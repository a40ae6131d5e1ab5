import type { MessageFormat } from '../../base/messageCatalog.ts';
import type { ResourceOutcome, WhatIf } from '../../contract/model/whatIf.ts';
import type { Tile } from '../../contract/pages/page.ts';
import type { Tone } from '../../contract/stateView.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { toneIcons, toneLabels } from '../text/rowFormatting.ts';
import { predictionPageMessages as messages } from './predictionPageMessages.ts';

/** Builds the summary tiles of a prediction. */

/** A number of guests with the same outcome, and the sentence that describes them. */
export type OutcomeCount = readonly [count: number, format: MessageFormat<'count'>];

/** Counts the HA resources that have an outcome. */
export function countOutcomes(
  resources: readonly ResourceOutcome[],
  outcome: ResourceOutcome['outcome'],
): number {
  return resources.filter((resource) => resource.outcome === outcome).length;
}

/** Adds up several counts. */
export function totalOf(counts: readonly OutcomeCount[]): number {
  return counts.reduce((sum, [count]) => sum + count, 0);
}

/** Returns one sentence for each outcome that occurs. */
export function outcomeSentences(counts: readonly OutcomeCount[]): string[] {
  return counts.flatMap(([count, format]) => (count === 0 ? [] : [format({ count })]));
}

function tileValue(text: string, tone: Tone): Tile['value'] {
  return tone === 'neutral' ? text : [{ icon: toneIcons[tone], tone, label: toneLabels[tone] }, ` ${text}`];
}

/**
 * Returns a tile with the sum of some outcomes.
 *
 * @param tone the tone if the sum is not zero
 * @param isComplete false if more guests could have these outcomes, so that the sum is only a minimum
 */
export function countTile(
  label: string,
  tone: Tone,
  counts: readonly OutcomeCount[],
  isComplete = true,
): Tile {
  const count = totalOf(counts);
  if (count === 0) return { label, value: isComplete ? '0' : tileValue(commonMessages.unknown(), 'unknown') };
  return {
    label,
    value: tileValue(isComplete ? String(count) : messages.atLeast({ count }), tone),
    detail: outcomeSentences(counts).join(' '),
  };
}

type PredictedQuorum = Pick<WhatIf['quorum'], 'remainsQuorate' | 'votesAfter' | 'neededVotes'>;

/** Whether the cluster will keep quorum, but would lose it if one more vote were lost. */
export function hasNoSpareVote({ remainsQuorate, votesAfter, neededVotes }: PredictedQuorum): boolean {
  return remainsQuorate === true && votesAfter !== null && votesAfter === neededVotes;
}

/** Returns the verdict on a predicted quorum, as every page shows it. */
export function quorumVerdict(quorum: PredictedQuorum): {
  readonly coloredText: string;
  readonly tone: Tone;
} {
  if (quorum.remainsQuorate === null) return { coloredText: commonMessages.unknown(), tone: 'unknown' };
  if (!quorum.remainsQuorate) return { coloredText: messages.quorumLostValue(), tone: 'fail' };
  return hasNoSpareVote(quorum)
    ? { coloredText: messages.quorumNoSpareValue(), tone: 'warn' }
    : { coloredText: messages.quorumKeptValue(), tone: 'ok' };
}

/** Returns the tile that says whether the cluster will keep quorum. */
export function quorumTile(quorum: PredictedQuorum, detail: string): Tile {
  const { coloredText, tone } = quorumVerdict(quorum);
  return { label: messages.quorumTile(), value: tileValue(coloredText, tone), detail };
}

/** Returns the tile for guests that will hang on blocked Ceph I/O. It is omitted if there are certainly none. */
export function frozenGuestTiles({ frozen, ceph }: Pick<WhatIf, 'frozen' | 'ceph'>): Tile[] {
  const isComplete = ceph === null || ceph.io === 'continues' || ceph.io === 'blocks';
  return isComplete && frozen.length === 0
    ? []
    : [countTile(messages.frozenTile(), 'fail', [[frozen.length, messages.guestsFreeze]], isComplete)];
}
