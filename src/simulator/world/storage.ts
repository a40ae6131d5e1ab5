/** One storage of a simulated cluster, with its usage. */
export interface SimStorage {
  readonly storage: string;
  readonly type: string;
  readonly content: string;
  readonly shared: boolean;
  /** Nodes that have it; all of them when null. */
  readonly nodes: readonly string[] | null;
  readonly totalBytes: number;
  /** Used part by node name; a shared storage has one entry under the empty name. */
  readonly usedBytes: Map<string, number>;
  /** Further keys of the storage configuration (path, pool, server …). */
  readonly configuration: Record<string, string | number>;
}

/** Whether a node has the storage. */
export function isOnNode({ nodes }: SimStorage, node: string): boolean {
  return nodes === null || nodes.includes(node);
}
