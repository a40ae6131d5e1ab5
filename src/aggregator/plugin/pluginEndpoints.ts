import type { Clock } from '../../base/clock.ts';
import { deepEqual } from '../../base/deepEqual.ts';
import type { Logger } from '../../base/logger.ts';
import { waitWithTimeout } from '../../base/waitWithTimeout.ts';
import {
  type PluginProxmoxEndpoint,
  pluginProxmoxEndpointSchema,
} from '../../contract/plugin/pluginEndpoints.ts';
import type { AddressPolicy } from '../../netbox/addressPolicy.ts';
import type { FleetCollector } from '../collect/collector.ts';
import type { ClusterSet } from '../config/clusterSet.ts';
import type { CredentialVault } from '../identity/credentialVault.ts';
import type { PluginRecord, PluginRepository, RegistrationActor } from '../store/records/pluginRecord.ts';
import {
  type AddedClusters,
  decryptSecrets,
  getCredentialScope,
  isActiveAddedCluster,
  resolveClusterKey,
} from './addedClusters.ts';
import { describeBlock } from './blockedAddresses.ts';
import type { EndpointRegistration } from './changes/clusterLinks.ts';
import { hostOf } from './endpointAddress.ts';
import { pluginBackendMessages } from './pluginBackendMessages.ts';
import { credentialOf, type EndpointSecrets } from './pveCredential.ts';
import { RegistrationError } from './registrationError.ts';

/** Manages the Proxmox endpoints that the NetBox plugin has registered. */

export interface PluginEndpointsOptions {
  readonly store: PluginRepository;
  /** If `null`, credentials are not stored, so only configured clusters can be registered. */
  readonly vault: CredentialVault | null;
  readonly clusters: ClusterSet;
  readonly addedClusters: AddedClusters;
  readonly collector: Pick<FleetCollector, 'ensureFresh' | 'refresh' | 'records'>;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Reads the addresses that the plugin blocks. The policy is empty while no NetBox is registered. */
  readonly readAddressPolicy: () => Promise<AddressPolicy>;
  /** Returns the ID that a previous backend used for a cluster, or `null` if there is none or it is unknown. */
  readonly previousId: (clusterName: string) => Promise<number | null>;
}

/** Maximum age of the snapshot used to match an address, and the maximum wait for a cluster. */
const maxAgeMs = 60_000;
const waitMs = 2_000;

/**
 * The number of polls needed to detect a duplicate cluster: one to list its nodes, one to request their certificates,
 * and one to compare them.
 */
const identificationPolls = 3;
const identificationWaitMs = 5_000;

/**
 * The Proxmox endpoints that NetBox registered. An endpoint for a configured cluster becomes an alias of it, and its
 * credentials are not stored. Any other endpoint becomes a new cluster.
 */
export class PluginEndpoints {
  readonly #options: PluginEndpointsOptions;
  /** NetBox's pages and jobs register concurrently, so registrations are queued. */
  #queue: Promise<unknown> = Promise.resolve();

  constructor(options: PluginEndpointsOptions) {
    this.#options = options;
  }

  async list(): Promise<PluginRecord[]> {
    const records = await this.#options.store.list('proxmox');
    this.#options.addedClusters.reconcile(records);
    return records;
  }

  /** Returns the cluster keys of the enabled endpoints, by endpoint ID. */
  async clustersById(): Promise<ReadonlyMap<number, string>> {
    const enabled = (await this.registrations()).filter(({ isEnabled }) => isEnabled);
    return new Map(enabled.map(({ id, cluster }) => [id, cluster]));
  }

