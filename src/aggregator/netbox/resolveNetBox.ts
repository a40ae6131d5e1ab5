import type { NetBoxConfig } from '../../contract/netboxConfig.ts';

/** How NetBox is reached and kept, the token at hand. */
export interface ResolvedNetBox extends Omit<NetBoxConfig, 'token' | 'tokenEnv'> {
  readonly token: string;
  /** True for a NetBox that no configuration has: what may be written is as people chose it in the plugin. */
  readonly readsPluginChoices?: boolean;
  /** True when a request of the plugin turns on `netbox-metadata` blocks in guests' notes. */
  readonly parsesMetadata?: boolean;
}

/** @param variable value of an environment variable; notes that it is missing under the path of the field */
export function resolveNetBox(
  { token, tokenEnv, ...rest }: NetBoxConfig,
  variable: (name: string, path: string) => string,
): ResolvedNetBox {
  return { ...rest, token: (token ?? variable(tokenEnv ?? '', 'netbox.tokenEnv')).trim() };
}
