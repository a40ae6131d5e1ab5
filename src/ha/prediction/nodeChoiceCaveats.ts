import type { HaRule } from '../../contract/model/placement.ts';
import { sanitizeName } from '../checks/formatNames.ts';
import { missingDataMessages } from '../checks/missingDataMessages.ts';
import type { ClusterSnapshot } from './clusterSnapshot.ts';
import { failbackCaveats } from './reportedFailback.ts';
import { schedulerCaveats } from './reportedLoad.ts';

/**
 * Returns the reasons why HA may choose a different eligible node than the predicted one. They do not affect whether
 * an eligible node exists.
 */
export function nodeChoiceCaveats(snapshot: ClusterSnapshot): string[] {
  return [
    ...schedulerCaveats(snapshot),
    ...failbackCaveats(snapshot),
    ...snapshot.rules.filter(isNegativeNodeAffinityRule).map(negativeNodeAffinityCaveat),
  ];
}

/**
 * Returns whether this is an enabled negative node affinity rule (Proxmox VE 9.2). Such rules are parsed, but their
 * effect is not fully modeled.
 */
export function isNegativeNodeAffinityRule({ disabled, kind, affinity }: HaRule): boolean {
  return disabled !== true && kind === 'nodeAffinity' && affinity === 'negative';
}

/** Returns the caveat for a negative node affinity rule. */
export function negativeNodeAffinityCaveat({ name }: HaRule): string {
  return missingDataMessages.avoidanceUnsupported({ rule: sanitizeName(name) });
}
