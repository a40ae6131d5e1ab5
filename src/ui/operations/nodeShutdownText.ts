import type { OutageRisk } from '../../contract/model/nodeOutage.ts';
import type { StepCheck } from '../../contract/operate/operationRoutes.ts';
import type { OperationName } from '../../contract/operate/operations.ts';
import type { ChangePreview } from '../../contract/pages/changePreview.ts';
import type { FleetModel } from '../../domain/fleet/fleetModel.ts';
import { clusterSnapshotOf } from '../../domain/prediction/modelSnapshot.ts';
import { requestedStateOf } from '../../domain/states/haResourceStates.ts';
import { nameText } from '../../domain/text/labels.ts';
import { checkOutage, toOutageInputs } from '../../ha/prediction/checkOutage.ts';
import { quorumAfter } from '../../ha/prediction/quorumAfter.ts';
import { createOutagePredictor, powerOffWarnings } from '../../ha/prediction/storageOutage.ts';
import { quorumLoss } from '../../ha/prediction/withoutQuorum.ts';
import { sentenceFindings, unrankedWarning } from '../preview/releasedFindings.ts';
import { toPreview } from '../preview/toPreview.ts';
import { nodeImpactMessages } from './nodeImpactMessages.ts';
import { stepFindings } from './stepChecks.ts';

/** Describes the impact of rebooting or shutting down a node for the confirmation prompt. */

/** How long a node waits for a guest without HA to shut down, unless the guest's `startup` option sets another timeout. */
const shutdownTimeoutSeconds = 180;

/** What a reboot or shutdown of a node does, as sentences. */
export interface ShutdownEffects {
  readonly lines: readonly string[];
  /** What reaches beyond the node, or outlasts its absence. A preview must not collapse these. */
  readonly outages: readonly string[];
}

/**
 * Returns the sentences that describe what a reboot or shutdown of a node does to its guests, to Ceph and to quorum.
 *
 * @param liveRisks the result of the aggregator's check, which is more recent than the model.
 */
export function nodeShutdownEffects(
  model: FleetModel,
  clusterId: string,
  node: string,
  operation: OperationName,
  liveRisks?: readonly OutageRisk[],
): ShutdownEffects {
  const snapshot = clusterSnapshotOf(model, clusterId);
  const check = snapshot && checkOutage(toOutageInputs(snapshot), node);
  const risks = liveRisks ?? check?.risks ?? [];
  const predicted = predictQuorum(model, clusterId, node);
  const quorumRisk = risks.find(({ kind }) => kind === 'quorum');
  const quorum =
    quorumRisk !== undefined && predicted?.remainsQuorate === true
      ? { remainsQuorate: quorumRisk.certain ? false : null, text: quorumRisk.text }
      : predicted;
  const counts = { managed: 0, notManaged: 0, unknown: 0 };
  for (const id of model.index(clusterId).guestsOn(node)) {
    const guest = model.guest(id);
    if (guest === undefined || guest.template || guest.status === 'stopped') continue;
    const resource = model.resource(model.resourceIdOf(id) ?? '');
    const isIgnored = resource !== undefined && requestedStateOf(resource) === 'ignored';
    counts[isIgnored ? 'notManaged' : guest.haManaged] += 1;
  }
  const { managed, notManaged, unknown } = counts;
  const hasGuests = managed + notManaged + unknown > 0;
  const fencing = model.cluster(clusterId)?.fencing.state;
  const ceph = snapshot === null ? null : createOutagePredictor(snapshot)([node]).ceph;
  const cephWarnings =
    snapshot === null || check === null
      ? []
      : powerOffWarnings(snapshot, { ...check, risks: risks.filter(({ kind }) => kind.startsWith('ceph_')) });
  const canFailOver =
    !risks.some(({ kind, certain, temporary }) => kind === 'ceph_io' && certain && !temporary) &&
    quorum?.remainsQuorate !== false &&
    quorum !== null &&
    fencing !== 'disarmed' &&
    fencing !== 'disarming';
  const outages = [
    ...(predicted?.selfFence === undefined ? [] : [predicted.selfFence]),
    ...(managed === 0 || canFailOver || quorum === null ? [] : haLines(managed, operation, canFailOver)),
  ];
  const lines = [
    ...cephWarnings,
    ...(hasGuests ? [] : [nodeImpactMessages.noRunningGuests()]),
    ...(hasGuests && model.cluster(clusterId)?.mode !== 'standalone'
      ? [nodeImpactMessages.drainFirst()]
      : []),
    ...(managed === 0 ? [] : haLines(managed, operation, canFailOver)),
    ...(notManaged === 0
      ? []
      : [nodeImpactMessages.unmanagedPoweredOff({ count: notManaged, seconds: shutdownTimeoutSeconds })]),
    ...(unknown === 0 ? [] : [nodeImpactMessages.unknownHaGuestsStopped({ count: unknown })]),
    ...(quorum === null ? [] : [quorum.text]),
    ...(ceph !== null && cephWarnings.length === 0 && model.staleReason(clusterId) === null
      ? [nodeImpactMessages.cephContinues()]
      : []),
  ];
  return { lines, outages };
}

