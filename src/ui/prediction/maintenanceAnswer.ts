import { plural } from '../../base/format.ts';
import { compareNatural, plainText } from '../../base/text.ts';
import type { DrainProgress, MaintenanceReadiness } from '../../contract/model/maintenance.ts';
import type { StateView } from '../../contract/stateView.ts';
import { marginText } from '../../domain/states/quorumStates.ts';
import { stateView } from '../../domain/states/states.ts';
import type { ClusterPicture } from '../../ha/prediction/clusterPicture.ts';
import { maintenanceReadiness } from '../../ha/prediction/maintenance.ts';
import { drainSentence } from './drainWords.ts';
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
 * What taking one node out of service would move, stop and cost; while it is being drained, how far that has got.
 *
 * @param name Name of the cluster as the console shows it.
 */
export function maintenanceAnswer(picture: ClusterPicture, name: string, node: string): ForesightAnswer {
  const foreseen = maintenanceReadiness(picture, node);
  const staying = stayingRows(foreseen);
  const cells = cellsByNode(picture, new Map(foreseen.resources.map((fated) => [fated.sid, fated])), staying);
  const names = picture.nodes.map((member) => member.name).sort(compareNatural);
  return {
    subtitle: `${plainText(node, 60)} on ${plainText(name, 60)}`,
    verdict: maintenanceVerdict(foreseen),
    reasons: foreseen.reasons.map((reason) => plainText(reason, 300)),
    columns: names.map((member) => columnOf(member, picture, foreseen, cells.get(member))),
    fates: worstFirst([...foreseen.resources.map(fatedRow), ...staying]),
    timeline: [],
    notes: [...foreseen.unknowns, ...foreseen.brokenRules].map((text) => plainText(text, 200)),
  };
}

/** "pve3 can be taken out of service. 3 HA resources move, nothing stops. 4 votes are left, 3 needed: can lose 1." */
function maintenanceVerdict(foreseen: MaintenanceReadiness): string {
  const { drain, isExact, answer } = foreseen;
  const progress = drainSentence(foreseen.drain, foreseen.node);
  return [
    ...(progress === null ? [] : [progress]),
    ...(drain.state === 'poweredOff' || drain.state === 'lost'
      ? []
      : [answerSentence(foreseen), movesSentence(foreseen)]),
    votesSentence(foreseen),
    ...(answer === 'unknown' || isExact ? [] : ['Where resources land is approximate.']),
    ...(drain.state === 'inUse' && (answer === 'ready' || answer === 'attention')
      ? ['Start it from the menu of the node, with Enter Maintenance in Terminal.']
      : []),
  ].join(' ');
}

function answerSentence({ answer, node, drain }: MaintenanceReadiness): string {
  const name = plainText(node, 60);
  const what =
    drain.state === 'inUse'
      ? `${name} can be taken out of service`
      : `${name} can be switched off once it is drained`;
  switch (answer) {
    case 'ready':
      return `${what}.`;
    case 'attention':
      return `${what}, with care.`;
    case 'blocked':
      return `${name} cannot be taken out of service now.`;
    case 'unknown':
      return `Whether ${name} can be taken out of service is not known.`;
  }
}

function movesSentence({ resources, staying }: MaintenanceReadiness): string {
  const words = fateCounts(resources, 'HA resource', [
    ['moves', 'moves', 'move'],
    ['stuck', 'finds no node', 'find no node'],
    ['waits', 'cannot leave', 'cannot leave'],
    ['unknown', 'is not known', 'are not known'],
  ]);
  const stops =
    staying.length === 0
      ? 'nothing stops'
      : `${plural(staying.length, 'running guest')} ${staying.length === 1 ? 'stays and stops' : 'stay and stop'}`;
  return `${words.length === 0 ? 'No HA resource moves' : words.join(', ')}, ${stops}.`;
}

function votesSentence({
  quorum: { votesAfter, neededVotes, marginAfter, holds },
}: MaintenanceReadiness): string {
  if (holds === null || votesAfter === null || neededVotes === null)
    return holds === false
      ? 'The cluster has no quorum.'
      : 'How many votes are left without it is not known.';
  const spare = holds ? marginText(marginAfter) : 'quorum is lost';
  return `Without it ${plural(votesAfter, 'vote')} ${votesAfter === 1 ? 'is' : 'are'} left, ${neededVotes} needed: ${spare}.`;
}

function columnOf(
  node: string,
  picture: ClusterPicture,
  foreseen: MaintenanceReadiness,
  cells: NodeCells = { before: [], after: [] },
): NodeColumn {
  const isLeaving = node === foreseen.node;
  const target = foreseen.targets.find((figures) => figures.node === node);
  return {
    node,
    isLost: isLeaving,
    state: isLeaving ? leavingState(foreseen.drain) : targetState(node, picture, target),
    ...cells,
    load: loadText(target),
  };
}

function leavingState({ state }: DrainProgress): StateView {
  switch (state) {
    case 'inUse':
      return stateView('leaves', 'held', 'tools', 'This node is assumed to be out of service.');
    case 'draining':
      return stateView('maintenance, draining', 'held', 'tools', 'HA resources are moving off this node.');
    case 'drained':
      return stateView('maintenance, drained', 'held', 'tools', 'No running HA resource is left on it.');
    case 'poweredOff':
      return stateView('maintenance, powered off', 'held', 'debug-disconnect', 'It was drained and is off.');
    case 'lost':
      return stateView('lost', 'fail', 'debug-disconnect', 'It went away before it was drained.');
    case 'unknown':
      return stateView(
        'not reported',
        'unknown',
        'question',
        'How far its maintenance has progressed is not known.',
      );
  }
}

/** Running guests that HA does not move away, so that they stop when the node is switched off. */
function stayingRows({ staying, node }: MaintenanceReadiness): GuestFate[] {
  return staying.map(({ sid, name, why }) => {
    const reason = plainText(why ?? '', 200);
    return {
      id: sid,
      label: `${sid} ${plainText(name ?? '', 60)}`.trim(),
      from: node,
      to: 'none',
      state: stateView('stays and stops', 'warn', 'circle-slash', reason),
      why: reason,
    };
  });
}
