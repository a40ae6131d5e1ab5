import { pveApi } from '../../../../pve/api/pveApi.ts';
import type { ClusterApi } from '../clusterAccess.ts';

/** Reads the tag restrictions from the datacenter options. */

/** The tag restrictions that the datacenter options impose on a token. */
export interface TagRules {
  /** Whether the token may set tags that are not listed. */
  readonly allowsAnyTag: boolean;
  /** Tags that are reserved for administrators. */
  readonly registered: ReadonlySet<string>;
  /** Tags that the token may always set. */
  readonly allowed: ReadonlySet<string>;
  /** Whether the token may set any tag (`Sys.Modify`). */
  readonly isAdministrator: boolean;
}

/** Reads the tag restrictions. Rejects with `HttpFailure`. */
export async function readTagRules(api: Pick<ClusterApi, 'get'>): Promise<TagRules> {
  const { allowsAnyTag, registered, allowed } = (await pveApi.options.read(api)).tags;
  const permissions = allowsAnyTag && registered.size === 0 ? null : await pveApi.permissions.read(api);
  return {
    allowsAnyTag,
    registered,
    allowed,
    isAdministrator: permissions?.get('/')?.has('Sys.Modify') === true,
  };
}
