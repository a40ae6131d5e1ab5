import { sidLabel } from '../../../../contract/guestName.ts';
import { explain, type RankedMessage } from '../../../../contract/operate/findingCatalog.ts';
import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';
import { actsOn } from '../../../../contract/operate/operations.ts';
import { type PredictedMove, predictChange } from '../../../../ha/checks/predictChange.ts';
import type { ClusterSnapshot } from '../../../../ha/prediction/clusterSnapshot.ts';
import { guestsBySid } from '../../../../ha/prediction/guestIds.ts';
import { haMessageFields } from '../feasibility/haConsequences.ts';
import { blocked, type CheckResult, type HaEffect, warning } from '../findings/checkResult.ts';
import { checkMessages } from '../findings/findingMessages.ts';
import { haEffectMessages as messages } from './haEffectMessages.ts';

/** Predicts what HA will do once its configuration has changed. */

export interface HaReaction {
  readonly moves: readonly PredictedMove[];
  readonly effects: readonly HaEffect[];
  readonly findings: readonly CheckResult[];
}

/** @param steps the changes to the HA configuration that lead from one snapshot to the other. */
export function predictHaReaction(
  before: ClusterSnapshot,
  after: ClusterSnapshot,
  steps: readonly OperationStep[],
  nowMs: number,
): HaReaction {
  if (steps.length === 0) return { moves: [], effects: [], findings: [] };
  const { moves, uncertainty, added, resolved } = predictChange(
    { snapshot: before, staleReason: null, nowMs, disarmedLimitMs: Number.POSITIVE_INFINITY },
    after,
  );
  // Proxmox refuses only the rule that completes a conflict. The rules before it would move guests unannounced.
  const written = new Set(steps.flatMap(({ operation, name }) => (actsOn(operation, 'rule') ? name : [])));
  const conflicts = added
    .filter(
      ({ code, subjects }) => code === 'rule-infeasible' && subjects.rules.some((name) => written.has(name)),
    )
    .map(({ title, nextStep }) => blocked('ha_rule_conflict', messages.ruleRefused({ title, nextStep })));
  if (conflicts.length > 0) return { moves: [], effects: [], findings: conflicts };
  const isDeferred = moves.length > 0 && before.cluster.fencing.state === 'disarmed';
  return {
    moves,
    effects: [
      ...(isDeferred ? [haEffect('', messages.movesDeferred.ranked())] : []),
      ...moves.map(describeMove),
      ...(moves.length === 0 && uncertainty === null ? [haEffect('', messages.noMoves.ranked())] : []),
      ...powerChanges(before, after),
      ...resolved.map(({ title }) => haEffect('', messages.resolvedFinding.ranked({ title }))),
    ],
    findings: [
      ...(uncertainty === null
        ? []
        : [warning('ha_effect_unknown', explain(checkMessages.haUnchecked.finding(), uncertainty))]),
      // The first HA guest makes the checks list all others, which are no worse off.
      ...added
        .filter(({ code }) => code !== 'unmanaged-guests')
        .map(({ title, explanation }) =>
          warning('ha_finding', messages.newFinding.finding({ title, explanation })),
        ),
    ],
  };
}

/** @param sid the affected HA resource; empty for the cluster. */
export function haEffect(sid: string, message: RankedMessage): HaEffect {
  return { subject: 'resource', id: sid, effect: 'changed', ...haMessageFields(message) };
}

function describeMove({ resource, to, isTargetUncertain, blocker }: PredictedMove): HaEffect {
  const { sid, name, kind, node } = resource;
  const params = { guest: sidLabel(sid, name), from: node ?? '', to };
  if (blocker !== null) return haEffect(sid, messages.moveFails.ranked({ ...params, reason: blocker }));
  const certain = kind === 'ct' ? messages.restarts : messages.migrates;
  return haEffect(sid, (isTargetUncertain ? messages.migratesSomewhere : certain).ranked(params));
}

function powerChanges(before: ClusterSnapshot, after: ClusterSnapshot): HaEffect[] {
  return after.resources.flatMap(({ sid, name }) => {
    const statusIn = ({ guests }: ClusterSnapshot) => guestsBySid(guests).get(sid)?.status ?? 'stopped';
    if (statusIn(before) === statusIn(after)) return [];
    const describe = statusIn(after) === 'running' ? messages.starts : messages.stops;
    return haEffect(sid, describe.ranked({ guest: sidLabel(sid, name) }));
  });
}
