import * as z from 'zod';
import type { PveNodeRow } from './clusterResources.ts';
import { parsePveRows, pveNumber, pveText, readObject } from './values.ts';

/** Parses the addresses and certificates of a cluster's nodes. */

/** A node in `/cluster/config/join`, which includes the fingerprints of offline nodes. */
const pveJoinNode = z.object({ name: z.string(), pve_addr: pveText, pve_fp: pveText });

/** Parses the nodes in `/cluster/config/join`. */
export function parseJoinNodes(data: unknown): readonly z.infer<typeof pveJoinNode>[] {
  const nodes = readObject(data)?.nodelist;
  return parsePveRows(pveJoinNode, Array.isArray(nodes) ? nodes : []).rows;
}

const pveCertificateFile = z.object({
  filename: z.string(),
  pem: pveText,
  /** That of a cluster's CA has a UUID, and stays when the CA is renewed. */
  subject: pveText,
  /** SHA-256. */
  fingerprint: pveText,
  /** The start and the end of its validity, in epoch seconds. */
  notbefore: pveNumber,
  notafter: pveNumber,
});

/** The certificates of a node's API. A field is `null` if it was not reported. */
export interface NodeCertificates {
  /** The cluster CA, which signs the nodes' certificates. */
  readonly ca: z.infer<typeof pveCertificateFile> | null;
  /** The certificate that the API presents. */
  readonly presented: z.infer<typeof pveCertificateFile> | null;
  /** Whether a custom certificate replaces the one issued by the cluster CA. */
  readonly isCustom: boolean;
}

/**
 * Parses `/nodes/{node}/certificates/info`, which has one row per file. The API presents `pveproxy-ssl.pem` if it
 * exists, otherwise `pve-ssl.pem`, which the cluster CA signed.
 */
export function parseNodeCertificates(data: unknown): NodeCertificates {
  const { rows } = parsePveRows(pveCertificateFile, Array.isArray(data) ? data : []);
  const fileOf = (name: string) => rows.find(({ filename }) => filename === name) ?? null;
  const customCertificate = fileOf('pveproxy-ssl.pem');
  return {
    ca: fileOf('pve-root-ca.pem'),
    presented: customCertificate ?? fileOf('pve-ssl.pem'),
    isCustom: customCertificate !== null,
  };
}

/** Returns each node's certificate fingerprint from the response of `/nodes`. */
export function fingerprintsByNode(rows: readonly PveNodeRow[]): ReadonlyMap<string, string> {
  return new Map(
    rows.flatMap(({ node, ssl_fingerprint: fingerprint }) =>
      fingerprint === null ? [] : [[node, fingerprint]],
    ),
  );
}
