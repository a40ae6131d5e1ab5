import type { NetBoxConfig, OverwriteFlags } from '../contract/config/netboxConfig.ts';
import type { PluginFeatures } from './pluginFeatures.ts';

/** Types of the settings that control a NetBox sync. */

/** The plugin's sync modes by name, such as `sync_mode_mac`. A missing one means `always`. */
export type SyncModes = Readonly<Record<string, string>>;

/** The overwrite flags and sync modes that the plugin's settings or one of its requests specify. */
export interface PluginSyncOptions {
  readonly overwrite: Partial<OverwriteFlags>;
  readonly modes: SyncModes;
}

/** The overwrite flags and sync modes that apply to a cluster. */
export interface SyncOptions extends PluginSyncOptions {
  readonly overwrite: OverwriteFlags;
}

/** IDs of the default roles by guest type. */
export type DefaultRoles = Readonly<Record<'qemu' | 'lxc', number | null>>;

/** A Proxmox endpoint in the plugin, with its settings for the cluster's objects. */
export interface PluginEndpoint {
  readonly id: number;
  readonly name: string;
  readonly siteSlug: string | null;
  readonly tenantId: number | null;
  /** The device name template, with `{node}`, `{cluster}`, `{cluster_slug}` and `{endpoint}`. */
  readonly deviceNameTemplate: string;
  readonly roles: DefaultRoles;
  /** Default roles by node name. They take precedence over the endpoint's. */
  readonly nodeRoles: ReadonlyMap<string, DefaultRoles>;
  /**
   * The NetBox cluster that the endpoint owns, or `null` if it has none yet. Omitted before plugin 0.0.30, which lets
   * the sync link any cluster.
   */
  readonly ownedClusterId?: number | null;
  /** Whether the plugin's jobs may mark orphaned VMs. */
  readonly marksOrphans: boolean;
  readonly features?: PluginFeatures;
  readonly syncOptions: SyncOptions;
}

/** The settings that the desired objects depend on. */
export interface NetBoxSettings
  extends Partial<Pick<NetBoxConfig, 'vrfs' | 'excludePrefixes' | 'includeTemplates'>> {
  /** The configured tenant's ID by cluster key, or an error message if the lookup failed. */
  readonly tenants?: ReadonlyMap<string, number | string>;
  /** Like the modes, these apply to the clusters without an endpoint. */
  readonly overwrite: OverwriteFlags;
  readonly modes?: SyncModes;
  /** Site slugs by cluster key. Other clusters get their endpoint's site, or else a default site. */
  readonly sites: ReadonlyMap<string, string>;
  /** Whether NetBox has VM types (4.6 and later). In earlier versions, the role holds the guest type. */
  readonly hasVmTypes: boolean;
  /** Each cluster's Proxmox endpoint in the plugin; `null` where NetBox has no plugin. */
  readonly endpoints: ReadonlyMap<string, PluginEndpoint> | null;
  /** Whether to sync the plugin's records for clusters that have an endpoint. */
  readonly syncsPluginRecords: boolean;
}
