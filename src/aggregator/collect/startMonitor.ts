/** A storage of a node, as the resource list shows it. */
export interface ListedStorage {
  readonly storage: string;
  readonly node: string;
  readonly type: string | null;
  readonly shared: boolean | null;
  readonly available: boolean;
  readonly content: readonly string[];
}

/** The content types that hold what a guest needs. */
export type NeededContent = 'images' | 'rootdir' | 'iso' | 'snippets';

/** What monitoring and the checks of changes tell each other. */
export interface StartMonitor {
  /** Returns whether a volume of a type has been seen on a storage. An empty list then means a deletion. */
  hasListed(storage: ListedStorage, content: NeededContent): boolean;
  /** Checks a guest again, with new lists of these storages. */
  recheck(vmid: number, storages: readonly string[]): void;
}
