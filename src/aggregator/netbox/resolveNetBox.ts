import type { NetBoxConfig } from '../../contract/config/netboxConfig.ts';

/** Resolves the API token of the NetBox configuration. */

/** The NetBox configuration with its token resolved. */
export interface ResolvedNetBox extends Omit<NetBoxConfig, 'token' | 'tokenEnv'> {
  readonly token: string;
  /**
   * True if this NetBox was registered by the plugin and is not in the configuration. The plugin's overwrite flags and
   * sync modes then apply.
   */
  readonly readsSyncOptions?: boolean;
  /** True when a plugin request enables `netbox-metadata` blocks in guests' notes. */
  readonly parsesMetadata?: boolean;
}

/**
 * Resolves the token of a NetBox configuration.
 *
 * @param readVariable returns an environment variable, and reports a missing one under the given configuration path
 */
export function resolveNetBox(
  { token, tokenEnv, ...rest }: NetBoxConfig,
  readVariable: (name: string, path: string) => string,
): ResolvedNetBox {
  return { ...rest, token: (token ?? readVariable(tokenEnv ?? '', 'netbox.tokenEnv')).trim() };
}
