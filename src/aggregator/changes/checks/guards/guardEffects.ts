import type { Effect } from '../../../../contract/operate/effects.ts';
import { distinct, type ExplainedFinding } from '../../../../contract/operate/findingCatalog.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { effectStopWarnings } from '../feasibility/stopWarnings.ts';
import { advice, blocked, type CheckResult, warning } from '../findings/checkResult.ts';
import { toNewJob } from './backups/jobEdit.ts';
import { guardScheduledBackups } from './backups/jobRules.ts';
import { guardJobEdit, guardRetention } from './backups/retentionRules.ts';
import { guardBoot } from './duplicates/guardBoot.ts';
import { guardFormerNode, guardLostNode } from './duplicates/lostNodeRules.ts';
import { guardRun } from './duplicates/runRules.ts';
import { readEffectOutages } from './effectOutages.ts';
import { guardDiskRemoval } from './guestData/movedDiskRules.ts';
import { nodeWorkRules, snapshotWorkRules } from './otherWorkRules.ts';
import { stopRules } from './ownGuest.ts';
import { guardDepartures, guardFailbacks, guardReturns, guardShutdownMoves } from './replicas/haMoves.ts';
import { guardNewReplica, guardReplicaOverwrite, guardReplicaRemoval } from './replicas/replicaRules.ts';
import { firstRefusal, type Refusal } from './rules.ts';

/** The entry to the safety rules, for operations, documents, approval requests and commands for root. */

/** The guest or node that a change acts on. */
export interface EffectSubject {
  readonly kind: 'qemu' | 'lxc' | null;
  readonly vmid: number | null;
  readonly node: string | null;
  readonly name?: string | null;
}

/** Returns why a change with these effects is unsafe, or `null`. Rejects with `HttpFailure`, and if the store fails. */
export async function guardEffects(
  effects: readonly Effect[],
  subject: EffectSubject,
  probe: ClusterProbe,
): Promise<Refusal | null> {
  for (const effect of effects) {
    const refusal = await guardEffect(effect, subject, probe);
    if (refusal !== null) return refusal;
  }
  return null;
}

/**
 * Like {@link guardEffects}, for a plan. Returns the blocker, or else the warnings about a stop and the rules that could not check.
 *
 * @param stoppedVmids the guests that the plan stops first.
 */
export async function effectFindings(
  effects: readonly Effect[],
  subject: EffectSubject,
  probe: ClusterProbe,
  stoppedVmids?: ReadonlySet<number>,
): Promise<CheckResult[]> {
  const unchecked: ExplainedFinding[] = [];
  const refusal = await guardEffects(effects, subject, probe.collecting(unchecked));
  if (refusal !== null) return [blocked(refusal.code, refusal.message)];
  const { stops, users } = await readEffectOutages(probe, effects, subject, stoppedVmids);
  return [
    ...(users ?? []).map((finding) => warning('serves_storage', finding)),
    ...(stops ?? []).map((stop) =>
      warning(stop.rank === 'loses_data' ? 'disk_missing' : 'cannot_start', stop),
    ),
    ...distinct(unchecked).map((finding) => (finding.risk ? warning : advice)('not_checked', finding)),
  ];
}

async function guardEffect(
  effect: Effect,
  { kind, vmid, node, name = null }: EffectSubject,
  probe: ClusterProbe,
): Promise<Refusal | null> {
  const { api } = probe;
  // Its risks are decided by `nodes/outageGuard.ts`, together with the claim of the node.
  if (effect.kind === 'takeNodeAway')
    return (
      (await firstRefusal(nodeWorkRules, {
        node,
        update: (await api.readWorkInProgress?.())?.runningUpdate,
      })) ?? guardShutdownMoves(probe, node ?? '')
    );
  if (effect.kind === 'bootNode') return guardBoot(probe, node ?? '', effect);
  if (effect.kind === 'returnNode') return guardFailbacks(probe, { returningNode: node ?? '' });
  if (effect.kind === 'switchMaintenance')
    return (effect.action === 'enable' ? guardDepartures : guardReturns)(probe, node ?? '');
  if (effect.kind === 'changeRetention') return guardRetention(probe, effect.job, effect.retention);
  if (kind === null || vmid === null) throw new Error(`${effect.kind} needs a guest`);
  const guest = { kind, vmid, node: node ?? '', name };
  switch (effect.kind) {
    case 'runGuest':
      return (
        (await (effect.movedFrom === undefined
          ? guardFormerNode(probe, vmid)
          : guardLostNode(api, effect.movedFrom))) ?? guardRun(probe, vmid, effect)
      );
    case 'stopGuest':
      return firstRefusal(stopRules, { probe, guest });
    case 'restartGuest': {
      // Unlike a stop, the change promises that the guest comes back.
      const loss = (await effectStopWarnings(probe, [effect], guest)).find(
        ({ rank }) => rank === 'loses_data',
      );
      return loss === undefined ? null : { code: 'disk_missing', message: loss.explanation };
    }
    case 'interruptGuest':
      return null;
    case 'removeSnapshot':
      return firstRefusal(snapshotWorkRules, { ...effect, request: await api.findOpenRequest?.(vmid) });
    case 'removeDisk':
      return guardDiskRemoval(probe, guest, effect.disk);
    case 'scheduleBackups':
      return guardScheduledBackups(probe, guest, effect.by);
    case 'createBackupJob':
      return guardJobEdit(probe, { before: undefined, after: toNewJob(effect.job, [vmid]) });
    case 'createReplica':
      return guardNewReplica(probe, guest, effect.target);
    case 'overwriteReplica':
      return guardReplicaOverwrite(probe, guest, effect);
    case 'removeReplica':
      return guardReplicaRemoval(probe, guest, effect.target);
  }
}
