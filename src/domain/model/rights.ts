import type { Me } from '../../contract/intent/identity.ts';

/** What a server lets the person of a connection change, as it said last. */
export interface Rights {
  readonly connectionName: string;
  /** What a cluster of this server is called on screen, by its key. */
  readonly nameCluster: (key: string) => string;
  /** `false`: the server only reads; `null`: not known yet. */
  readonly isOffered: boolean | null;
  readonly me: Pick<Me, 'permissions' | 'writes_enabled' | 'writable_clusters'> | null;
}
