import type { Section } from '../../contract/model/cluster.ts';
import type { Guest } from '../../contract/model/guests/guest.ts';
import type { HaGroup, HaResource, HaRule } from '../../contract/model/placement.ts';
import { checkMessages } from '../checks/checkMessages.ts';
import { dataGapMessages } from '../checks/dataGapMessages.ts';
import { sanitizeName } from '../checks/formatNames.ts';
import { missingDataMessages } from '../checks/missingDataMessages.ts';
import { explainMissingSection } from '../checks/notChecked.ts';
import { type ClusterSnapshot, isIgnored, recordOf } from './clusterSnapshot.ts';
import { sidOf } from './guestIds.ts';
import { nodeChoiceCaveats } from './nodeChoiceCaveats.ts';
import { uninterpretableRules } from './uninterpretableRules.ts';
import { unknownNodeCaveats } from './unknownNodeCaveats.ts';

/** Finds the missing, stale or inconsistent inputs that make a prediction approximate. */

/** Returns one sentence for each input that a prediction is missing. The prediction is exact if there are none. */
export function missingInputs(snapshot: ClusterSnapshot): string[] {
  return [
    ...missingOrStaleInputs(snapshot),
    ...guestCaveats(snapshot.guests),
    ...nodeChoiceCaveats(snapshot),
  ];
}

/** Returns a caveat if it is unknown whether some guests are managed by HA. */
export function guestCaveats(guests: readonly Pick<Guest, 'haManaged'>[]): string[] {
  return guests.some(({ haManaged }) => haManaged === 'unknown')
    ? [missingDataMessages.haMembershipMissing()]
    : [];
}

/** Lists the missing, stale or inconsistent inputs that could invalidate a whole prediction. */
export function missingOrStaleInputs(snapshot: ClusterSnapshot): string[] {
  const isStale = snapshot.cluster.freshness.consecutiveFailures > 0;
  return [...unreportedInputs(snapshot), ...(isStale ? [dataGapMessages.stale()] : [])];
}

/** Lists the missing or inconsistent inputs, regardless of the snapshot's age. */
export function unreportedInputs(snapshot: ClusterSnapshot): string[] {
  const { cluster, nodes, resources } = snapshot;
  const missingInputs: string[] = [];
  const add = (isMissing: boolean, text: string): void => {
    if (isMissing) missingInputs.push(text);
  };
  for (const section of ['status', 'haStatus', 'haResources', 'haRules', 'haGroups', 'resources'] as const) {
    const reason = explainMissingSection(section, cluster.sections[section]);
    add(reason !== null, reason ?? '');
  }
  add(
    nodes.some(({ online }) => online === null),
    missingDataMessages.onlineStateMissing(),
  );
  const missingStateCount = resources.filter(
    (resource) => !isIgnored(resource) && recordOf(resource) === null,
  ).length;
  add(missingStateCount > 0, missingDataMessages.resourceStateMissing({ count: missingStateCount }));
  const missingRequestStateCount = resources.filter((resource) => !hasValidRequestState(resource)).length;
  add(
    missingRequestStateCount > 0,
    missingDataMessages.requestStateMissing({ count: missingRequestStateCount }),
  );
  add(
    resources.length > 0 && cluster.fencing.state === 'unknown',
    missingDataMessages.armStateMissingForRecovery(),
  );
  const isQuorate = cluster.quorum.state === 'quorate';
  add(
    resources.length > 0 && isQuorate && cluster.master.state === 'unresponsive',
    missingDataMessages.masterUnresponsive(),
  );
  const unresponsiveNodes = nodes.filter(
    ({ online, lrm }) => online === true && lrm?.state === 'unresponsive',
  );
  add(
    resources.length > 0 && isQuorate && unresponsiveNodes.length > 0,
    missingDataMessages.lrmUnresponsive({ nodes: unresponsiveNodes.map(({ name }) => name).join(', ') }),
  );
  add(
    resources.length > 0 && nodes.some(({ online, haState }) => online === true && haState === null),
    missingDataMessages.nodeHaStateMissing(),
  );
  const unrecognized = nodes.filter(({ haState }) => haState !== null && !nodeStates.has(haState));
  add(
    resources.length > 0 && unrecognized.length > 0,
    missingDataMessages.nodeHaStateUnrecognized({
      nodes: unrecognized.map(({ name }) => sanitizeName(name)).join(', '),
    }),
  );
  missingInputs.push(...unknownNodeCaveats(snapshot));
  add(
    snapshot.rules.some(({ disabled, reportsConflicts }) => !disabled && reportsConflicts === false),
    missingDataMessages.ruleConflictsMissing(),
  );
  return [...missingInputs, ...ruleCaveats(snapshot)];
}

