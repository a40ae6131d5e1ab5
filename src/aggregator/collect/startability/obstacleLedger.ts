import * as z from 'zod';
import { deepEqual } from '../../../base/deepEqual.ts';
import {
  type GuestObstacle,
  groupObstacles,
  obstacleId,
  obstaclesByGuest,
  type StartObstacle,
  startObstacleSchema,
} from '../../../contract/model/guests/startObstacle.ts';

export const savedObstaclesSchema = z.object({
  startObstacles: z.array(startObstacleSchema).catch([]),
  obstaclesSinceMs: z.record(z.string(), z.number()).catch({}),
  workingBridges: z.array(z.string()).catch([]),
  nonEmptyListings: z.array(z.string()).catch([]),
});
export type SavedObstacles = z.infer<typeof savedObstaclesSchema>;

/** Stores the confirmed obstacles of a cluster's guests, and when each was found. */
export class ObstacleLedger {
  #byVmid = new Map<number, readonly GuestObstacle[]>();
  #grouped: StartObstacle[] = [];
  #sinceMs: Record<string, number> = {};
  /** The bridges with which a guest has started although Proxmox does not list them. */
  #workingBridges = new Set<string>();

  /** The obstacles to report. */
  get reported(): StartObstacle[] {
    return this.#grouped.filter((obstacle) => !this.#workingBridges.has(obstacleId(obstacle)));
  }

  /** The guests that have an obstacle, including a bridge that works. */
  get vmids(): number[] {
    return [...this.#byVmid.keys()];
  }

  of(vmid: number): readonly GuestObstacle[] {
    return this.#byVmid.get(vmid) ?? [];
  }

  /** Returns when the newest reported obstacle of a guest was found, or `undefined` if it has none. */
  newestMs(vmid: number): number | undefined {
    const ids = this.of(vmid)
      .map(obstacleId)
      .filter((id) => !this.#workingBridges.has(id));
    return ids.length === 0 ? undefined : Math.max(...ids.map((id) => this.#sinceMs[id] ?? 0));
  }

  set(vmid: number, obstacles: readonly GuestObstacle[]): void {
    if (obstacles.length === 0) this.#byVmid.delete(vmid);
    else this.#byVmid.set(vmid, obstacles);
  }

  /** Returns the bridges that a guest was already reported to lack when it started. */
  bridgesMissingAt(vmid: number, startMs: number): string[] {
    return this.of(vmid)
      .flatMap((obstacle) => (obstacle.cause === 'bridge' ? obstacleId(obstacle) : []))
      .filter((id) => !this.#workingBridges.has(id) && (this.#sinceMs[id] ?? startMs) < startMs);
  }

  /** Stops reporting these bridges. One that is defined outside `/etc/network/interfaces` works, but is not listed. */
  markAsWorking(ids: readonly string[]): void {
    for (const id of ids) this.#workingBridges.add(id);
  }

  /** Applies the changes since the last call. Returns whether {@link reported} differs from `before`. */
  commit(before: readonly StartObstacle[], nowMs: number): boolean {
    this.#grouped = groupObstacles(this.#byVmid);
    const ids = this.#grouped.map(obstacleId);
    this.#sinceMs = Object.fromEntries(ids.map((id) => [id, this.#sinceMs[id] ?? nowMs]));
    this.#workingBridges = new Set(ids.filter((id) => this.#workingBridges.has(id)));
    return !deepEqual(before, this.reported);
  }

  save(): Omit<SavedObstacles, 'nonEmptyListings'> {
    return {
      startObstacles: this.#grouped,
      obstaclesSinceMs: this.#sinceMs,
      workingBridges: [...this.#workingBridges],
    };
  }

  restore({ startObstacles, obstaclesSinceMs, workingBridges }: SavedObstacles): void {
    this.#grouped = startObstacles;
    this.#byVmid = obstaclesByGuest(startObstacles);
    this.#sinceMs = obstaclesSinceMs;
    this.#workingBridges = new Set(workingBridges);
  }
}
