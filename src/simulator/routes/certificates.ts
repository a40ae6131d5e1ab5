import { X509Certificate } from 'node:crypto';
import { dayMs } from '../../base/units.ts';
import type { SimCluster } from '../world/model.ts';
import { get, nodeFromPath, type Route, reply } from './route.ts';

/** Routes that return the cluster's CA and a node's certificate (`/nodes/{node}/certificates`). */
export const certificateRoutes: readonly Route[] = [
  get('/nodes/{node}/certificates', null, () => reply(['acme', 'custom', 'info'].map((name) => ({ name })))),
  get('/nodes/{node}/certificates/info', null, (context) =>
    reply(
      [
        authorityRow(context.view.cluster),
        certificateRow('pve-ssl.pem', nodeFromPath(context).certificate),
      ].filter((row) => row !== null),
    ),
  ),
];

/** Proxmox backdates a new authority by a day, and puts a new UUID into its subject. */
function authorityRow({ caCertificatePem, reinstalledAtMs }: SimCluster): Record<string, unknown> | null {
  const filename = 'pve-root-ca.pem';
  const row = certificateRow(filename, caCertificatePem);
  return reinstalledAtMs === undefined
    ? row
    : {
        filename,
        ...row,
        subject: `${row?.subject}/OU=${reinstalledAtMs}`,
        notbefore: Math.floor((reinstalledAtMs - dayMs) / 1000),
      };
}

function certificateRow(filename: string, pem: string): Record<string, unknown> | null {
  if (pem === '') return null;
  const certificate = new X509Certificate(pem);
  return {
    filename,
    fingerprint: certificate.fingerprint256,
    subject: formatDistinguishedName(certificate.subject),
    issuer: formatDistinguishedName(certificate.issuer),
    notbefore: Date.parse(certificate.validFrom) / 1000,
    notafter: Date.parse(certificate.validTo) / 1000,
    'public-key-type': 'id-ecPublicKey',
    'public-key-bits': 256,
    san: (certificate.subjectAltName ?? '')
      .split(', ')
      .filter((name) => name !== '')
      .map((name) => name.slice(name.indexOf(':') + 1)),
    pem,
  };
}

/** Formats a name as `/OU=PVE Cluster Node/O=…`, the OpenSSL form that Proxmox returns. */
function formatDistinguishedName(name: string): string {
  return `/${name.replaceAll('\n', '/')}`;
}
