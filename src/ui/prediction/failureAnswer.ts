import { formatDuration, plural } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { WhatIf } from '../../contract/model/whatIf.ts';
import { stateView } from '../../domain/states/states.ts';
import type { ClusterPicture } from '../../ha/prediction/clusterPicture.ts';
import { sidOf } from '../../ha/prediction/guestIds.ts';
import { isShortOfMemory, shortOfMemory } from '../../ha/prediction/loadAfter.ts';
import { whatIf } from '../../ha/prediction/whatIf.ts';
import { fateCounts } from './fateCounts.ts';
import type { ForesightAnswer, GuestFate, NodeColumn } from './foresightAnswer.ts';
import {
  cellsByNode,
  fatedRow,
  loadText,
  type NodeCells,
  targetState,
  worstFirst,
} from './placementPicture.ts';

/**
 * What the loss of these nodes means.
 *
 * @param name Name of the cluster as the console shows it.
 */
export function failureAnswer(
  picture: ClusterPicture,
  name: string,
  lost: readonly string[],
): ForesightAnswer {
  const foreseen = whatIf(picture, lost);
  const down = downRows(foreseen, picture);
  const cells = cellsByNode(picture, new Map(foreseen.resources.map((fated) => [fated.sid, fated])), down);
  const nodes = [...picture.nodes].sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  return {
    subtitle: `${listText(lost)} ${lost.length === 1 ? 'fails' : 'fail'} on ${plainText(name, 60)}`,
    verdict: verdictText(foreseen),
    reasons: foreseen.targets.filter(isShortOfMemory).map(({ node }) => shortOfMemory(plainText(node, 60))),
    columns: nodes.map(({ name: node }) => columnOf(node, picture, foreseen, cells.get(node))),
    fates: worstFirst([...foreseen.resources.map(fatedRow), ...down]),
    timeline: foreseen.timeline.map(
      ({ atS, text }) => `${atS === 0 ? '' : `After ${formatDuration(atS * 1000)}: `}${plainText(text, 200)}`,
    ),
    notes: [...foreseen.unknowns, ...foreseen.brokenRules].map((text) => plainText(text, 200)),
  };
}

/** "Quorum holds with 2 of 3 votes. 2 resources recover, 1 is stuck; 1 guest stays down." */
function verdictText(foreseen: WhatIf): string {
  const { quorum, resources, unmanaged, isExact } = foreseen;
  const votes =
    quorum.votesAfter === null
      ? ''
      : ` with ${plural(quorum.votesAfter, 'vote')}, ${quorum.neededVotes ?? '?'} needed`;
  const first =
    quorum.holds === null
      ? 'Whether quorum holds is not known.'
      : quorum.holds
        ? `Quorum holds${votes}.`
        : `Quorum is lost${votes}.`;
  const words = fateCounts(resources, 'resource', [
    ['recovers', 'recovers', 'recover'],
    [
      'takenOver',
      'is assigned to another node without being started',
      'are assigned to other nodes without being started',
    ],
    ['moves', 'moves by rule', 'move by rule'],
    ['stuck', 'finds no node', 'find no node'],
    ['fails', 'cannot start where HA places it', 'cannot start where HA places them'],
    ['down', 'stays down', 'stay down'],
    ['waits', 'waits', 'wait'],
    ['unknown', 'is not known', 'are not known'],
  ]);
  const down =
    unmanaged.length === 0
      ? []
      : [`${plural(unmanaged.length, 'guest')} without HA ${unmanaged.length === 1 ? 'stays' : 'stay'} down`];
  const rest = [...words, ...down].join(', ');
  return [
    first,
    rest === '' ? 'No HA resource is affected.' : `${rest.charAt(0).toUpperCase()}${rest.slice(1)}.`,
    isExact ? 'Exact, given what was reported.' : 'Approximate: the unknowns are listed below.',
  ].join(' ');
}

function columnOf(
  node: string,
  picture: ClusterPicture,
  foreseen: WhatIf,
  cells: NodeCells | undefined,
): NodeColumn {
  const isLost = foreseen.lost.includes(node);
  const isReset = foreseen.resets.some((reset) => reset.node === node);
  const target = foreseen.targets.find((figures) => figures.node === node);
  return {
    node,
    isLost,
    state: isLost
      ? stateView('lost', 'fail', 'debug-disconnect', 'This node is assumed to fail.')
      : isReset
        ? stateView('resets itself', 'fail', 'error', 'Without quorum its watchdog resets it.')
        : targetState(node, picture, target),
    before: cells?.before ?? [],
    after: cells?.after ?? [],
    load: loadText(target),
  };
}

/** Guests that HA does not manage, on nodes that go down. */
function downRows({ unmanaged }: WhatIf, { resources }: ClusterPicture): GuestFate[] {
  // Of the HA resources, only ignored ones are among these.
  const configured = new Set(resources.map(({ sid }) => sid));
  return unmanaged.map(({ vmid, name, node, kind }) => {
    const id = sidOf({ vmid, kind });
    const label = `${id} ${plainText(name ?? '', 60)}`.trim();
    const why = `${configured.has(id) ? 'HA is set to ignore it' : 'HA does not manage it'}, so nobody starts it.`;
    const state = stateView('stays down', 'warn', 'circle-slash', why);
    return { id, label, from: node ?? 'not reported', to: 'none', state, why };
  });
}

function listText(names: readonly string[]): string {
  return names.length === 0 ? 'nothing' : names.map((name) => plainText(name, 60)).join(', ');
}
