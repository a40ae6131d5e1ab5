import * as z from 'zod';
import type { Disposable } from '../../../base/lifecycle.ts';
import { parsePropertyString } from '../../../base/propertyString.ts';
import type { ConfirmedTarget } from '../../../contract/intent/approvalRequest.ts';
import type { IntentDiff } from '../../../contract/intent/diff.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { defaultGuestName, matchesGuestName } from '../../../netbox/nameResolver.ts';
import { ChangeRejectedError } from '../../changes/facts/changeRejectedError.ts';
import type { ClusterFacts } from '../../changes/facts/cluster/clusterFacts.ts';
import { ClusterProbe } from '../../changes/facts/cluster/clusterProbe.ts';
import type { IntentCluster } from '../../changes/facts/clusterAccess.ts';
import type { NetBoxClient } from '../../netbox/netboxClient.ts';
import { isNetBoxFailure, nullIfUnavailable } from '../../netbox/read/listRows.ts';
import { RegistrationError } from '../registrationError.ts';
import { branchChangeMessages } from './branchChangeMessages.ts';
import {
  type ApplyJob,
  type BranchChanges,
  readApplyJobs,
  readBranchChanges,
  readBranchSchema,
} from './branchChanges.ts';
import { ClusterLinks, type EndpointRegistration } from './clusterLinks.ts';
import { readMergedDeletionAuthors } from './deletionAuthors.ts';
import { getDiffName, getDiffVmid, matchVm } from './matchVm.ts';
import { readUserName } from './netboxUsers.ts';
import {
  type NetBoxDeletionRequest,
  type NetBoxVm,
  readDeletionRequest,
  readVms,
  readVmsNamed,
  readVmsWithVmid,
  vmidOf,
} from './netboxVms.ts';

/** Finds the Proxmox guest that a request from the NetBox plugin refers to. */

export interface GuestResolverOptions {
  readonly isNetBoxConfigured: () => Promise<boolean>;
  readonly registrations: readonly EndpointRegistration[];
  readonly clusterOf: (key: string) => IntentCluster | null;
  /** Opens a new client. Rejects with `RegistrationError` when the plugin has registered no usable NetBox. */
  readonly openNetBox: () => Promise<NetBoxClient>;
}

/** The source of a set of changes: the branch of a plan, or the run of an apply job. */
export interface ChangeOrigin {
  readonly branchId: number | null;
  readonly runUuid: string | null;
}

/** The NetBox objects behind a change. */
export interface ChangeSource {
  readonly vm: NetBoxVm;
  /** Reads the VM as it will be after the merge. */
  readonly client: NetBoxClient;
  /** `null` if the token cannot view the branch's changes. */
  readonly changes: BranchChanges | null;
}

/** A change with its target cluster. */
export interface ResolvedChange {
  readonly diff: IntentDiff;
  readonly cluster: IntentCluster;
  /** The NetBox objects behind it, or why they could not be read. */
  readonly source: ChangeSource | { readonly readError: string };
}

/** A deletion with its target cluster. */
export interface ResolvedDeletion {
  /** Set if the request was looked up in the NetBox of the configuration file, not in one that a key has registered. */
  readonly isNetBoxConfigured?: boolean;
  readonly cluster: IntentCluster;
  /** `null` if NetBox has no such request or cannot be read. */
  readonly request: NetBoxDeletionRequest | null;
}

/** The information about a guest that is available without NetBox. */
export interface GuestHint {
  readonly vmid: number | null;
  readonly name?: string | null;
  readonly node?: string | null;
  readonly isNew?: boolean;
}

const statusSchema = z.object({ plugins: z.object({ netbox_proxbox: z.string().regex(/^\d/) }) });

/**
 * Finds the guest that a plugin request refers to. The plugin sends branch changes with the ID of its first endpoint
 * regardless of the VM's cluster, and VMIDs repeat across clusters, so the NetBox object is decisive. Each instance
 * serves one request.
 */
export class GuestResolver implements Disposable {
  readonly #options: GuestResolverOptions;
  readonly #probes = new Map<string, ClusterProbe>();
  readonly #clients: NetBoxClient[] = [];
  #mainClientPromise: Promise<NetBoxClient> | null = null;
  #jobsPromise: Promise<ApplyJob[]> | null = null;
  #linksPromise: Promise<ClusterLinks> | null = null;
  readonly #responses = new Map<string, Promise<unknown>>();