  /** Returns every endpoint that has a cluster, including those that are disabled in NetBox. */
  async registrations(): Promise<EndpointRegistration[]> {
    return (await this.list()).flatMap((record) => {
      const { id, fields } = record;
      const cluster = resolveClusterKey(record, this.#options.clusters);
      return cluster === null
        ? []
        : { id, netboxId: netboxIdOf(String(fields.name)), cluster, isEnabled: fields.enabled !== false };
    });
  }

  /** Whether the credentials of all endpoints can be decrypted with the configured key. */
  async canDecryptAll(): Promise<boolean> {
    const { vault } = this.#options;
    return (await this.list()).every(
      (record) => record.sealed === null || decryptSecrets(record, vault) !== null,
    );
  }

  /** Registers an endpoint, or updates the existing one with the same name or NetBox ID. */
  create(submitted: PluginProxmoxEndpoint, registrant: RegistrationActor): Promise<PluginRecord> {
    return this.#enqueue(async () => {
      const netboxId = netboxIdOf(submitted.name);
      const isSame = ({ fields }: PluginRecord): boolean =>
        fields.name === submitted.name || (netboxId !== null && netboxIdOf(String(fields.name)) === netboxId);
      return this.#save((await this.list()).find(isSame) ?? null, submitted, registrant);
    });
  }

  /** @throws RegistrationError `unknown` when there is no such endpoint */
  update(
    id: number,
    submitted: Partial<PluginProxmoxEndpoint>,
    registrant: RegistrationActor,
  ): Promise<PluginRecord> {
    return this.#enqueue(async () => {
      const existing = (await this.list()).find((record) => record.id === id);
      if (existing === undefined)
        throw new RegistrationError(pluginBackendMessages.endpointNotFound({ id }), 'unknown');
      return this.#save(existing, submitted, registrant);
    });
  }

  /**
   * Disables the endpoints that added a cluster at an address which the plugin now blocks. An endpoint that cannot be
   * checked keeps its state, and the plugin's next registration enables one that is allowed again.
   */
  disableBlocked(registrant: RegistrationActor): Promise<void> {
    const { store, logger, readAddressPolicy } = this.#options;
    return this.#enqueue(async () => {
      let policy: Promise<AddressPolicy> | undefined;
      for (const record of (await this.list()).filter(isActiveAddedCluster)) {
        policy ??= readAddressPolicy();
        const reason = await this.#describeBlock(policy, record.fields).catch((error: unknown) => {
          logger.warn("could not check an endpoint against the plugin's blocked ranges", {
            cluster: record.cluster,
            error,
          });
          return null;
        });
        if (reason === null) continue;
        logger.warn('disabled an endpoint with a blocked address', { cluster: record.cluster, reason });
        await store.save({ ...record, fields: { ...record.fields, enabled: false } }, registrant);
        await this.list();
      }
    });
  }

  async #describeBlock(
    policy: Promise<AddressPolicy>,
    fields: PluginRecord['fields'],
  ): Promise<string | null> {
    const endpoint = pluginProxmoxEndpointSchema.parse(fields);
    return describeBlock(await policy, endpoint.name, hostOf(endpoint) ?? '');
  }

  /** @throws RegistrationError unless the plugin's settings are known to allow the endpoint's address */
  async #requireAllowed(fields: PluginProxmoxEndpoint): Promise<void> {
    const reason = await this.#describeBlock(this.#options.readAddressPolicy(), fields).catch(
      (error: Error) =>
        pluginBackendMessages.addressUnchecked({
          name: fields.name,
          reason: error.message.replace(/\.$/, ''),
        }),
    );
    if (reason !== null) throw new RegistrationError(reason);
  }

  #enqueue<T>(work: () => Promise<T>): Promise<T> {
    const next = this.#queue.then(work).finally(() => {
      this.#options.addedClusters.probingKey = null;
    });
    this.#queue = next.catch(() => undefined);
    return next;
  }

  async #save(
    existing: PluginRecord | null,
    submitted: Partial<PluginProxmoxEndpoint>,
    registrant: RegistrationActor,
  ): Promise<PluginRecord> {
    const { password, token_name, token_value, ...rest } = submitted;
    const fields = pluginProxmoxEndpointSchema.parse({ ...existing?.fields, ...rest });
    if (hostOf(fields) === null)
      throw new RegistrationError(pluginBackendMessages.invalidAddress({ name: fields.name }));
    const record =
      (await this.#recordForKnownCluster(existing, fields)) ??
      (await this.#recordForNewCluster(existing, fields, { password, token_name, token_value }));
    if (deepEqual(record, existing)) return record;
    const withId = existing === null ? { ...record, id: await this.#newId(record) } : record;
    await this.#options.store.save(withId, registrant);
    this.#options.addedClusters.probingKey = null;
    await this.list();
    return withId;
  }

  /** Returns the record for an endpoint whose cluster is already polled, or `null` if there is no such cluster. */
  async #recordForKnownCluster(
    existing: PluginRecord | null,
    fields: PluginProxmoxEndpoint,
  ): Promise<PluginRecord | null> {
    const { clusters, collector } = this.#options;
    const toRecord = (cluster: string): PluginRecord => ({
      kind: 'proxmox',
      id: existing?.id ?? 0,
      cluster,
      isAdded: false,
      fields,
      sealed: null,
    });
    const isUnchanged =
      existing !== null &&
      !existing.isAdded &&
      clusters.has(existing.cluster ?? '') &&
      getCredentialScope(existing.fields) === getCredentialScope(fields);
    if (isUnchanged) return toRecord(existing.cluster ?? '');
    const ownKey = this.#addedClusterKey(existing);
    const original = ownKey === null ? null : this.#findOriginalCluster(ownKey);
    if (original !== null) return toRecord(original);
    const host = hostOf(fields);
    const others = clusters.readers.filter(({ key }) => key !== ownKey);
    const byAddress = others.find(({ addresses }) =>
      addresses.some((address) => address.host.toLowerCase() === host && address.port === fields.port),
    );
    if (byAddress !== undefined) return toRecord(byAddress.key);
    if (
      ownKey !== null &&
      existing !== null &&
      getCredentialScope(existing.fields) === getCredentialScope(fields)
    )
      return null;
    await collector.ensureFresh(maxAgeMs, waitMs);
    // Identically configured sites can use the same private addresses.
    const [member, duplicate] = others.filter(
      ({ key, addresses }) =>
        this.#findOriginalCluster(key) === null &&
        addresses.some(({ port }) => port === fields.port) &&
        collector.records(key)?.nodes.some(({ ip }) => ip === host) === true,
    );
    return member === undefined || duplicate !== undefined ? null : toRecord(member.key);
  }

  /** Returns the record for an endpoint that adds a new cluster. */
  async #recordForNewCluster(
    existing: PluginRecord | null,
    fields: PluginProxmoxEndpoint,
    provided: EndpointSecrets,
  ): Promise<PluginRecord> {
    const { vault, addedClusters, collector, clock } = this.#options;
    const isSameAddress =
      existing !== null && getCredentialScope(existing.fields) === getCredentialScope(fields);
    const storedSecrets = isSameAddress ? decryptSecrets(existing, vault) : null;
    const hasNewCredentials = credentialOf(fields.username, provided) !== null;
    const secrets = hasNewCredentials ? provided : storedSecrets;
    if (vault === null)
      throw new RegistrationError(
        pluginBackendMessages.clusterNotConfigured({
          name: fields.name,
          address: `${hostOf(fields)}:${fields.port}`,
        }),
      );
    if (secrets === null)
      throw new RegistrationError(pluginBackendMessages.credentialsRequired({ name: fields.name }));
    if (fields.enabled !== false && !(isSameAddress && isActiveAddedCluster(existing)))
      await this.#requireAllowed(fields);
    const isUnchanged =
      existing?.isAdded === true &&
      storedSecrets !== null &&
      deepEqual(withoutEmptyValues(storedSecrets), withoutEmptyValues(secrets));
    const record: PluginRecord = {
      kind: 'proxmox',
      id: existing?.id ?? 0,
      cluster: this.#addedClusterKey(existing) ?? (await this.#uniqueKey(fields.name)),
      isAdded: true,
      fields,
      sealed: isUnchanged
        ? existing.sealed
        : vault.seal(JSON.stringify(withoutEmptyValues(secrets)), getCredentialScope(fields)),
    };
    if (isUnchanged || fields.enabled === false) return record;
    // A second address of a known cluster can be detected only after both have been polled.
    const key = record.cluster ?? '';
    addedClusters.probingKey = key;
    addedClusters.open(record);
    const compare = async (): Promise<void> => {
      for (let round = 0; round < identificationPolls && this.#findOriginalCluster(key) === null; round += 1)
        await collector.refresh();
    };
    await waitWithTimeout(compare(), clock, identificationWaitMs);
    const original = this.#findOriginalCluster(key);
    return original === null ? record : { ...record, cluster: original, isAdded: false, sealed: null };
  }

  /** Returns the key of the cluster that a record added, unless the configuration now contains that key. */
  #addedClusterKey(existing: PluginRecord | null): string | null {
    const key = existing?.isAdded === true ? existing.cluster : null;
    return key !== null && this.#options.clusters.configuredKeys.has(key) ? null : key;
  }

  /** Returns the key of the cluster that this one duplicates, if any. */
  #findOriginalCluster(key: string | null): string | null {
    return this.#options.collector.records(key ?? '')?.clusters[0]?.duplicateOf ?? null;
  }

  /** Derives a unique cluster key from an endpoint's name. */
  async #uniqueKey(name: string): Promise<string> {
    const registered = new Set((await this.#options.store.list('proxmox')).map(({ cluster }) => cluster));
    const sanitized = name
      .replace(/ \(nb:\d+\)$/, '')
      .replace(/[^A-Za-z0-9._-]+/g, '-')
      .replace(/^[^A-Za-z0-9]+/, '')
      .slice(0, 50);
    const base = sanitized === '' ? 'cluster' : sanitized;
    let key = base;
    for (let count = 2; this.#options.clusters.has(key) || registered.has(key); count += 1)
      key = `${base}-${count}`;
    return key;
  }

  /** Returns the ID from a previous backend, or else the endpoint's NetBox ID, or else the next free ID. */
  async #newId({ cluster, fields }: PluginRecord): Promise<number> {
    const { clusters, previousId, clock } = this.#options;
    const taken = new Set((await this.#options.store.list('proxmox')).map(({ id }) => id));
    const reader = clusters.readers.find(({ key }) => key === cluster);
    let previous: number | null = null;
    const lookUp = async (): Promise<void> => {
      if (reader !== undefined) previous = await previousId(await reader.name());
    };
    await waitWithTimeout(lookUp(), clock, waitMs);
    const freeId = [previous, netboxIdOf(String(fields.name))].find((id) => id !== null && !taken.has(id));
    return freeId ?? Math.max(0, ...taken) + 1;
  }
}

/** Extracts the NetBox ID that the plugin appends to an endpoint's name. */
export function netboxIdOf(name: string): number | null {
  const digits = / \(nb:(\d{1,9})\)$/.exec(name)?.[1];
  return digits === undefined ? null : Number(digits);
}

function withoutEmptyValues(secrets: EndpointSecrets): EndpointSecrets {
  return Object.fromEntries(Object.entries(secrets).filter(([, value]) => value != null && value !== ''));
}
