import { plainText } from '../../base/text.ts';
import type { HaResource } from '../../contract/model/placement.ts';
import type { ResourceOutcome } from '../../contract/model/whatIf.ts';
import type { MapBlock } from '../../contract/pages/clusterMap.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { stateView } from '../../domain/states/states.ts';
import { nameText } from '../../domain/text/labels.ts';
import { isFailingOutcome } from '../../ha/prediction/failingOutcomes.ts';
import { clusterMap, whatIfLabel } from './clusterMap.ts';
import type { GuestChange } from './mapChanges.ts';
import { mapMessages as messages } from './mapMessages.ts';

/** Builds the map of the live cluster. During a failover or a migration by HA, it shows where each guest is going. */
export function liveMap(model: FleetModel, entry: ClusterEntry, { isCompact = false } = {}): MapBlock {
  const guests = new Map<number, GuestChange>();
  const outcomes = model.recoveryPrediction(entry.id)?.outcomes;
  const isCurrent = model.staleReason(entry.id) === null;
  for (const id of isCurrent ? model.index(entry.id).ids.ha : []) {
    const resource = model.resource(id);
    if (resource?.vmid == null) continue;
    const change = model.isOffline(entry.id, resource.node)
      ? failoverOf(outcomes?.get(resource.sid))
      : migrationOf(resource);
    if (change !== null) guests.set(resource.vmid, change);
  }
  return clusterMap(
    model,
    entry,
    {
      isPrediction: false,
      guests,
      button: (node) =>
        entry.record.mode === 'standalone' || model.isOffline(entry.id, node)
          ? null
          : {
              label: isCompact ? messages.whatIf() : whatIfLabel(model, entry.id),
              action: { kind: 'whatIf', id: model.nodeId(entry.id, node) },
            },
    },
    isCompact,
  );
}

function failoverOf(predicted: ResourceOutcome | undefined): GuestChange | null {
  if (predicted === undefined) return null;
  const { outcome, to } = predicted;
  const reason = plainText(predicted.reason ?? '', 200);
  if (isFailingOutcome(outcome))
    return { state: stateView(messages.staysDown, 'fail', 'circle-slash', reason), to: null };
  if (outcome !== 'recovers' || to === null) return null;
  const label = messages.willRestart.message({ node: nameText(to) });
  return { state: stateView(label, 'busy', 'debug-restart', reason), to };
}

function migrationOf({ crmState, target }: HaResource): GuestChange | null {
  if (target === null || (crmState !== 'migrate' && crmState !== 'relocate')) return null;
  const label = messages.moving.message({ node: nameText(target) });
  return { state: stateView(label, 'busy', 'arrow-swap', ''), to: target };
}
