import { changesHaConfig } from '../../../contract/operate/consequences.ts';
import type { OperationStep } from '../../../contract/operate/operationRoutes.ts';
import { orNull } from '../../../http/orNull.ts';
import type { IntentCluster } from '../clusterAccess.ts';
import type { Previewer } from '../consequences/proposal.ts';
import type { Refusal } from '../guards/rules.ts';
import type { ClusterProbe } from '../probe/clusterProbe.ts';

/** Returns why HA must not make the moves that a change of its configuration causes. The preview applies their guards. */
export async function guardHaMoves(
  step: OperationStep,
  probe: ClusterProbe,
  { cluster, preview }: { readonly cluster: IntentCluster; readonly preview?: Previewer | undefined },
): Promise<Refusal | null> {
  if (preview === undefined || !changesHaConfig(step) || step.operation === 'remove_from_ha') return null;
  // A prediction is expensive, and only a disabled job can make a move unsafe.
  if ((await orNull(probe.replicationJobs()))?.every(({ disable }) => !disable)) return null;
  const { consequences, ha } = await preview(cluster, { guests: [], steps: [step] });
  const isUnpredicted = (code: string): boolean =>
    ha.length === 0 && (code === 'consequences_unknown' || code === 'ha_effect_unknown');
  return (
    consequences.find(
      ({ topic, verdict, code }) => (topic === 'replication' && verdict === 'blocked') || isUnpredicted(code),
    ) ?? null
  );
}
