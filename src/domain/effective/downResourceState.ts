import { joinSentences, plainText } from '../../base/text.ts';
import type { StateView, Tone } from '../../contract/stateView.ts';
import { isFailingOutcome } from '../../ha/prediction/failingOutcomes.ts';
import type { FleetModel } from '../fleet/fleetModel.ts';
import { stateMessages } from '../states/stateMessages.ts';
import { stateView } from '../states/states.ts';
import { nameText } from '../text/labels.ts';
import { downGuestMessages, downResourceMessages as messages } from './displayedStateMessages.ts';

/**
 * Returns the state of an HA resource whose guest is down. HA reports it as started until its node is fenced, so the
 * state comes from the prediction that the node's alarm also uses.
 *
 * @param tone the tone of the outage.
 */
export function downResourceState(
  model: FleetModel,
  clusterId: string,
  sid: string,
  reported: StateView,
  tone: Tone,
): StateView {
  if (reported.code !== stateMessages.lastSeen.code) return reported;
  const {
    outcome = 'unknown',
    to = null,
    reason = null,
  } = model.recoveryPrediction(clusterId)?.outcomes.get(sid) ?? {};
  if (outcome === 'recovers') {
    const explanation = messages.restartPendingExplanation({ node: nameText(to ?? '?') });
    return {
      ...stateView(messages.restartPending, tone, 'debug-restart', explanation),
      shortLabel: messages.restartPendingShort(),
    };
  }
  const label = isFailingOutcome(outcome) ? messages.staysDown : downGuestMessages.down;
  const explanation = joinSentences(messages.nodeOffline(), plainText(reason ?? '', 300));
  return {
    ...stateView(label, tone, tone === 'fail' ? 'error' : 'warning', explanation, reported.nextStep),
    shortLabel: downGuestMessages.down(),
  };
}
