import { isIPv4 } from 'node:net';
import type { ModelConnection } from '../../domain/fleet/fleetModel.ts';
import type { ConnectionSetting } from '../settings/connectionSettings.ts';
import type { ConnectionRegistry } from './connectionRegistry.ts';

/** Converts the open connections into the form that the fleet model uses. */
export function modelConnections(registry: ConnectionRegistry): ModelConnection[] {
  return [...registry.active.values()].map(({ setting, connection }) => ({
    id: setting.id,
    name: setting.name,
    kind: setting.kind,
    tls: tlsModeOf(setting),
    connection,
  }));
}

/** Returns the TLS mode of a connection, or `null` if it stays on this machine. */
function tlsModeOf(setting: ConnectionSetting): ModelConnection['tls'] {
  if (setting.kind !== 'aggregator') return null;
  if (!setting.useHttps) return isLoopback(setting.host) ? null : 'plain';
  if (setting.fingerprint !== undefined) return 'pinned';
  if (!setting.verifySsl) return 'notVerified';
  return setting.caFile === undefined ? 'verified' : 'customCa';
}

function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || (isIPv4(host) && host.startsWith('127.'));
}

/** Returns the open connections in the form that flows and pollers use. */
export function activeServers(registry: ConnectionRegistry) {
  return [...registry.active.values()].map((active) => ({
    ...active,
    id: active.setting.id,
    name: active.setting.name,
  }));
}
