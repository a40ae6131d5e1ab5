import { formatPercent } from '../../base/format.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import { sidLabel } from '../../contract/guestName.ts';
import { levelsOf, usageLevel } from '../../contract/model/usageLevel.ts';
import type { ResourceOutcome, TargetNode } from '../../contract/model/whatIf.ts';
import type { Consequence } from '../../contract/operate/consequences.ts';
import type { ActionButton } from '../../contract/pages/pageElements.ts';
import { expectedBlockReasons } from '../../ha/ceph/ioVerdict.ts';
import { bestStart } from '../../ha/localResources/bestStart.ts';
import { LocalResourceChecker } from '../../ha/localResources/localResourceChecker.ts';
import { isFailingOutcome } from '../../ha/prediction/failingOutcomes.ts';
import type { ClusterEntry, FleetModel } from '../fleet/fleetModel.ts';
import { snapshotForPrediction } from '../prediction/modelSnapshot.ts';
import { wouldReplicaHelp } from '../prediction/plannedReplica.ts';
import { nameText } from '../text/labels.ts';
import { operationButton, recoverButton } from '../text/operationButtons.ts';
import type { Fix, PredictedProblems } from './fix.ts';
import { fixMessages as messages } from './fixMessages.ts';
import { replicateButton } from './replicationFix.ts';
import { unmanagedFixes } from './unmanagedFixes.ts';

/** Pairs each predicted problem with the action that addresses it. */

/** Returns the fixes, the most fundamental first. Without quorum, nothing else would help, so only that is listed. */
export function predictionFixes(
  model: FleetModel,
  entry: ClusterEntry,
  problems: PredictedProblems,
  preview: readonly Consequence[] | null,
): Fix[] {
  const { cause, remainsQuorate, ceph, resources, targets } = problems;
  const causeFix = (label: string, tab: string): Fix[] =>
    cause === null
      ? []
      : [
          {
            tone: 'fail',
            problem: joinSentences(cause.reason, cause.nextStep),
            button: open(label, entry.id, tab),
          },
        ];
  if (remainsQuorate === false) return causeFix(messages.openQuorum(), 'ha');
  const isDisarmed = resources.some(({ outcome }) => outcome === 'waits');
  const snapshot = resources.some(({ outcome }) => outcome === 'stuck')
    ? snapshotForPrediction(model, entry.id)
    : null;
  const checker = snapshot && new LocalResourceChecker(snapshot);
  // Allowing more nodes does not help a guest that can start on none of them.
  const withStartProblem = (resource: ResourceOutcome): ResourceOutcome => {
    if (resource.outcome !== 'stuck' || checker === null) return resource;
    const best = bestStart(
      checker,
      resource.sid,
      targets.map(({ node }) => node).filter((node) => node !== resource.from),
    );
    return best?.isPossible === false
      ? { ...resource, outcome: 'fails', reason: joinSentences(resource.reason, best.reason) }
      : resource;
  };
  const arm: Fix = {
    tone: 'fail',
    problem: messages.disarmed(),
    button: operationButton('arm_ha', [entry.id]),
  };
  return [
    ...(expectedBlockReasons(ceph).length > 0 ? causeFix(messages.openCeph(), 'storage') : []),
    ...(isDisarmed && entry.record.fencing.state.startsWith('disarm') ? [arm] : []),
    ...resources
      .filter(({ outcome }) => isFailingOutcome(outcome) && outcome !== 'waits')
      .map((resource) => resourceFix(model, entry.id, withStartProblem(resource))),
    ...unmanagedFixes(model, entry.id, problems.unmanaged, preview),
    ...targets.flatMap((target) => memoryFix(model, entry, target, resources)),
  ];
}

function open(label: string, id: string, tab: string): ActionButton {
  return { label, action: { kind: 'open', id, tab } };
}

/** Returns the fix for a guest that cannot start on the node that HA selects. */
function startFix(model: FleetModel, clusterId: string, vmid: number, node: string | null): ActionButton {
  const guestId = model.guestId(clusterId, vmid);
  const snapshot = snapshotForPrediction(model, clusterId);
  return node !== null && snapshot !== null && wouldReplicaHelp(snapshot, vmid, node)
    ? replicateButton(model, guestId, node)
    : open(messages.openHardware(), guestId, 'hardware');
}

function resourceFix(model: FleetModel, clusterId: string, predicted: ResourceOutcome): Fix {
  const { sid, name, outcome, reason, to } = predicted;
  const vmid = Number(sid.split(':')[1]);
  const guestId = model.guestId(clusterId, vmid);
  const isInError = model.resource(model.resourceId(clusterId, sid))?.crmState === 'error';
  const button = isInError
    ? recoverButton([guestId])
    : outcome === 'fails'
      ? startFix(model, clusterId, vmid, to)
      : ((outcome === 'stuck' ? placementButton(model, clusterId, sid) : null) ??
        open(messages.openPlacement(), guestId, 'ha'));
  const problem = messages.guest({ guest: sidLabel(sid, name), reason: plainText(reason ?? '', 400) });
  return { tone: 'fail', problem, button };
}

/** Returns the button that edits the one rule or group of a resource, or `null` if it has none or several. */
function placementButton(model: FleetModel, clusterId: string, sid: string): ActionButton | null {
  const { ids } = model.index(clusterId);
  const groupName = model.resource(model.resourceId(clusterId, sid))?.group;
  const groupId = [...ids.group].find((id) => model.group(id)?.name === groupName);
  if (groupId !== undefined) return operationButton('change_ha_group', [groupId]);
  const ruleIds = [...ids.rule].filter((id) => {
    const rule = model.rule(id);
    return rule !== undefined && rule.disabled !== true && rule.resources.includes(sid);
  });
  return ruleIds.length === 1 ? operationButton('change_ha_rule', ruleIds) : null;
}

function memoryFix(
  model: FleetModel,
  { id: clusterId, record }: ClusterEntry,
  { node, incomingCount, afterBytes, maxBytes }: TargetNode,
  resources: readonly ResourceOutcome[],
): Fix[] {
  const nodeId = model.nodeId(clusterId, node);
  const nodeRecord = model.node(nodeId);
  if (nodeRecord === undefined || !incomingCount || afterBytes === null || !maxBytes) return [];
  const ratio = afterBytes / maxBytes;
  if (usageLevel(ratio, levelsOf(nodeRecord, 'memory', record.thresholds)) === null) return [];
  const editRule = resources
    .filter(({ to }) => to === node)
    .map(({ sid }) => placementButton(model, clusterId, sid))
    .find((button) => button !== null);
  return [
    {
      tone: 'warn',
      problem: messages.memory({ node: nameText(node), percent: formatPercent(ratio), count: incomingCount }),
      button: editRule ?? open(messages.moveGuests(), nodeId, 'guests'),
    },
  ];
}
