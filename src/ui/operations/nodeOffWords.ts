import { plural } from '../../base/format.ts';
import type { NodeVerb } from '../../contract/operate/nodeVerbs.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { pictureOf } from '../../domain/prediction/pictureOf.ts';
import { wantedWord } from '../../domain/states/haResourceStates.ts';
import { nameText } from '../../domain/text/labels.ts';
import { quorumAfter } from '../../ha/prediction/quorumAfter.ts';
import { quorumLoss } from '../../ha/prediction/withoutQuorum.ts';

/** How long a node waits for a guest without HA to shut down, unless the guest's `startup` option sets another timeout. */
const shutdownTimeoutS = 180;

/** Returns the sentences that describe what a reboot or shutdown of a node does to its guests and to quorum. */
export function nodeOffLines(model: FleetModel, clusterId: string, node: string, verb: NodeVerb): string[] {
  const quorum = quorumOutlook(model, clusterId, node);
  const counts = { managed: 0, notManaged: 0, unknown: 0 };
  for (const id of model.index(clusterId).guestsOn(node)) {
    const guest = model.guest(id);
    if (guest === undefined || guest.template || guest.status === 'stopped') continue;
    const resource = model.resource(model.resourceIdOf(id) ?? '');
    const isIgnored = resource !== undefined && wantedWord(resource) === 'ignored';
    counts[isIgnored ? 'notManaged' : guest.haManaged] += 1;
  }
  const { managed, notManaged, unknown } = counts;
  const fencing = model.cluster(clusterId)?.fencing.state;
  const canFailOver =
    quorum?.holds !== false && quorum !== null && fencing !== 'disarmed' && fencing !== 'disarming';
  return [
    managed + notManaged + unknown === 0
      ? 'No guest is known to run on it.'
      : 'Drain the node first to keep its guests running.',
    ...(managed === 0 ? [] : haLines(managed, verb, canFailOver)),
    ...(notManaged === 0
      ? []
      : [
          `${plural(notManaged, 'guest')} without HA will get ${shutdownTimeoutS}s by default to shut down and will then be powered off.`,
        ]),
    ...(unknown === 0 ? [] : [`${plural(unknown, 'guest')} with unknown HA status will be stopped.`]),
    ...(quorum === null ? [] : [quorum.text]),
  ];
}

/** The extension does not know the datacenter's shutdown policy, so this describes the default, `conditional`. */
function haLines(count: number, verb: NodeVerb, canFailOver: boolean): string[] {
  const stopped = `${plural(count, 'HA guest')} will be stopped`;
  if (!canFailOver)
    return [`${stopped}, and HA cannot restart ${count === 1 ? 'it' : 'them'} on another node.`];
  return [
    verb === 'reboot_node'
      ? `By default, ${stopped} and will stay down until the node is back.`
      : `By default, ${stopped} and restarted on other nodes after a minute or two, where HA rules allow it.`,
    "The datacenter's HA shutdown policy can change this.",
  ];
}

/** `null` for a node that has nobody to vote with. */
function quorumOutlook(
  model: FleetModel,
  clusterId: string,
  node: string,
): { readonly holds: boolean | null; readonly text: string } | null {
  const picture = pictureOf(model, clusterId);
  if (picture?.cluster.mode === 'standalone') return null;
  if (picture?.cluster.quorum.state === 'notQuorate')
    return { holds: false, text: 'The cluster has no quorum now.' };
  const gone = new Set([node]);
  const isCurrent = picture !== null && model.lastKnown(clusterId) === null;
  const { holds, votesAfter, neededVotes } = isCurrent
    ? quorumAfter(picture, gone)
    : { holds: null, votesAfter: null, neededVotes: null };
  if (holds === null) return { holds, text: 'Whether the cluster keeps quorum without it is not known.' };
  if (holds) return { holds, text: 'The cluster keeps quorum.' };
  const resets = picture === null ? [] : [...quorumLoss(picture, gone).resets].map((name) => nameText(name));
  const others =
    resets.length === 0 ? '' : `, and ${resets.join(', ')} ${resets.length === 1 ? 'resets' : 'reset'}`;
  return {
    holds,
    text: `The cluster loses quorum (${plural(votesAfter ?? 0, 'vote')} left, ${neededVotes} needed): nothing can be changed${others}.`,
  };
}
