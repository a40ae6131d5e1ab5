import type { Me } from '../../contract/intent/identity.ts';

/** The user's write permissions on a connection's server, as last reported. */
export interface WritePermissions {
  readonly connectionName: string;
  /** Returns the display name for one of the server's cluster keys. */
  readonly clusterNameOf: (key: string) => string;
  /** Whether the server supports changes at all; `null` if not known yet. */
  readonly supportsChanges: boolean | null;
  readonly me:
    | (Pick<Me, 'permissions' | 'grants' | 'writes_enabled' | 'writable_clusters' | 'is_demo'> &
        Partial<Pick<Me, 'guarded_actions' | 'works_alone'>>)
    | null;
}

/** Whether a server frees space, edits jobs and reports optional privileges. It gained these together. */
export function supportsRemedies(permissions: WritePermissions | undefined): boolean {
  return permissions?.me?.guarded_actions?.includes('delete_volumes') === true;
}

/** Whether a server can set retentions, and delete the older backups of existing guests. */
export function supportsRetention(permissions: Parameters<typeof supportsRemedies>[0]): boolean {
  return permissions?.me?.guarded_actions?.includes('set_retention') === true;
}
