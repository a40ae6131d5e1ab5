import type { FleetSource } from '../../../src/netbox/source.ts';
import { buildCluster } from '../fleetBuilders.ts';
import { pluginPath } from './netboxFields.ts';
import { type FleetOfTest, fleetOf } from './netboxFleet.ts';
import type { NetBoxUnderTest } from './netboxUnderTest.ts';

export const endpointHost = 'pve1.example.net';

/** Enters the cluster of {@link registeredFleet} into the plugin; returns the number of its endpoint. */
export function registerEndpoint(netbox: NetBoxUnderTest, more: object = {}): Promise<number> {
  return netbox.put(`${pluginPath}/endpoints/proxmox/`, {
    name: 'prod',
    domain: endpointHost,
    port: 8006,
    mode: 'undefined',
    username: 'root@pam',
    token_name: 'netbox',
    token_value: '00000000-0000-0000-0000-000000000000',
    ...more,
  });
}

/** A fleet whose cluster is at the address of that endpoint. */
export function registeredFleet(
  guests: NonNullable<FleetOfTest['guests']>,
  more: FleetOfTest = {},
): FleetSource {
  const endpoints = buildCluster('prod').endpoints.map((known) => ({
    ...known,
    url: `https://${endpointHost}:8006`,
  }));
  return fleetOf({ cluster: { endpoints }, guests, ...more });
}
