import { defineMessages } from '../base/messageCatalog.ts';

/** Warnings about plugin settings that the aggregator does not support. */
export const pluginSettingMessages = defineMessages('pluginSetting', {
  label: 'Plugin setting',
  unsupported: '{name} is not supported. {behavior}',
  bootstrapOnly: '{name} is set to bootstrap_only, which is not supported. These objects are always synced.',
  interfaceNames: 'Interfaces keep their Proxmox names.',
  linkLocal: 'Link-local addresses are always skipped.',
  primaryIp:
    "Both primary addresses are set, and NetBox's PREFER_IPV4 setting determines which one is preferred.",
  missingObjects: 'Missing roles, types, tags and custom fields are always created.',
  sdn: 'SDN is not synced.',
  deviceState: 'The sync state of devices is always updated.',
  clusterState: 'The sync state of clusters is always updated.',
  interfaceState: 'Hardware discovery always updates the sync state of interfaces.',
  firewall: "Use a firewall to limit the aggregator's connections.",
  cloud: 'Cloud provisioning is not available.',
  tuning: 'This setting applies only to proxbox-api and has no effect on the aggregator.',
});
