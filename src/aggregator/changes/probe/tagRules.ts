import { parsePermissions } from '../../../pve/permissions.ts';
import { parsePropertyString } from '../../../pve/propertyString.ts';
import { isRow, type RawRow } from '../../../pve/values.ts';
import { tagsIn } from '../guest/tags.ts';
import type { ClusterApi } from '../intentCluster.ts';

/** What the options of a datacenter let a token do with tags. */
export interface TagRules {
  /** Whether it may set tags that nobody listed. */
  readonly isFree: boolean;
  /** Tags that are kept to administrators. */
  readonly registered: ReadonlySet<string>;
  /** Tags that it may set in any case. */
  readonly allowed: ReadonlySet<string>;
  /** Whether it may set all of them (`Sys.Modify`). */
  readonly isAdministrator: boolean;
}

/** Reads them. Rejects with `HttpFailure`. */
export async function readTagRules(api: Pick<ClusterApi, 'get'>): Promise<TagRules> {
  const data = await api.get('/cluster/options');
  const options: RawRow = isRow(data) ? data : {};
  const access = options['user-tag-access'];
  const who = isRow(access)
    ? access['user-allow']
    : parsePropertyString(String(access ?? '')).pairs.get('user-allow');
  const isFree = who === undefined || who === 'free';
  const registered = listed(options['registered-tags']);
  const permissions =
    isFree && registered.size === 0 ? null : parsePermissions(await api.get('/access/permissions'));
  return {
    isFree,
    registered,
    allowed: listed(options['allowed-tags']),
    isAdministrator: permissions?.get('/')?.has('Sys.Modify') === true,
  };
}

/** Tags as a list or as Proxmox writes them into a file. */
function listed(value: unknown): ReadonlySet<string> {
  return new Set(Array.isArray(value) ? value.map(String) : typeof value === 'string' ? tagsIn(value) : []);
}