/** Returns the preview of powering off a node. The effects' lines are its details, unless the server has no findings. */
export function powerOffPreview(
  check: StepCheck | undefined,
  { lines, outages }: ShutdownEffects,
): ChangePreview {
  const found = stepFindings(check === undefined ? [] : [check]);
  const risks = (check?.risks ?? []).map(({ text }) => text);
  return check?.ranked_findings === undefined
    ? toPreview([...sentenceFindings(unrankedWarning, [...risks, ...lines]), ...found], { vmids: [] })
    : toPreview([...found.slice(0, 1), ...sentenceFindings('outage', outages), ...found.slice(1)], {
        vmids: [],
        notes: lines,
      });
}

/** The extension does not know the datacenter's shutdown policy, so this describes the default, `conditional`. */
function haLines(count: number, operation: OperationName, canFailOver: boolean): string[] {
  if (!canFailOver) return [nodeImpactMessages.haCannotRestart({ count })];
  return [
    operation === 'reboot_node'
      ? nodeImpactMessages.haWaitsForReboot({ count })
      : nodeImpactMessages.haRestartsElsewhere({ count }),
    nodeImpactMessages.shutdownPolicy(),
  ];
}

/** Predicts whether the cluster keeps quorum without the node. Returns `null` for a standalone node. */
function predictQuorum(
  model: FleetModel,
  clusterId: string,
  node: string,
): { readonly remainsQuorate: boolean | null; readonly text: string; readonly selfFence?: string } | null {
  const snapshot = clusterSnapshotOf(model, clusterId);
  if (snapshot?.cluster.mode === 'standalone') return null;
  if (snapshot?.cluster.quorum.state === 'notQuorate')
    return { remainsQuorate: false, text: nodeImpactMessages.noQuorumNow() };
  const offlineNodes = new Set([node]);
  const isCurrent = snapshot !== null && model.staleReason(clusterId) === null;
  const { remainsQuorate, votesAfter, neededVotes } = isCurrent
    ? quorumAfter(snapshot, offlineNodes)
    : { remainsQuorate: null, votesAfter: null, neededVotes: null };
  if (remainsQuorate === null) return { remainsQuorate, text: nodeImpactMessages.quorumUnknown() };
  if (remainsQuorate) return { remainsQuorate, text: nodeImpactMessages.keepsQuorum() };
  const selfFencingNames =
    snapshot === null
      ? []
      : [...quorumLoss(snapshot, offlineNodes).selfFencingNodes].map((name) => nameText(name));
  const loss = nodeImpactMessages.losesQuorum({ votes: votesAfter ?? 0, needed: String(neededVotes) });
  if (selfFencingNames.length === 0) return { remainsQuorate, text: loss };
  const selfFence = nodeImpactMessages.selfFence({ nodes: selfFencingNames.join(', ') });
  return { remainsQuorate, text: `${loss} ${selfFence}`, selfFence };
}
