/** One storage of a simulated cluster, with its usage. */
export interface SimStorage {
  readonly storage: string;
  readonly type: string;
  readonly content: string;
  readonly shared: boolean;
  /** The nodes on which the storage is available; null for all nodes. */
  readonly nodes: readonly string[] | null;
  readonly totalBytes: number;
  /** The size on the nodes where it depends on a pool. */
  totalBytesByNode?: Map<string, number>;
  /** Unused space that the file system does not report as available. */
  reservedBytes?: number;
  /** The file system that a directory was on until `untilMs`, as its history on that node shows it. */
  formerMount?: {
    readonly node: string;
    readonly untilMs: number;
    readonly total: number;
    readonly used: number;
  };
  /** Whether no node can reach it, so that the resource list has no status for it. */
  isUnreachable?: boolean;
  /** Whether its user on a backup server lacks Datastore.Prune. */
  deniesPruning?: boolean;
  /** The VMIDs whose groups on a backup server are visible, but belong to another user. */
  foreignVmids?: readonly number[];
  /** Used space by node name. A shared storage has one entry, whose key is the empty string. */
  readonly usedBytes: Map<string, number>;
  /** Further keys of the storage configuration (path, pool, server …). */
  readonly configuration: Record<string, string | number>;
}

/** Returns the size of a storage as one node sees it. */
export function totalBytesOn(storage: SimStorage, node: string): number {
  return storage.totalBytesByNode?.get(node) ?? storage.totalBytes;
}

/** Whether a node has the storage. */
export function isOnNode({ nodes }: SimStorage, node: string): boolean {
  return nodes === null || nodes.includes(node);
}

const volumeTypes: Readonly<Record<string, string>> = { images: 'vm-vol', rootdir: 'ct-vol' };

/** Whether a storage takes a type of content. `images` stands for the disks of VMs, and not for their saved states. */
export function takesContent({ content }: Pick<SimStorage, 'content'>, type: string): boolean {
  return content.split(',').some((allowed) => allowed === type || allowed === volumeTypes[type]);
}
