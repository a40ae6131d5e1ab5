import { changesHaConfig } from '../../../contract/operate/consequences.ts';
import type { OperationStep } from '../../../contract/operate/operationRoutes.ts';
import { orNull } from '../../../http/orNull.ts';
import { parsePrioritizedNodes } from '../../../pve/haConfig.ts';
import type { IntentCluster } from '../clusterAccess.ts';
import type { Previewer } from '../consequences/proposal.ts';
import { guardMove } from '../guards/guardEffects.ts';
import type { Refusal } from '../guards/rules.ts';
import type { HaFacts } from '../probe/clusterFacts.ts';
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
  // The prediction uses the last poll, and omits the moves of a stopped guest or a disarmed cluster.
  const facts = await probe.facts();
  const { vmids, preferred } = preferenceOf(step, facts.ha);
  for (const vmid of vmids.filter((each) => !preferred.includes(facts.guests.get(each)?.node ?? '')))
    for (const node of preferred) {
      const refusal = await guardMove(probe, vmid, node);
      if (refusal !== null) return refusal;
    }
  const { consequences, ha } = await preview(cluster, { guests: [], steps: [step] });
  const isUnpredicted = (code: string): boolean =>
    ha.length === 0 && (code === 'consequences_unknown' || code === 'ha_effect_unknown');
  return (
    consequences.find(
      ({ topic, verdict, code }) => (topic === 'replication' && verdict === 'blocked') || isUnpredicted(code),
    ) ?? null
  );
}

interface PlacementOptions {
  readonly resources?: readonly string[];
  readonly nodes?: readonly { readonly name: string; readonly priority?: number }[];
  readonly group?: string;
  readonly disabled?: boolean;
  readonly nofailback?: boolean;
}

/** Returns the guests that a step assigns to nodes, and those of the nodes that have the highest priority. */
function preferenceOf({ vmid, name, options }: OperationStep, ha: HaFacts) {
  const { resources, nodes, group, disabled, nofailback }: PlacementOptions = options ?? {};
  const listed = nodes ?? parsePrioritizedNodes(ha.groups?.find((row) => row.group === group)?.nodes ?? null);
  const highest = Math.max(...listed.map(({ priority }) => priority ?? 0));
  const sids = resources ?? ha.resources?.flatMap((row) => (row.group === name ? row.sid : [])) ?? [];
  return {
    vmids: vmid === undefined ? sids.map((sid) => Number(sid.split(':')[1])) : [vmid],
    preferred: disabled
      ? []
      : listed.flatMap((node) => (nofailback || (node.priority ?? 0) === highest ? node.name : [])),
  };
}
