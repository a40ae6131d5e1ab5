import { parsePropertyString } from '../../../base/propertyString.ts';
import { parsePermissions } from '../../../pve/permissions.ts';
import { isJsonObject, type RawRow } from '../../../pve/values.ts';
import type { ClusterApi } from '../clusterAccess.ts';
import { parseTags } from '../guest/tags.ts';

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
  const data = await api.get('/cluster/options');
  const options: RawRow = isJsonObject(data) ? data : {};
  const access = options['user-tag-access'];
  const policy = isJsonObject(access)
    ? access['user-allow']
    : parsePropertyString(String(access ?? '')).pairs.get('user-allow');
  const allowsAnyTag = policy === undefined || policy === 'free';
  const registered = parseTagSet(options['registered-tags']);
  const permissions =
    allowsAnyTag && registered.size === 0 ? null : parsePermissions(await api.get('/access/permissions'));
  return {
    allowsAnyTag,
    registered,
    allowed: parseTagSet(options['allowed-tags']),
    isAdministrator: permissions?.get('/')?.has('Sys.Modify') === true,
  };
}

/** Parses tags given as an array or as a configuration string. */
function parseTagSet(value: unknown): ReadonlySet<string> {
  return new Set(
    Array.isArray(value) ? value.map(String) : typeof value === 'string' ? parseTags(value) : [],
  );
}