  constructor(options: GuestResolverOptions) {
    this.#options = options;
  }

  /** Returns the client for NetBox's main schema. */
  mainClient(): Promise<NetBoxClient> {
    this.#mainClientPromise ??= this.#open();
    return this.#mainClientPromise;
  }

  /** Returns the main client and the links between NetBox's clusters and the aggregator's. */
  async netbox(): Promise<{ readonly client: NetBoxClient; readonly links: ClusterLinks }> {
    return { client: await this.mainClient(), links: await this.#links() };
  }

  /** Returns the plugin's version, or `null` if NetBox does not report it. */
  async pluginVersion(): Promise<string | null> {
    const status = await nullIfUnavailable(this.#getOnce('/status/'));
    return statusSchema.safeParse(status).data?.plugins.netbox_proxbox ?? null;
  }

  /** Whether the token can view the list at this path. */
  async canView(path: string): Promise<boolean> {
    return (await nullIfUnavailable(this.#getOnce(`${path}?limit=1&fields=id`))) !== null;
  }

  /** Returns the cluster's probe, which is cached for the duration of this request. */
  probe({ key, api }: IntentCluster): ClusterProbe {
    const probe = this.#probes.get(key) ?? new ClusterProbe(api);
    this.#probes.set(key, probe);
    return probe;
  }

  /** Resolves each change, or returns the error in its place. */
  async resolve(
    diffs: readonly IntentDiff[],
    origin: ChangeOrigin,
  ): Promise<(ResolvedChange | ChangeRejectedError)[]> {
    const netbox = await catchReadError(this.#readSources(diffs, origin));
    const results: (ResolvedChange | ChangeRejectedError)[] = [];
    for (const [index, diff] of diffs.entries()) {
      const resolveChange = async (): Promise<ResolvedChange> => {
        const source = 'readError' in netbox ? null : (netbox.sources[index] ?? null);
        if (source instanceof ChangeRejectedError) throw source;
        if (source !== null && 'links' in netbox) return this.#resolveViaNetBox(diff, source, netbox.links);
        const name = getDiffName(diff);
        const notFound =
          name === null
            ? branchChangeMessages.vmNotFound()
            : branchChangeMessages.namedVmNotFound({ vm: name });
        const readError = 'readError' in netbox ? netbox.readError : notFound;
        const node = diff.payload?.node ?? diff.proxmox_node;
        const hint = { vmid: getDiffVmid(diff), name, isNew: diff.op === 'create' };
        const cluster = await this.resolveWithoutNetBox(
          { ...hint, node: hint.isNew && typeof node === 'string' ? node : null },
          readError,
        );
        if ('links' in netbox) netbox.links.requireWrites(cluster.key);
        return { diff, cluster, source: { readError } };
      };
      results.push(await catchRejection(resolveChange()));
    }
    return results;
  }

  /**
   * Returns the target cluster of a request from one of the plugin's operation buttons, which sends only an endpoint ID
   * and a VMID. NetBox must have a VM with that VMID in that cluster.
   *
   * @throws ChangeRejectedError
   */
  async resolveOperationCluster(endpointId: number, vmid: number): Promise<IntentCluster> {
    const registration = this.#options.registrations.find(({ id }) => id === endpointId);
    const cluster = this.#cluster(
      registration?.cluster ?? branchChangeMessages.endpointId({ id: endpointId }),
    );
    const netbox = await catchReadError(
      this.mainClient().then((client) => Promise.all([this.#links(), readVmsWithVmid(client, vmid)])),
    );
    const notFound = (message: string): ChangeRejectedError =>
      new ChangeRejectedError(404, 'vm_not_found_in_cluster', message);
    if ('readError' in netbox) {
      if ((await this.resolveWithoutNetBox({ vmid }, netbox.readError)).key === cluster.key) return cluster;
      throw notFound(branchChangeMessages.guestNotInCluster({ cluster: cluster.key, vmid }));
    }
    const [links, vms] = netbox;
    const matching = vms.filter((vm) => links.candidates(vm)?.includes(cluster.key) === true);
    if (matching.length === 0)
      throw notFound(branchChangeMessages.guestNotInNetBox({ cluster: cluster.key, vmid }));
    links.requireWrites(cluster.key);
    // The request does not identify which VM the button was on, so each of them must match the live guest.
    for (const vm of matching) await this.#requireSameGuest(cluster, vm, null);
    return cluster;
  }

  /**
   * Returns the cluster of a deletion, which has only a VMID and a node. The VM is already deleted in NetBox, but
   * NetBox's deletion request has a copy of it.
   *
   * @param requestId ID of that request, or `null` for the guest's newest one
   * @throws ChangeRejectedError
   */
  async resolveDeletion(target: ConfirmedTarget, requestId: number | null): Promise<ResolvedDeletion> {
    const netbox = await catchReadError(
      this.mainClient().then((client) =>
        Promise.all([this.#links(), readDeletionRequest(client, target, requestId)]),
      ),
    );
    if ('readError' in netbox)
      return { cluster: await this.resolveWithoutNetBox(target, netbox.readError), request: null };
    const [links, vm] = netbox;
    const key = this.#options.registrations.find(({ cluster }) => cluster === vm?.synced?.cluster)?.cluster;
    const cluster =
      key === undefined
        ? await this.resolveWithoutNetBox(target, branchChangeMessages.requestWithoutCluster())
        : this.#cluster(key);
    links.requireWrites(cluster.key);
    if (vm?.name != null) await this.#requireRecordedIdentity(cluster, target.vmid, { ...vm, name: vm.name });
    return { cluster, request: vm, isNetBoxConfigured: await this.#options.isNetBoxConfigured() };
  }

  /** Returns the name of the user whose merge started an apply job, or `null` if NetBox does not reveal it. */
  async mergedBy(runUuid: string): Promise<string | null> {
    const jobs = await catchReadError(this.#applyJobs(runUuid));
    const [job] = 'readError' in jobs ? [] : jobs;
    return job === undefined ? null : readUserName(await this.mainClient(), job.user, job.branch_id);
  }

  /** Returns the users who deleted the VMs with these names in the branch of an apply job. */
  async deletedBy(runUuid: string, names: readonly (string | null)[]): Promise<string[]> {
    const jobs = await catchReadError(this.#applyJobs(runUuid));
    const [job] = 'readError' in jobs || names.length === 0 ? [] : jobs;
    return job === undefined ? [] : readMergedDeletionAuthors(await this.mainClient(), job.branch_id, names);
  }

  /**
   * Returns the only registered cluster that can match. A cluster that cannot be read, or whose endpoint is disabled,
   * might have the guest and therefore counts as a match.
   *
   * @param readError the reason why NetBox could not be used
   * @throws ChangeRejectedError
   */
  async resolveWithoutNetBox(hint: GuestHint, readError: string): Promise<IntentCluster> {
    const { registrations, clusterOf } = this.#options;
    const reject = (detail: string, reason = 'guest_ambiguous'): ChangeRejectedError =>
      new ChangeRejectedError(409, reason, branchChangeMessages.unresolved({ cause: readError, detail }));
    if (hint.vmid === null) throw reject(branchChangeMessages.vmidMissing());
    const keys = [...new Set(registrations.map(({ cluster }) => cluster))];
    const facts = await Promise.all(keys.map((key) => this.#facts(clusterOf(key))));
    const candidateKeys = keys.filter((_key, index) => mayContainGuest(facts[index] ?? null, hint));
    const [key, other] = candidateKeys;
    if (key === undefined)
      throw reject(branchChangeMessages.noClusterMatches({ vmid: hint.vmid }), 'guest_missing');
    if (other !== undefined)
      throw reject(
        branchChangeMessages.multipleClustersMatch({ vmid: hint.vmid, clusters: candidateKeys.join(', ') }),
      );
    const cluster = this.#cluster(key);
    if (keys.length === 1 || hint.isNew === true || hint.name == null) return cluster;
    // The intended guest may have been deleted from another cluster, leaving an unrelated guest as the only one with
    // its VMID.
    const live = await this.liveGuest(cluster, hint.vmid);
    if (live !== null && !matchesGuestName(hint.name, live.name))
      throw reject(
        branchChangeMessages.nameMismatch({
          vmid: hint.vmid,
          cluster: key,
          actualName: live.name,
          expectedName: hint.name,
        }),
      );
    return cluster;
  }

  dispose(): void {
    for (const client of this.#clients) client.dispose();
  }

  async #open(): Promise<NetBoxClient> {
    const client = await this.#options.openNetBox();
    this.#clients.push(client);
    return client;
  }

  #getOnce(path: string): Promise<unknown> {
    const response = this.#responses.get(path) ?? this.mainClient().then((client) => client.get(path));
    this.#responses.set(path, response);
    return response;
  }

  #links(): Promise<ClusterLinks> {
    this.#linksPromise ??= this.mainClient().then((client) =>
      ClusterLinks.read(client, this.#options.registrations),
    );
    return this.#linksPromise;
  }

  #applyJobs(runUuid: string): Promise<ApplyJob[]> {
    this.#jobsPromise ??= this.mainClient().then(
      async (client) => (await readApplyJobs(client, 'run_uuid', runUuid)) ?? [],
    );
    return this.#jobsPromise;
  }

  async #readSources(diffs: readonly IntentDiff[], origin: ChangeOrigin) {
    const main = await this.mainClient();
    const [links, { changes, client }] = await Promise.all([this.#links(), this.#readBranch(origin)]);
    const vmIdsForDiffs = (selectedDiffs: readonly IntentDiff[]): number[] => [
      ...new Set(selectedDiffs.flatMap(({ op, netbox_id: id }) => id ?? changes?.vmIds(op) ?? [])),
    ];
    const [retained, deleted] = await Promise.all([
      readVms(client, vmIdsForDiffs(diffs.filter(({ op }) => op !== 'delete'))),
      // A VM that the branch deletes is still in the main schema.
      readVms(main, vmIdsForDiffs(diffs.filter(({ op }) => op === 'delete'))),
    ]);
    const find = async (diff: IntentDiff): Promise<NetBoxVm | null> => {
      const vms = diff.op === 'delete' ? deleted : retained;
      if (diff.netbox_id != null) return vms.find(({ id }) => id === diff.netbox_id) ?? null;
      if (changes !== null) {
        const ids = changes.vmIds(diff.op);
        return matchVm(
          diff,
          vms.filter(({ id }) => ids.includes(id)),
        );
      }
      const name = getDiffName(diff);
      return name === null ? null : matchVm(diff, await readVmsNamed(client, name));
    };
    const sources: (ChangeSource | ChangeRejectedError | null)[] = [];
    for (const diff of diffs)
      sources.push(
        await catchRejection(find(diff).then((vm) => (vm === null ? null : { vm, client, changes }))),
      );
    return { links, sources };
  }

  async #readBranch({ branchId, runUuid }: ChangeOrigin) {
    const main = await this.mainClient();
    const [job] = runUuid === null ? [] : await this.#applyJobs(runUuid);
    const id = job?.branch_id ?? branchId;
    if (id === null) return { changes: null, client: main };
    // The apply job runs after the merge, when the main schema has everything.
    const [changes, schema] = await Promise.all([
      readBranchChanges(main, id),
      runUuid === null ? readBranchSchema(main, id) : null,
    ]);
    if (schema === null) return { changes, client: main };
    const client = await this.#open();
    client.useBranch(schema);
    return { changes, client };
  }

  async #resolveViaNetBox(
    diff: IntentDiff,
    source: ChangeSource,
    links: ClusterLinks,
  ): Promise<ResolvedChange> {
    const { vm, changes } = source;
    const key = links.requireClusterKey(vm, diff.op === 'create');
    links.requireWrites(key);
    const cluster = this.#cluster(key);
    if (diff.op !== 'create') {
      const vmid = vmidOf(vm);
      if (vmid === null)
        throw new ChangeRejectedError(
          409,
          'guest_missing',
          branchChangeMessages.vmidNotRecorded({ vm: vm.name }),
        );
      if ([vm.synced?.vmid, getDiffVmid(diff)].some((other) => other != null && other !== vmid))
        throw new ChangeRejectedError(
          409,
          'guest_ambiguous',
          branchChangeMessages.vmidConflict({ vm: vm.name }),
        );
      await this.#requireSameGuest(cluster, vm, changes?.previousName(vm.id) ?? null);
    }
    return { diff, cluster, source };
  }

  #requireSameGuest(cluster: IntentCluster, vm: NetBoxVm, previousName: string | null): Promise<void> {
    return this.#requireRecordedIdentity(cluster, vmidOf(vm) ?? 0, vm, [
      previousName,
      vm.state?.proxmox_vm_name,
    ]);
  }

  /** Proxmox reuses VMIDs, so a guest with a name or UUID that NetBox never recorded for the VM may be another guest. */
  async #requireRecordedIdentity(
    cluster: IntentCluster,
    vmid: number,
    { name, synced }: Pick<NetBoxVm, 'name' | 'synced'>,
    otherNames: readonly (string | null | undefined)[] = [],
  ): Promise<void> {
    const live = await this.liveGuest(cluster, vmid);
    if (live === null) return;
    const uuid = parsePropertyString(live.values.smbios1 ?? '').pairs.get('uuid');
    const hasOtherUuid = synced?.uuid !== undefined && synced.uuid.toLowerCase() !== uuid?.toLowerCase();
    const names = [name, synced?.name, ...otherNames];
    if (
      !hasOtherUuid &&
      names.some((candidate) => candidate != null && matchesGuestName(candidate, live.name))
    )
      return;
    throw new ChangeRejectedError(
      409,
      'guest_replaced',
      (hasOtherUuid ? branchChangeMessages.uuidChanged : branchChangeMessages.nameChanged)({
        vmid,
        name: live.name,
        cluster: cluster.key,
        vm: name,
      }),
    );
  }

  /**
   * Reads a guest's own configuration, because the cluster's list shows a new name up to 10 seconds late. Returns
   * `null` if the guest does not exist.
   */
  async liveGuest(cluster: IntentCluster, vmid: number) {
    try {
      const probe = this.probe(cluster);
      const guest = (await probe.facts()).guests.get(vmid);
      if (guest?.node == null) return null;
      const { values } = await probe.guestConfig(guest.node, guest.kind, vmid);
      return { name: values.name ?? values.hostname ?? defaultGuestName(vmid), node: guest.node, values };
    } catch (error) {
      if (!(error instanceof HttpFailure)) throw error;
      throw new ChangeRejectedError(
        502,
        'cluster_unreachable',
        branchChangeMessages.guestUnreadable({ vmid, cluster: cluster.key, reason: error.message }),
      );
    }
  }

  async #facts(cluster: IntentCluster | null): Promise<ClusterFacts | null> {
    try {
      return cluster === null ? null : await this.probe(cluster).facts();
    } catch (error) {
      if (error instanceof HttpFailure) return null;
      throw error;
    }
  }

  #cluster(key: string): IntentCluster {
    const { registrations, clusterOf } = this.#options;
    const cluster = registrations.some((candidate) => candidate.cluster === key && candidate.isEnabled)
      ? clusterOf(key)
      : null;
    if (cluster !== null) return cluster;
    throw new ChangeRejectedError(
      403,
      'endpoint_not_found',
      branchChangeMessages.endpointUnavailable({ cluster: key }),
    );
  }
}

function mayContainGuest(facts: ClusterFacts | null, { vmid, node, isNew }: GuestHint): boolean {
  if (facts === null) return true;
  if (isNew === true) return node == null || facts.nodes.some(({ name }) => name === node);
  const guest = facts.guests.get(vmid ?? 0);
  return guest !== undefined && (node == null || guest.node === node);
}

/** Resolves with the reason instead of rejecting when NetBox cannot be read. */
export async function catchReadError<T extends object>(
  pendingRead: Promise<T>,
): Promise<T | { readonly readError: string }> {
  try {
    return await pendingRead;
  } catch (error) {
    if (!isNetBoxFailure(error) && !(error instanceof RegistrationError)) throw error;
    return { readError: branchChangeMessages.netboxUnreadable({ reason: error.message.replace(/\.$/, '') }) };
  }
}

/** Resolves with a change's rejection instead of throwing it. */
export async function catchRejection<T>(work: Promise<T>): Promise<T | ChangeRejectedError> {
  try {
    return await work;
  } catch (error) {
    if (error instanceof ChangeRejectedError) return error;
    throw error;
  }
}