/** The node states of the HA manager (`node_status`). */
const nodeStates: ReadonlySet<string> = new Set(['online', 'maintenance', 'unknown', 'fence', 'gone']);

/** Reports guests that are listed in rules but exist neither in HA nor in the cluster. */
function missingGuests({ rules, resources, guests, cluster }: ClusterSnapshot): string[] {
  const { state, droppedRows } = cluster.sections.resources;
  const hasEnabledRules = rules.some(({ disabled }) => !disabled);
  if (!hasEnabledRules || state !== 'read' || droppedRows > 0) return [];
  const knownSids = new Set([...resources.map(({ sid }) => sid), ...guests.map(sidOf)]);
  return rules
    .filter(({ disabled }) => !disabled)
    .flatMap((rule) =>
      rule.resources
        .filter((sid) => !knownSids.has(sid))
        .map((sid) => missingDataMessages.ruleListsUnknownGuest({ rule: rule.name, sid })),
    );
}

/** Reports invalid references in rules and groups, and rules that are not understood. */
function ruleCaveats(snapshot: ClusterSnapshot): string[] {
  const { nodes, rules, groups, cluster } = snapshot;
  const nodeNames = new Set(nodes.map(({ name }) => name));
  // A name can be reported as unknown only if the node list was loaded.
  const areNodesReported = cluster.sections.status.state === 'read' && nodeNames.size > 0;
  const unknownNodeCaveats = (
    label: typeof checkMessages.ruleLabel,
    { name, nodes: listedNodes }: HaRule | HaGroup,
  ): string[] =>
    areNodesReported
      ? listedNodes
          .filter((node) => !nodeNames.has(node.name))
          .map((node) => missingDataMessages.ruleListsUnknownNode({ rule: label({ name }), node: node.name }))
      : [];
  return [
    ...rules
      .filter(({ disabled }) => !disabled)
      .flatMap((rule) => unknownNodeCaveats(checkMessages.ruleLabel, rule)),
    ...groups.flatMap((group) => unknownNodeCaveats(checkMessages.groupLabel, group)),
    ...missingGuests(snapshot),
    ...uninterpretableRules(snapshot).flatMap(({ reasons }) => reasons),
  ];
}

/** The valid requested states of a resource (`ha-manager`, option `state`). */
const requestStates: ReadonlySet<string> = new Set(['started', 'enabled', 'stopped', 'disabled', 'ignored']);

/** Returns whether a resource has a valid requested state. */
export function hasValidRequestState({ requestState }: Pick<HaResource, 'requestState'>): boolean {
  return requestState !== null && requestStates.has(requestState);
}

/** Returns whether rules or groups have never been loaded, in which case no placement can be predicted. */
export function isPlacementConfigMissing({ cluster: { sections } }: ClusterSnapshot): boolean {
  return [sections.haRules, sections.haGroups].some(
    (section) => isNotLoaded(section) && section.readAtMs === null,
  );
}

function isNotLoaded({ state }: Section): boolean {
  return state === 'failed' || state === 'notLoaded' || state === 'unknown';
}
