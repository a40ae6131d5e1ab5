import type { Message } from '../base/messageCatalog.ts';
import { isRecord } from '../base/parseJson.ts';
import { type AddressPolicy, addressPolicyFields, toAddressPolicy } from './addressPolicy.ts';
import { pluginSettingMessages } from './netboxFindingMessages.ts';

/** Derives the optional sync features of an endpoint from the NetBox plugin's settings. */

type Row = Readonly<Record<string, unknown>>;

/** Assigns a tenant to the VMs whose names match. `pattern` is a Python regular expression. */
export interface TenantRule {
  readonly pattern: string;
  readonly tenantSlug: string;
}

/** The plugin's optional features, as they are set for one Proxmox endpoint. */
export interface PluginFeatures {
  /** In order of precedence; empty when the feature is off. */
  readonly tenantRules: readonly TenantRule[];
  readonly assignsTenantByTag: boolean;
  readonly inheritsClusterTenant: boolean;
  readonly parsesMetadata: boolean;
  readonly discoversHardware: boolean;
  readonly discoversMacs: boolean;
  readonly addressPolicy: AddressPolicy;
  /** One warning for each unsupported setting that differs from its default. */
  readonly unsupported: readonly Message[];
}

/**
 * Unsupported settings, each with the value that matches the aggregator's behavior and a description of that
 * behavior.
 */
const unsupportedSettings: Readonly<Record<string, readonly [value: unknown, behavior: string]>> = {
  vm_interface_sync_strategy: ['guest_os_model', pluginSettingMessages.interfaceNames()],
  ignore_ipv6_link_local_addresses: [true, pluginSettingMessages.linkLocal()],
  primary_ip_preference: ['ipv4', pluginSettingMessages.primaryIp()],
  ensure_netbox_objects: [true, pluginSettingMessages.missingObjects()],
  sync_mode_sdn: ['disabled', pluginSettingMessages.sdn()],
  sync_mode_sdn_bgp: ['disabled', pluginSettingMessages.sdn()],
  overwrite_vlan: [false, pluginSettingMessages.vlans()],
  cloud_network_lock_enabled: [false, pluginSettingMessages.cloud()],
};

/** Settings that tune proxbox-api, with their defaults. */
const tuningDefaults: Row = {
  proxbox_fetch_max_concurrency: 8,
  proxmox_fetch_concurrency: 8,
  session_acquire_concurrency: 8,
  proxmox_timeout: 5,
  proxmox_max_retries: 0,
  proxmox_retry_backoff: 0.5,
  netbox_max_concurrent: 1,
  netbox_write_concurrency: 8,
  netbox_timeout: 120,
  netbox_max_retries: 5,
  netbox_retry_delay: 2,
  netbox_get_cache_ttl: 60,
  netbox_get_cache_max_entries: 4096,
  netbox_get_cache_max_bytes: 52_428_800,
  netbox_openapi_persist: true,
  bulk_batch_size: 50,
  bulk_batch_delay_ms: 500,
  backup_batch_size: 5,
  backup_batch_delay_ms: 200,
  interface_batch_size: 5,
  interface_batch_delay_ms: 100,
  vm_sync_max_concurrency: 4,
  custom_fields_request_delay: 0,
  reconciliation_engine: 'python',
  reconciliation_compare_strict: false,
  backend_log_file_path: '/var/log/proxbox.log',
  debug_cache: false,
  expose_internal_errors: false,
  ceph_task_timeout: 300,
  ceph_task_poll_interval: 1,
  ceph_run_lease_seconds: 360,
};

/** Fields of the plugin's settings that an endpoint can override. */
export const endpointFeatureFields: readonly string[] = [
  'enable_tenant_name_regex',
  'tenant_name_regex_rules',
  'enable_tenant_tag_assignment',
  'enable_tenant_from_cluster',
  ...Object.keys(unsupportedSettings).filter((name) => /^(sync_mode|overwrite)_/.test(name)),
];

/** Fields of the plugin's settings that {@link featuresOf} reads. */
export const featureFields: readonly string[] = [
  ...endpointFeatureFields,
  'parse_description_metadata',
  'hardware_discovery_enabled',
  'hardware_discovery_sync_nic_macs',
  ...addressPolicyFields,
  ...Object.keys(unsupportedSettings),
  ...Object.keys(tuningDefaults),
];

/** Returns an endpoint's value for a setting, falling back to the plugin's global value. */
export function effectiveSetting(endpoint: Row, globalSettings: Row, name: string): unknown {
  const endpointValue = endpoint[name];
  const value =
    endpointValue === undefined || endpointValue === null || endpointValue === ''
      ? globalSettings[name]
      : endpointValue;
  return isRecord(value) ? value.value : value;
}

/** Returns the features of an endpoint. Its own list of tenant rules replaces the global one, even when it is empty. */
export function featuresOf(endpoint: Row, globalSettings: Row): PluginFeatures {
  const setting = (name: string): unknown => effectiveSetting(endpoint, globalSettings, name);
  const differs = (name: string, defaultValue: unknown): boolean => {
    const value = setting(name) ?? defaultValue;
    // NetBox sends decimals as text.
    return (typeof defaultValue === 'number' ? Number(value) : value) !== defaultValue;
  };
  const rules = setting('enable_tenant_name_regex') === true ? setting('tenant_name_regex_rules') : null;
  const changedSettings = Object.keys(tuningDefaults).filter((name) => differs(name, tuningDefaults[name]));
  return {
    tenantRules: (Array.isArray(rules) ? rules : [])
      .filter(isRecord)
      .flatMap(({ pattern, tenant_slug: tenantSlug }) =>
        typeof pattern === 'string' && typeof tenantSlug === 'string' ? { pattern, tenantSlug } : [],
      ),
    assignsTenantByTag: setting('enable_tenant_tag_assignment') === true,
    inheritsClusterTenant: setting('enable_tenant_from_cluster') === true,
    parsesMetadata: setting('parse_description_metadata') === true,
    discoversHardware: setting('hardware_discovery_enabled') === true,
    discoversMacs: setting('hardware_discovery_sync_nic_macs') === true,
    addressPolicy: toAddressPolicy(globalSettings),
    unsupported: [
      ...Object.entries(unsupportedSettings).flatMap(([name, [defaultValue, behavior]]) =>
        differs(name, defaultValue) ? pluginSettingMessages.unsupported.message({ name, behavior }) : [],
      ),
      ...changedSettings.map((name) =>
        pluginSettingMessages.unsupported.message({ name, behavior: pluginSettingMessages.tuning() }),
      ),
    ],
  };
}
