import { plural } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { FatedResource, WhatIf } from '../../contract/model/whatIf.ts';
import type { StateView } from '../../contract/stateView.ts';
import type { ClusterPicture } from '../../ha/prediction/clusterPicture.ts';
import { isShortOfMemory } from '../../ha/prediction/loadAfter.ts';
import { notReportedState, stateView } from './states.ts';

/** Nodes whose loss is to be foreseen, in order. */
export function nodesToLose({ nodes }: ClusterPicture): string[] {
  return nodes
    .filter(({ online }) => online === true)
    .map(({ name }) => name)
    .sort();
}

/** Whether any one node may fail, with the few words of it that fit on the cluster's row. */
export interface Survival extends StateView {
  /** "survives any one node", "2 guests down if pve3 fails", "no failover", "failover unknown". */
  readonly badge: string;
  /** What would stay down and why, or get short of memory; a sentence each, the first few. */
  readonly stranded: readonly string[];
}

const strandedShown = 3;

/** Badge of everything that cannot be foreseen, or not any more. */
export const unknownSurvivalBadge = 'failover unknown';

const disarmed: Survival = {
  ...stateView(
    'no (HA is disarmed)',
    'warn',
    'unlock',
    'While HA is disarmed, nobody starts the guests of a failed node elsewhere.',
    'Arm HA when the work is done.',
  ),
  badge: 'no failover',
  stranded: [],
};

/** What the loss of one node breaks. */
interface Loss {
  readonly node: string;
  /** HA resources that find no node, none that they can start on, or none because HA leaves them alone; `null` where quorum itself is lost. */
  readonly stuck: number | null;
  /** Of those, placed where they cannot start, or not placed at all. */
  readonly failing: number;
  readonly stranded: readonly string[];
}

/**
 * Whether a cluster goes on when any one of its nodes fails, from the foresight for each of them.
 *
 * @param gaps what was not read of the cluster, a sentence each; with any, nobody can say that it goes on.
 */
export function survivalState(foresights: readonly WhatIf[], gaps: readonly string[]): Survival {
  if (foresights.length === 0)
    return unknown('No node is online as far as reported, so the loss of one cannot be predicted.');
  const losses = foresights.flatMap((foreseen): Loss[] => {
    const node = plainText(foreseen.lost[0] ?? '', 40);
    if (foreseen.quorum.holds === false) return [{ node, stuck: null, failing: 0, stranded: [] }];
    const failing = foreseen.resources.filter(({ fate }) => fate === 'fails' || fate === 'down').length;
    const left = foreseen.resources.filter(
      ({ fate }) => fate === 'fails' || fate === 'down' || fate === 'stuck',
    );
    const stranded = left.slice(0, strandedShown).map(strandedWords);
    return left.length === 0 ? [] : [{ node, stuck: left.length, failing, stranded }];
  });
  const [worst] = [...losses].sort(
    (a, b) => (b.stuck ?? Number.POSITIVE_INFINITY) - (a.stuck ?? Number.POSITIVE_INFINITY),
  );
  // Without quorum nothing waits for anything; with it, only for HA to be armed.
  const isDisarmed = foresights.some(
    ({ quorum, resources }) => quorum.holds === true && resources.some(({ fate }) => fate === 'waits'),
  );
  if (isDisarmed && worst?.stuck !== null) return disarmed;
  if (worst !== undefined) {
    const words = losses.map(lossWords);
    return {
      ...stateView(
        `no (${words.slice(0, 3).join('; ')}${words.length > 3 ? '; …' : ''})`,
        'warn',
        'warning',
        'When one of these nodes fails, HA cannot keep everything running.',
        'Run What If… on the node.',
      ),
      badge: lossBadge(worst, losses.length - 1),
      stranded: worst.stranded,
    };
  }
  const unreported = foresights.find(
    ({ quorum, resources }) => quorum.holds === null || resources.some(({ fate }) => fate === 'unknown'),
  );
  if (unreported !== undefined || gaps.length > 0)
    return unknown(
      `Whether one node may fail is not known: ${plainText(gaps[0] ?? unsureOf(foresights) ?? unreported?.unknowns[0] ?? 'an input is missing.', 300)}`,
    );
  const tight = foresights.flatMap(({ lost, targets }) =>
    targets.filter(isShortOfMemory).map(({ node }) => ({ without: plainText(lost[0] ?? '', 40), node })),
  );
  if (tight.length > 0) return shortOfMemoryState(tight);
  const isExact = foresights.every((foreseen) => foreseen.isExact);
  return {
    ...stateView(
      isExact ? 'yes' : 'yes, as far as known',
      isExact ? 'ok' : 'held',
      isExact ? 'pass' : 'info',
      isExact
        ? 'Quorum holds and every HA resource finds a node where it can start, whichever node fails.'
        : `Every HA resource finds a node as far as known. ${plainText(foresights[0]?.unknowns[0] ?? '', 200)}`,
    ),
    badge: isExact ? 'survives any one node' : 'survives any one node, as far as known',
    stranded: [],
  };
}

