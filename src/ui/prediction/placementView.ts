import { plainText } from '../../base/text.ts';
import type {
  ConsideredRule,
  EvaluatedNode,
  PlacementExplanation,
} from '../../contract/model/placementExplanation.ts';
import type { Fact } from '../../contract/pages/pageElements.ts';
import type { StateView } from '../../contract/stateView.ts';
import { notReportedState, stateView, withLabel } from '../../domain/states/states.ts';
import type { ClusterSnapshot } from '../../ha/prediction/clusterSnapshot.ts';
import { explainPlacement } from '../../ha/prediction/explainPlacement.ts';
import { schedulerLabels } from '../haStatus/haCards.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { placementViewMessages } from './placementViewMessages.ts';
import type { PlacementView } from './placementViewTypes.ts';

/** Explains why an HA resource is on its current node, formatted for the guest page. */
export function placementView(snapshot: ClusterSnapshot, sid: string): PlacementView {
  const prediction = explainPlacement(snapshot, sid);
  return {
    summary: sanitize(prediction.summary),
    movement: movementState(prediction),
    moveConditions: prediction.moveConditions.map(sanitize),
    facts: placementFacts(prediction),
    rules: prediction.rules.map((rule) => ({
      name: (rule.kind === 'group' ? placementViewMessages.groupName : placementViewMessages.ruleName)({
        name: plainText(rule.name, 60),
      }),
      state: effectState(rule),
      text: sanitize(rule.text),
    })),
    nodes: prediction.nodes.map((node) => ({
      node: plainText(node.node, 60),
      state: nodeVerdict(node),
      priority: priorityText(node),
      resources: node.resources === null ? '' : String(node.resources),
      reason: sanitize(node.reason ?? ''),
    })),
    notes: prediction.missingInputs.map(sanitize),
  };
}

function movementState({ movement, isExact }: PlacementExplanation): StateView {
  switch (movement) {
    case 'stays':
      return stateView(
        isExact ? placementViewMessages.stays : placementViewMessages.probablyStays,
        'neutral',
        'circle-outline',
        placementViewMessages.staysExplanation(),
      );
    case 'moves':
      return stateView(
        placementViewMessages.moves,
        'busy',
        'arrow-swap',
        placementViewMessages.movesExplanation(),
      );
    case 'later':
      return stateView(
        placementViewMessages.movesLater,
        'busy',
        'history',
        placementViewMessages.movesLaterExplanation(),
      );
    case 'unknown':
      return notReportedState(placementViewMessages.movementUnknown());
  }
}

function placementFacts({
  node,
  bestNode: best,
  scheduler,
  failback,
  movement,
  isExact,
}: PlacementExplanation): Fact[] {
  const currentNode = node === null ? commonMessages.unknown() : plainText(node, 60);
  const bestNode =
    best === null
      ? movement === 'unknown' || !isExact
        ? commonMessages.unknown()
        : placementViewMessages.noEligibleNode()
      : best === node
        ? placementViewMessages.bestNodeIsCurrent({ node: plainText(best, 60) })
        : plainText(best, 60);
  return [
    { label: placementViewMessages.currentNode(), value: currentNode },
    {
      label: placementViewMessages.bestNode(),
      value: bestNode,
      hint: placementViewMessages.bestNodeHint(),
    },
    { label: placementViewMessages.scheduling(), value: schedulerLabels[scheduler] },
    {
      label: placementViewMessages.failback(),
      value:
        failback === null
          ? commonMessages.unknown()
          : failback
            ? placementViewMessages.failbackOn()
            : placementViewMessages.failbackOff(),
      hint: placementViewMessages.failbackHint(),
    },
  ];
}

function effectState({ effect }: ConsideredRule): StateView {
  switch (effect) {
    case 'restricts':
      return stateView(
        placementViewMessages.ruleRestricts,
        'neutral',
        'law',
        placementViewMessages.ruleRestrictsExplanation(),
      );
    case 'satisfied':
      return stateView(
        placementViewMessages.ruleNoEffect,
        'off',
        'law',
        placementViewMessages.ruleNoEffectExplanation(),
      );
    case 'ignored':
      return stateView(
        placementViewMessages.ruleIgnored,
        'warn',
        'circle-slash',
        placementViewMessages.ruleIgnoredExplanation(),
      );
    case 'unknown':
      return notReportedState(placementViewMessages.ruleEffectUnknown());
  }
}

function nodeVerdict({ verdict, isCurrent }: EvaluatedNode): StateView {
  const markCurrent = (state: StateView): StateView =>
    isCurrent ? withLabel(state, placementViewMessages.onCurrentNode({ eligibility: state.label })) : state;
  switch (verdict) {
    case 'candidate':
      return markCurrent(
        stateView(
          placementViewMessages.eligible,
          'neutral',
          'pass',
          placementViewMessages.eligibleExplanation(),
        ),
      );
    case 'lessPreferred':
      return markCurrent(
        stateView(
          placementViewMessages.lowerPriority,
          'off',
          'arrow-down',
          placementViewMessages.lowerPriorityExplanation(),
        ),
      );
    case 'excluded':
      return markCurrent(
        stateView(
          placementViewMessages.excluded,
          'off',
          'circle-slash',
          placementViewMessages.excludedExplanation(),
        ),
      );
    case 'unknown':
      return notReportedState(placementViewMessages.eligibilityUnknown());
  }
}

/** A negative priority means that the rule does not list the node. */
function priorityText({ priority }: EvaluatedNode): string {
  return priority === null ? '' : priority < 0 ? placementViewMessages.notListed() : String(priority);
}

function sanitize(text: string): string {
  return plainText(text, 300);
}
