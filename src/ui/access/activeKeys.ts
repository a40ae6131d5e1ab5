import type { AccessList } from '../../client/accessClient.ts';

/** Returns the valid keys of the store and the configuration file; none if the user cannot list them. */
export function activeKeys(list: AccessList | null): AccessList['configured_keys'] {
  return list === null ? [] : [...list.keys.filter((key) => key.is_active), ...list.configured_keys];
}