/** Everything finds a node, but not all of it may fit there. */
function shortOfMemoryState(tight: readonly { readonly without: string; readonly node: string }[]): Survival {
  const words = tight.map(({ without, node }) => `${plainText(node, 40)} without ${without}`);
  const losses = new Set(tight.map(({ without }) => without));
  return {
    ...stateView(
      `short of memory (${words.slice(0, 3).join('; ')}${words.length > 3 ? '; …' : ''})`,
      'warn',
      'warning',
      'Every HA resource finds a node, but not enough memory there if every guest that arrives uses its limit.',
      'Run What If… on the node.',
    ),
    badge: `short of memory without ${tight[0]?.without ?? ''}${losses.size > 1 ? ` +${losses.size - 1}` : ''}`,
    stranded: tight
      .slice(0, strandedShown)
      .map(({ without, node }) => `${plainText(node, 40)} runs short of memory without ${without}.`),
  };
}

/** "vm:109 gpu: rule gpu-host allows only pve3." */
function strandedWords({ sid, name, why }: FatedResource): string {
  return plainText(`${sid}${name === null ? '' : ` ${name}`}${why === null ? '' : `: ${why}`}`, 200);
}

/** "pve3: 2 guests stuck, 1 cannot start elsewhere". */
function lossWords({ node, stuck, failing }: Loss): string {
  if (stuck === null) return `${node}: quorum is lost`;
  const homeless = stuck - failing;
  const parts = [
    ...(homeless === 0 ? [] : [`${plural(homeless, 'guest')} stuck`]),
    ...(failing === 0
      ? []
      : [`${homeless === 0 ? plural(failing, 'guest') : failing} cannot start elsewhere`]),
  ];
  return `${node}: ${parts.join(', ')}`;
}

/** Names the node with the worst loss, and how many others break something as well. */
function lossBadge({ node, stuck }: Loss, others: number): string {
  const nodes = others === 0 ? node : `${node} or ${plural(others, 'other node')}`;
  const what = stuck === null ? 'no quorum' : `${plural(stuck, 'guest')} down`;
  return `${what} if ${nodes} ${others > 1 ? 'fail' : 'fails'}`;
}

/** How many guests nobody can promise a start, over all nodes; `null` when there is none. */
function unsureOf(foresights: readonly WhatIf[]): string | null {
  const unsure = foresights.flatMap(({ resources }) =>
    resources.filter(({ fate, to }) => fate === 'unknown' && to !== null),
  );
  const [first] = unsure;
  if (first === undefined) return null;
  return `whether ${plural(unsure.length, 'guest')} can start elsewhere. ${first.sid}: ${first.why ?? ''}`;
}

function unknown(why: string): Survival {
  return { ...notReportedState(why), badge: unknownSurvivalBadge, stranded: [] };
}
