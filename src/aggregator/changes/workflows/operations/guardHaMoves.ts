import { guestLabel } from '../../../../contract/guestName.ts';
import { changesHaConfig } from '../../../../contract/operate/consequences.ts';
import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';
import { effectsOf } from '../../../../contract/operate/operations.ts';
import { orNull } from '../../../../http/orNull.ts';
import { parsePrioritizedNodes } from '../../../../pve/haConfig.ts';
import type { Previewer } from '../../checks/consequences/proposal.ts';
import { haSid } from '../../checks/feasibility/haConsequences.ts';
import { guardFailbacks, guardHiddenMoves, guardMove } from '../../checks/guards/replicas/haMoves.ts';
import type { Refusal } from '../../checks/guards/rules.ts';
import type { HaFacts } from '../../facts/cluster/clusterFacts.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { LiveHaRules } from '../../facts/cluster/liveHaRules.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import { migrationCheckMessages } from './migrationCheckMessages.ts';
import type { Subject } from './subject.ts';

interface PreviewAccess {
  readonly cluster: IntentCluster;
  readonly preview?: Previewer | undefined;
}

/** Returns why HA must not make the moves that a step causes besides its own effects. Rejects with `HttpFailure`. */
export async function guardHaMoves(
  step: OperationStep,
  subject: Subject,
  probe: ClusterProbe,
  access: PreviewAccess,
): Promise<Refusal | null> {
  const { operation, vmid, options } = step;
  if (operation === 'arm_ha') return guardFailbacks(probe, {});
  if (operation === 'remove_from_ha' || ('isManaged' in subject && subject.isManaged === false)) return null;
  for (const effect of effectsOf(operation, options))
    if (effect.kind === 'overwriteReplica' && effect.isMigration)
      return guardPartners(probe, subject, effect.target);
  const turnsFailbackOn = options?.failback === true;
  const mayFailBack = turnsFailbackOn || operation === 'start' || options?.state === 'started';
  return (
    (mayFailBack ? await guardFailbacks(probe, { vmid, turnsFailbackOn }) : null) ??
    guardConfigMoves(step, probe, access)
  );
}

/** HA migrates the guests of a positive affinity rule together. If the rules are unreadable, that can be any HA guest. */
async function guardPartners(
  probe: ClusterProbe,
  { kind, vmid, node }: Subject,
  target: string,
): Promise<Refusal | null> {
  const facts = await probe.facts();
  const partners =
    facts.ha.rules === null
      ? [...facts.guests.values()].flatMap((guest) =>
          guest.node === node && guest.haState ? guest.vmid : [],
        )
      : new LiveHaRules(facts).colocatedWith(haSid(kind ?? 'qemu', vmid ?? 0)).map(vmidOfSid);
  for (const partner of partners) {
    const refusal = await guardMove(probe, partner, target);
    if (refusal !== null)
      return {
        ...refusal,
        message: migrationCheckMessages.partnerBlocked({
          guest: guestLabel({ vmid: partner }),
          reason: refusal.message,
        }),
      };
  }
  return null;
}

const vmidOfSid = (sid: string): number => Number(sid.split(':')[1]);

/** The preview applies the guards to the moves that it predicts for a change of HA's configuration. */
async function guardConfigMoves(
  step: OperationStep,
  probe: ClusterProbe,
  { cluster, preview }: PreviewAccess,
): Promise<Refusal | null> {
  if (preview === undefined || !changesHaConfig(step)) return null;
  // A guest that HA stops or releases does not move.
  if ((step.options?.state ?? 'started') !== 'started' && step.operation === 'set_ha_state') return null;
  const hidden = await guardHiddenMoves(probe);
  if (hidden !== null) return hidden;
  // A prediction is expensive, and only a replication job can make a move unsafe.
  if ((await orNull(probe.replicationJobs()))?.length === 0) return null;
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
    vmids: vmid === undefined ? sids.map(vmidOfSid) : [vmid],
    preferred: disabled
      ? []
      : listed.flatMap((node) => (nofailback || (node.priority ?? 0) === highest ? node.name : [])),
  };
}
