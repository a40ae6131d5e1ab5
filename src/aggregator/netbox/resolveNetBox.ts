import type { NetBoxConfig } from '../../contract/config/netboxConfig.ts';
import type { PluginSyncOptions } from '../../netbox/settings.ts';

/** Resolves the API token of the NetBox configuration. */

/** The NetBox configuration with its token resolved. */
export interface ResolvedNetBox extends Omit<NetBoxConfig, 'token' | 'tokenEnv'> {
  readonly token: string;
  /**
   * True if the plugin's overwrite flags replace the configured ones, as for a NetBox that only the plugin registered.
   * The sync then fails unless they can be read.
   */
  readonly followsPlugin?: boolean;
  /** The overwrite flags and sync modes that a request of the plugin specifies. */
  readonly requested?: PluginSyncOptions | undefined;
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
