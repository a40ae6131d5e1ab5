// Stub servers for the cluster and the NetBox that the plugin registered in a recorded store.
import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import { createCa, createNodeCertificate } from '../../src/simulator/certificate.ts';

/**
 * The plugin's registrations. The ports are fixed, because a stored credential can be decrypted only for its own
 * address.
 */
export const registrations = {
  proxmox: {
    name: 'edge (nb:7)',
    ip_address: '127.0.0.1',
    port: 28_729,
    username: 'netbox@pve',
    token_name: 'sync',
    token_value: '01234567-89ab-cdef-0123-456789abcdef',
    verify_ssl: false,
    site_id: 3,
    site_slug: 'berlin',
    site_name: 'Berlin',
  },
  netbox: {
    name: 'netbox',
    ip_address: '127.0.0.1',
    port: 28_728,
    verify_ssl: false,
    token_version: 'v2',
    token_key: 'nbt_invented',
    token: 'invented0123456789abcdef0123456789abcdef',
  },
} as const;

export interface RegisteredServers {
  /** The last `Authorization` header that each server received. */
  readonly credentials: Readonly<Partial<Record<keyof typeof registrations, string | undefined>>>;
  close(): Promise<void>;
}

/** Starts servers that record the credential of every request and return 503. */
export async function startRegisteredServers(): Promise<RegisteredServers> {
  const credentials: Record<string, string | undefined> = {};
  const recordAs =
    (name: keyof typeof registrations): http.RequestListener =>
    (request, response) => {
      credentials[name] = request.headers.authorization;
      response.writeHead(503).end();
    };
  const { key, cert } = await createNodeCertificate(await createCa('edge'), 'edge', ['127.0.0.1']);
  const servers = [
    https.createServer({ key, cert }, recordAs('proxmox')).listen(registrations.proxmox.port, '127.0.0.1'),
    http.createServer(recordAs('netbox')).listen(registrations.netbox.port, '127.0.0.1'),
  ];
  await Promise.all(servers.map((server) => once(server, 'listening')));
  return {
    credentials,
    async close() {
      for (const server of servers) server.close().closeAllConnections();
      await Promise.all(servers.map((server) => once(server, 'close')));
    },
  };
}
