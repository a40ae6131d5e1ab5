import type { NetBoxConfig, OverwriteFlags } from '../contract/netboxConfig.ts';
import type { PluginFeatures } from './pluginFeatures.ts';

/** What people let the plugin write of a cluster. */
export interface PluginChoices {
  readonly overwrite: Partial<OverwriteFlags>;
  /** Names of the modes (`sync_mode_mac`) that are switched off. */
  readonly off: readonly string[];
}

/** Numbers of the roles that guests get, by their kind. */
export type DefaultRoles = Readonly<Record<'qemu' | 'lxc', number | null>>;

/** A Proxmox endpoint of the plugin, with what people set there for the objects of its cluster. */
export interface PluginEndpoint {
  readonly id: number;
  readonly name: string;
  readonly siteSlug: string | null;
  readonly tenantId: number | null;
  /** Name of a node's device, with `{node}`, `{cluster}`, `{cluster_slug}` and `{endpoint}` in it; `null`: not known. */
  readonly deviceName: string | null;
  readonly roles: DefaultRoles;
  /** Those that come first on a node, by its name. */
  readonly nodeRoles: ReadonlyMap<string, DefaultRoles>;
  /** Why the plugin's general settings, which stand in for what is not set here, were not read; `null` when they were. */
  readonly unreadSettings: string | null;
  /** Whether its jobs may mark machines whose guest is gone. */
  readonly isSweepOn: boolean;
  readonly features?: PluginFeatures;
  /** Left out where the configuration decides. */
  readonly choices?: PluginChoices;
}

/** What the wanted objects depend on beside the fleet. */
export interface NetBoxSettings
  extends Partial<Pick<NetBoxConfig, 'vrfs' | 'excludePrefixes' | 'includeTemplates'>> {
  /** ID of the configured tenant by the key of its cluster; a text says why it is unknown. */
  readonly tenants?: ReadonlyMap<string, number | string>;
  readonly overwrite: OverwriteFlags;
  /** Slug of the site by the key of its cluster; clusters that are missing get that of their endpoint, else one of their own. */
  readonly sites: ReadonlyMap<string, string>;
  /** Whether NetBox knows types of virtual machines (4.6 and later); before that a guest's kind is its role. */
  readonly hasVmTypes: boolean;
  /** Each cluster's Proxmox endpoint in the plugin; `null` where NetBox has no plugin. */
  readonly endpoints: ReadonlyMap<string, PluginEndpoint> | null;
  /** Whether the plugin's own records are wanted, where it has an endpoint. */
  readonly withRecords: boolean;
}
