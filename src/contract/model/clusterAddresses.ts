import * as z from 'zod';
import { lazyObject } from '../schemas/lazyObject.ts';
import { lenientFlag, lenientRows, lenientText } from '../schemas/lenient.ts';
import { wireName } from '../wireNames.ts';
import { certificateSchema, fleetErrorSchema } from './fleetError.ts';

/** Schemas of the addresses and certificates of a cluster's nodes. */

/** The address and certificate of a node, which are needed to add it as an endpoint. */
export const nodeAddressSchema = lazyObject(() => ({
  name: z.string(),
  /** The node's address in the cluster network, or `null` if not reported. */
  address: lenientText,
  /** The host names of a custom certificate. The node can be verified only under one of these names. */
  names: lenientRows(z.string()),
  online: lenientFlag,
  /** Whether this node sent the response. */
  isLocal: wireName('answered', z.boolean().catch(false)),
  /** SHA-256 of the certificate that its API presents, or `null` if not reported. */
  fingerprint256: lenientText,
  /** Whether the cluster CA signed that certificate, or `null` if not reported. */
  signedByCluster: lenientFlag,
}));
export type NodeAddress = z.infer<typeof nodeAddressSchema>;

/** The cluster CA, which signs the certificates of current and future nodes. */
export const clusterCaSchema = z.object({ pem: z.string(), certificate: certificateSchema });
export type ClusterCa = z.infer<typeof clusterCaSchema>;

/** All nodes of a cluster with their addresses and certificates. Values that could not be loaded are `null`. */
export const clusterAddressesSchema = lazyObject(() => ({
  nodes: lenientRows(nodeAddressSchema),
  ca: wireName('authority', clusterCaSchema.nullable().catch(null).default(null)),
  /** Why nodes, addresses or fingerprints are missing; `null` when everything was read. */
  error: fleetErrorSchema.nullable().catch(null).default(null),
}));
export type ClusterAddresses = z.infer<typeof clusterAddressesSchema>;
