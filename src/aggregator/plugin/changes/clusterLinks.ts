import * as z from 'zod';
import { sourceInfoOf } from '../../../netbox/actual.ts';
import { kindDefinitions } from '../../../netbox/kinds.ts';
import { ChangeRejectedError } from '../../changes/facts/changeRejectedError.ts';
import type { NetBoxClient } from '../../netbox/netboxClient.ts';
import {
  httpStatusOf,
  listRows,
  nullIfUnavailable,
  optionalText,
  relationId,
} from '../../netbox/read/listRows.ts';
import { branchChangeMessages } from './branchChangeMessages.ts';
import type { NetBoxVm } from './netboxVms.ts';

/** Maps NetBox VMs to the aggregator's clusters through the plugin's endpoints. */

/** A Proxmox endpoint that the plugin registered with the aggregator. */
export interface EndpointRegistration {
  /** The aggregator's ID for the endpoint. */
  readonly id: number;
  /** Its NetBox ID, or `null` if its name does not contain one. */
  readonly netboxId: number | null;
  /** Key of its cluster. */
  readonly cluster: string;
  readonly isEnabled: boolean;
}

const flag = z.boolean().nullable().catch(null);
const endpointSchema = z.object({ id: z.number(), name: optionalText, enabled: flag, allow_writes: flag });
const linkSchema = z.object({ endpoint: relationId, netbox_cluster: relationId });
const clusterSchema = z.object({ id: z.number(), custom_fields: z.unknown() });

/** Maps NetBox VMs to the aggregator's clusters, and checks each endpoint's write setting in NetBox. */
export class ClusterLinks {
  readonly #registrations: readonly EndpointRegistration[];
  readonly #endpoints: readonly z.infer<typeof endpointSchema>[] | null;
  readonly #links: readonly z.infer<typeof linkSchema>[];
  readonly #clusters: readonly z.infer<typeof clusterSchema>[];

  /** @param endpoints `null` if the token cannot view them */
  private constructor(
    registrations: readonly EndpointRegistration[],
    endpoints: readonly z.infer<typeof endpointSchema>[] | null,
    links: readonly z.infer<typeof linkSchema>[],
    clusters: readonly z.infer<typeof clusterSchema>[],
  ) {
    this.#registrations = registrations;
    this.#endpoints = endpoints;
    this.#links = links;
    this.#clusters = clusters;
  }

  /** @param client must use NetBox's main schema, so that a branch cannot enable writes for itself */
  static async read(
    client: NetBoxClient,
    registrations: readonly EndpointRegistration[],
  ): Promise<ClusterLinks> {
    const [endpoints, links, clusters] = await Promise.all([
      listRows(client, '/plugins/proxbox/endpoints/proxmox/', endpointSchema).catch((error: unknown) => {
        if (httpStatusOf(error) === 404) return [];
        if (httpStatusOf(error) === 403) return null;
        throw error;
      }),
      nullIfUnavailable(listRows(client, '/plugins/proxbox/proxmox-clusters/', linkSchema)),
      nullIfUnavailable(listRows(client, kindDefinitions.cluster.path, clusterSchema)),
    ]);
    return new ClusterLinks(registrations, endpoints, links ?? [], clusters ?? []);
  }

  /**
   * Returns the keys of the clusters that a VM may belong to: the intersection of those indicated by its NetBox
   * cluster, the plugin's sync state and the custom field that the sync writes. Returns `null` if none of these is set.
   *
   * @param isNew true for a VM without a guest, whose custom fields may have been copied from another VM
   */
  candidates(vm: NetBoxVm, isNew = false): string[] | null {
    const linked = this.#links.flatMap((link) =>
      vm.cluster !== null && link.netbox_cluster === vm.cluster.id ? (link.endpoint ?? []) : [],
    );
    const synced = this.#registrations.filter(({ cluster }) => !isNew && cluster === vm.synced?.cluster);
    const [first, ...others] = [
      linked.length > 0
        ? linked.map((id) => this.clusterKeyForEndpoint(id))
        : this.#syncedKeysOf(vm.cluster?.id),
      vm.state?.endpoint == null ? [] : [this.clusterKeyForEndpoint(vm.state.endpoint)],
      synced.map(({ cluster }) => cluster),
    ].filter((keys) => keys.length > 0);
    return first === undefined
      ? null
      : [...new Set(first)].filter((key) => others.every((keys) => keys.includes(key)));
  }

  /** Returns the registered key under which a NetBox cluster was synced, for a cluster that the plugin cannot link. */
  #syncedKeysOf(clusterId: number | undefined): string[] {
    const row = this.#clusters.find(({ id }) => id === clusterId);
    const key = row === undefined ? null : sourceInfoOf({ kind: 'cluster', id: row.id, row })?.id;
    return this.#registrations.flatMap(({ cluster }) => (cluster === key ? cluster : []));
  }

  /** Returns the key of a VM's cluster. @throws ChangeRejectedError unless there is exactly one */
  requireClusterKey(vm: NetBoxVm, isNew = false): string {
    const keys = this.candidates(vm, isNew);
    if (keys === null)
      throw new ChangeRejectedError(
        409,
        'cluster_unknown',
        branchChangeMessages.clusterUnknown({ vm: vm.name }),
      );
    const [key, other] = keys;
    if (key === undefined || other !== undefined)
      throw new ChangeRejectedError(
        409,
        'guest_ambiguous',
        branchChangeMessages.clusterConflict({ vm: vm.name }),
      );
    return key;
  }

  /** @throws ChangeRejectedError unless NetBox has an enabled endpoint of this cluster that allows writes */
  requireWrites(cluster: string): void {
    const matching = this.#registrations.filter(
      (candidate) => candidate.cluster === cluster && candidate.isEnabled,
    );
    if (matching.length === 0)
      throw new ChangeRejectedError(
        403,
        'endpoint_not_found',
        branchChangeMessages.endpointUnavailable({ cluster }),
      );
    if (this.#endpoints === null)
      throw new ChangeRejectedError(
        403,
        'endpoint_writes_disabled',
        branchChangeMessages.endpointsForbidden({ cluster }),
      );
    const rows = this.#endpoints.filter(({ id }) => matching.some(({ netboxId }) => netboxId === id));
    if (rows.length > 0 && rows.every((row) => row.allow_writes === false || row.enabled === false))
      throw new ChangeRejectedError(
        403,
        'endpoint_writes_disabled',
        branchChangeMessages.writesDisabled({ endpoint: rows[0]?.name ?? cluster }),
      );
  }

  /** Returns the key of an endpoint's cluster. An endpoint that is not registered gets a label that no cluster key can equal. */
  clusterKeyForEndpoint(netboxId: number): string {
    return (
      this.#registrations.find((candidate) => candidate.netboxId === netboxId)?.cluster ??
      branchChangeMessages.netboxEndpoint({ id: netboxId })
    );
  }
}
