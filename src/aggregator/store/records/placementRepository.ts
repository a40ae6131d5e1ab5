/** The interface for storing the last known requirements of guests and capabilities of nodes. */

/** The last known requirements of a guest, or capabilities of a node. */
export interface PlacementRow {
  /** `guest/<vmid>` or `node/<name>`. */
  readonly subject: string;
  readonly readAtMs: number;
  /** A JSON value. It is `null` if the stored text is not valid JSON. */
  readonly value: unknown;
}

/** Stores the inputs of the placement check, so that predictions are available right after a restart. */
export interface PlacementRepository {
  /** Deletes all rows older than `sinceMs`, in every cluster, and returns this cluster's remaining rows. */
  load(cluster: string, sinceMs: number): Promise<PlacementRow[]>;
  save(cluster: string, rows: readonly PlacementRow[], removedSubjects: readonly string[]): Promise<void>;
}
