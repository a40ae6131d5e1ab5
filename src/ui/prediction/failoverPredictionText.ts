import { joinSentences, plainText } from '../../base/text.ts';
import type { HaResource } from '../../contract/model/placement.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { snapshotForPrediction } from '../../domain/prediction/modelSnapshot.ts';
import { downVmids, predictFailure } from '../../domain/prediction/predictFailure.ts';
import { isFailingOutcome } from '../../ha/prediction/failingOutcomes.ts';
import { placementViewMessages } from './placementViewMessages.ts';

/** Describes what HA will do with a resource if its node fails. */

const onlineNodeFormats = {
  restart: placementViewMessages.ifNodeFailsRestart,
  probableRestart: placementViewMessages.ifNodeFailsProbablyRestart,
  stuck: placementViewMessages.ifNodeFailsStuck,
  down: placementViewMessages.ifNodeFailsDown,
  unknown: placementViewMessages.ifNodeFailsUnknown,
};

const offlineNodeFormats: typeof onlineNodeFormats = {
  restart: placementViewMessages.nodeOfflineRestart,
  probableRestart: placementViewMessages.nodeOfflineProbablyRestart,
  stuck: placementViewMessages.nodeOfflineStuck,
  down: placementViewMessages.nodeOfflineDown,
  unknown: placementViewMessages.nodeOfflineUnknown,
};

/** The predicted result of a node failure for one resource. */
export interface FailoverPrediction {
  readonly text: string;
  readonly staysDown: boolean;
}

/**
 * Describes what HA will do with a started resource if its node fails, or now that the node is offline. Uncertain
 * predictions are marked as such.
 */
export function failoverPredictionText(
  model: FleetModel,
  clusterId: string | null,
  resource: HaResource,
): FailoverPrediction {
  const snapshot = clusterId === null ? null : snapshotForPrediction(model, clusterId);
  const { node } = resource;
  if (clusterId === null || snapshot === null || node === null)
    return { text: placementViewMessages.failoverUnknown(), staysDown: false };
  const prediction = predictFailure(snapshot, [node], downVmids(model, clusterId));
  const predicted = prediction.resources.find(({ sid }) => sid === resource.sid);
  const name = plainText(node, 60);
  const reason = plainText(predicted?.reason ?? '', 200);
  const isOffline = model.outageOf(model.nodeId(clusterId, node)) !== undefined;
  const formats = isOffline ? offlineNodeFormats : onlineNodeFormats;
  if (predicted?.outcome === 'recovers') {
    const format = prediction.isExact ? formats.restart : formats.probableRestart;
    const target = plainText(predicted.to ?? placementViewMessages.anotherNode(), 60);
    return { text: joinSentences(format({ node: name, target }), reason), staysDown: false };
  }
  if (predicted !== undefined && isFailingOutcome(predicted.outcome)) {
    const format = predicted.outcome === 'stuck' ? formats.stuck : formats.down;
    return { text: joinSentences(format({ node: name }), reason), staysDown: true };
  }
  return {
    text: joinSentences(
      formats.unknown({ node: name }),
      reason || plainText(prediction.missingInputs[0] ?? '', 200),
    ),
    staysDown: false,
  };
}
