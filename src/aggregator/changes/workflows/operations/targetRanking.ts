import type { PlacementFinding, PlacementTopic } from '../../../../ha/localResources/placementQuery.ts';

/** Orders the targets of a migration, for the list of choices and for a drain. */

/** A target with the result of its placement check. */
export interface CheckedTarget {
  readonly node: string;
  readonly findings: readonly PlacementFinding[];
  /** Negative when the guest does not fit, and `null` when not reported. */
  readonly freeMemoryBytes: number | null;
}

/** Missing information on these topics can leave a guest stopped on the target, or harm the guests there. */
const riskyTopics: ReadonlySet<PlacementTopic> = new Set<PlacementTopic>([
  'config',
  'storageState',
  'storageSpace',
  'replicationJob',
  'guestState',
  'device',
  'cpu',
  'memory',
]);

/** Returns whether a finding is a risk that only the user may accept. */
export function isRisk({ level, topic }: PlacementFinding): boolean {
  return level === 'warning' || (level === 'unknown' && riskyTopics.has(topic));
}

/** Returns whether a finding is a risk or something that could not be checked. */
export function isRiskOrUnknown({ level }: PlacementFinding): boolean {
  return level === 'warning' || level === 'unknown';
}

/** Returns whether a finding says that the guest could not simply move back. */
export function hindersReturn({ level, topic }: PlacementFinding): boolean {
  return level === 'note' && topic === 'nodeVersion';
}

/** Sorts targets with the best first: allowed, without risks, fully checked, with a way back, with a replica, with more free memory. */
export function rankTargets<Target extends CheckedTarget>(targets: readonly Target[]): Target[] {
  const ranked = targets.map((target) => ({ target, penalties: penaltiesOf(target) }));
  ranked.sort(
    (a, b) => a.penalties.map((value, index) => value - (b.penalties[index] ?? 0)).find(Boolean) ?? 0,
  );
  return ranked.map(({ target }) => target);
}

function penaltiesOf({ findings, freeMemoryBytes }: CheckedTarget): number[] {
  return [
    findings.some(({ level }) => level === 'blocker'),
    findings.some(isRisk),
    findings.some(isRiskOrUnknown),
    findings.some(hindersReturn),
    !findings.some(({ level, topic }) => level === 'note' && topic === 'replica'),
    -(freeMemoryBytes ?? 0),
  ].map(Number);
}
