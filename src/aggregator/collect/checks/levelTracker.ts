import * as z from 'zod';
import { deepEqual } from '../../../base/deepEqual.ts';
import type { FleetRecords } from '../../../contract/model/fleet.ts';
import type { ClusterNode } from '../../../contract/model/node.ts';
import { usedMemoryBytes } from '../../../contract/model/nodeMemory.ts';
import { arePoolsPending } from '../../../contract/model/storage/diskCondition.ts';
import type { ClusterStorage } from '../../../contract/model/storage/storage.ts';
import { fullnessOf } from '../../../contract/model/storage/storageRisk.ts';
import type { EffectiveLevels, UsageLevels } from '../../../contract/model/thresholds.ts';
import { storageNameOf } from '../../../contract/model/unlistedObjects.ts';
import { diskUsageRatio, levelsOf, usageLevel } from '../../../contract/model/usageLevel.ts';
import { minOverloadMs } from '../../../domain/alarms/rules/capacityAlarms.ts';
import type { ClusterThresholds } from '../fleetThresholds.ts';
import { nodeThresholds, storageThresholds } from '../fleetThresholds.ts';

/** Applies overrides and hysteresis to the usage levels of nodes and storages. */

/** A level ends this many percentage points below its threshold. */
const hysteresisPoints = 3;

/** Lowers the levels that were reached, so that a usage close to a threshold does not start and end alarms. */
export function withHysteresis(
  { warning, critical }: UsageLevels,
  reached: 'warning' | 'critical' | null,
): UsageLevels {
  const lower = (percent: number): number => Math.max(percent / 2, percent - hysteresisPoints);
  return {
    warning: reached === null ? warning : lower(warning),
    critical: reached === 'critical' && critical !== null ? lower(critical) : critical,
  };
}

/** The levels that were reached, by record, usage and threshold. `held` is the level whose alarm was raised. */
export const reachedLevelsSchema = z.record(
  z.string(),
  z.object({
    level: z.enum(['warning', 'critical']),
    sinceMs: z.number(),
    held: z.enum(['warning', 'critical']).nullable(),
  }),
);
type ReachedLevels = z.infer<typeof reachedLevelsSchema>;

type Usage = readonly [
  name: keyof EffectiveLevels,
  ratio: number | null,
  levels: UsageLevels,
  delayMs?: number,
];

/** Adds the effective levels to records, so that the rules stay stateless and all clients agree. */
export class LevelTracker {
  #reached: ReachedLevels = {};

  save(): { levels: ReachedLevels } {
    return { levels: this.#reached };
  }

  restore({ levels }: { levels: ReachedLevels }): void {
    this.#reached = levels;
  }

  /** Returns the records with their levels. A level is kept while its usage is unknown. */
  apply(records: FleetRecords, thresholds: ClusterThresholds, nowMs: number): FleetRecords {
    if (records.clusters[0]?.sections.resources.readAtMs == null || records.nodes.length === 0)
      return records;
    const before = this.#reached;
    const unlisted = records.clusters[0].unlisted?.storages ?? [];
    this.#reached = Object.fromEntries(
      Object.entries(before).filter(([key]) => unlisted.some((name) => name === storageNameOf(key))),
    );
    const withLevels = <T extends ClusterNode | ClusterStorage>(record: T, usages: readonly Usage[]): T => {
      const levels: EffectiveLevels = {};
      for (const [name, ratio, configured, delayMs = 0] of usages) {
        // A changed threshold applies without hysteresis.
        const key = `${record.id} ${name} ${configured.warning} ${configured.critical}`;
        const last = before[key];
        const level = usageLevel(ratio, withHysteresis(configured, last?.held ?? null));
        if (ratio === null && last !== undefined) this.#reached[key] = last;
        if (level !== null) {
          const sinceMs = last?.level === level ? last.sinceMs : nowMs;
          const isHeld = Math.abs(nowMs - sinceMs) >= delayMs || last?.held === 'critical';
          this.#reached[key] = { level, sinceMs, held: isHeld ? level : (last?.held ?? null) };
        }
        const effective = withHysteresis(configured, this.#reached[key]?.held ?? null);
        if (!deepEqual(effective, levelsOf({}, name, thresholds))) levels[name] = effective;
      }
      return Object.keys(levels).length === 0 ? record : { ...record, levels };
    };
    const pendingNodes = records.nodes.filter(({ diskHealth }) => arePoolsPending(diskHealth));
    return {
      ...records,
      nodes: records.nodes.map((node) => {
        const { cpu, memory, systemDisk } = nodeThresholds(thresholds, node.name);
        const usedBytes = usedMemoryBytes(node);
        return withLevels(node, [
          ['cpu', node.cpuRatio, cpu, minOverloadMs],
          [
            'memory',
            usedBytes === null || !node.maxMemoryBytes ? null : usedBytes / node.maxMemoryBytes,
            memory,
            minOverloadMs,
          ],
          ['systemDisk', diskUsageRatio(node.diskBytes, node.maxDiskBytes), systemDisk],
        ]);
      }),
      storages: records.storages.map((storage) => {
        const levels = storageThresholds(thresholds, storage);
        const isPending =
          storage.type === 'zfspool' && pendingNodes.some(({ name }) => name === storage.node);
        return withLevels(storage, [
          ['storage', isPending ? null : fullnessOf(storage), levels],
          ['metadata', storage.metadataRatio, levels],
        ]);
      }),
    };
  }
}
