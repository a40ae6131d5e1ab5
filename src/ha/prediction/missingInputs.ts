import type { Section } from '../../contract/model/cluster.ts';
import type { Guest } from '../../contract/model/guest.ts';
import type { HaGroup, HaResource, HaRule } from '../../contract/model/placement.ts';
import { said } from '../checks/findingText.ts';
import { whyNotRead } from '../checks/notChecked.ts';
import { choiceDoubts } from './choiceDoubts.ts';
import { type ClusterPicture, isIgnored, recordOf } from './clusterPicture.ts';
import { sidOf } from './guestIds.ts';
import { strayResources } from './strayResources.ts';
import { unclearRules } from './unclearRules.ts';

/** What a foresight would have to know and was not reported, a sentence each. Without any, it is exact. */
export function missingInputs(picture: ClusterPicture): string[] {
  return [...unreadInputs(picture), ...guestDoubts(picture.guests), ...choiceDoubts(picture)];
}

/** Guests of which nobody reported whether HA manages them: they may stay down, or may be moved. */
export function guestDoubts(guests: readonly Pick<Guest, 'haManaged'>[]): string[] {
  return guests.some(({ haManaged }) => haManaged === 'unknown')
    ? ['Of some guests it is not known whether HA manages them.']
    : [];
}

/** What was not read, is old, or contradicts itself: without it a foresight may be wrong altogether. */
export function unreadInputs(picture: ClusterPicture): string[] {
  const isOld = picture.cluster.freshness.consecutiveFailures > 0;
  return [...unreportedInputs(picture), ...(isOld ? ['The picture of this cluster is old.'] : [])];
}

/** The same but for age: what would be missing in a picture read just now. */
export function unreportedInputs(picture: ClusterPicture): string[] {
  const { cluster, nodes, resources } = picture;
  const unknowns: string[] = [];
  const add = (isMissing: boolean, text: string): void => {
    if (isMissing) unknowns.push(text);
  };
  for (const section of ['status', 'haStatus', 'haResources', 'haRules', 'haGroups', 'resources'] as const) {
    const why = whyNotRead(section, cluster.sections[section]);
    add(why !== null, why ?? '');
  }
  add(
    nodes.some(({ online }) => online === null),
    'Not every node reported whether it is online.',
  );
  const silent = resources.filter((resource) => !isIgnored(resource) && recordOf(resource) === null).length;
  add(silent > 0, `The state of ${silent} HA ${silent === 1 ? 'resource' : 'resources'} was not reported.`);
  const unclear = resources.filter((resource) => !isWishReported(resource)).length;
  add(
    unclear > 0,
    `The request state of ${unclear} HA ${unclear === 1 ? 'resource' : 'resources'} was not reported.`,
  );
  add(
    resources.length > 0 && cluster.fencing.state === 'unknown',
    'Whether HA is armed was not reported; while it is not, nothing is started elsewhere.',
  );
  const isQuorate = cluster.quorum.state === 'quorate';
  add(
    resources.length > 0 && isQuorate && cluster.master.state === 'silent',
    'The HA manager is silent: nothing is started elsewhere before another node takes over.',
  );
  const silentNodes = nodes.filter(({ online, lrm }) => online === true && lrm?.state === 'silent');
  add(
    resources.length > 0 && isQuorate && silentNodes.length > 0,
    `What HA places on ${silentNodes.map(({ name }) => name).join(', ')} may not start, because the local manager there is silent.`,
  );
  add(
    resources.length > 0 && nodes.some(({ online, haState }) => online === true && haState === null),
    'How the HA manager sees the nodes was not reported, so one in maintenance may look usable.',
  );
  const odd = nodes.filter(({ haState }) => haState !== null && !nodeStates.has(haState));
  add(
    resources.length > 0 && odd.length > 0,
    `What the HA manager makes of ${odd.map(({ name }) => said(name)).join(', ')} was not understood.`,
  );
  unknowns.push(...strayResources(picture));
  add(
    picture.rules.some(({ disabled, conflictsTold }) => !disabled && conflictsTold === false),
    'Which rules contradict each other was not reported, so rules may be counted that HA leaves out.',
  );
  return [...unknowns, ...placementDoubts(picture)];
}

/** States that the HA manager gives nodes (`node_status`). */
const nodeStates: ReadonlySet<string> = new Set(['online', 'maintenance', 'unknown', 'fence', 'gone']);

/** Guests that rules name and that neither HA nor the cluster has. */
function missingGuests({ rules, resources, guests, cluster }: ClusterPicture): string[] {
  const { state, droppedRows } = cluster.sections.resources;
  const isNamed = rules.some(({ disabled }) => !disabled);
  if (!isNamed || state !== 'read' || droppedRows > 0) return [];
  const known = new Set([...resources.map(({ sid }) => sid), ...guests.map(sidOf)]);
  return rules
    .filter(({ disabled }) => !disabled)
    .flatMap((rule) =>
      rule.resources
        .filter((sid) => !known.has(sid))
        .map((sid) => `Rule ${rule.name} names ${sid}, which this cluster does not have.`),
    );
}

/** What in rules and groups cannot be what somebody meant, or is not understood, a sentence each. */
function placementDoubts(picture: ClusterPicture): string[] {
  const { nodes, rules, groups, cluster } = picture;
  const known = new Set(nodes.map(({ name }) => name));
  // A list that was never read cannot tell that a name is not in it.
  const areNodesReported = cluster.sections.status.state === 'read' && known.size > 0;
  const strangers = (what: string, { name, nodes: named }: HaRule | HaGroup): string[] =>
    areNodesReported
      ? named
          .filter((node) => !known.has(node.name))
          .map((node) => `${what} ${name} names the node ${node.name}, which this cluster does not have.`)
      : [];
  return [
    ...rules.filter(({ disabled }) => !disabled).flatMap((rule) => strangers('Rule', rule)),
    ...groups.flatMap((group) => strangers('Group', group)),
    ...missingGuests(picture),
    ...unclearRules(picture).flatMap(({ why }) => why),
  ];
}

/** States that somebody can want of a resource (`ha-manager`, option `state`). */
const wishes: ReadonlySet<string> = new Set(['started', 'enabled', 'stopped', 'disabled', 'ignored']);

export function isWishReported({ requestState }: Pick<HaResource, 'requestState'>): boolean {
  return requestState !== null && wishes.has(requestState);
}

/** Whether rules and groups were never read at all, so that nothing can be said of any placement. */
export function isPlacementUnread({ cluster: { sections } }: ClusterPicture): boolean {
  return [sections.haRules, sections.haGroups].some(
    (section) => isUnread(section) && section.readAtMs === null,
  );
}

function isUnread({ state }: Section): boolean {
  return state === 'failed' || state === 'never' || state === 'unknown';
}
