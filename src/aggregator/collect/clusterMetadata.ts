import type { FleetError } from '../../contract/model/fleetError.ts';
import { orNull } from '../../http/orNull.ts';
import { pveApi } from '../../pve/api/pveApi.ts';
import { fingerprintsByNode, type NodeCertificates } from '../../pve/nodeCertificates.ts';
import type { PvePermissions } from '../../pve/permissions.ts';
import type { ClusterTask } from '../store/records/historyStore.ts';
import { BackupTracker, type BackupTrackerOptions } from './backups/backupTracker.ts';
import { UnexpectedStopDetector } from './guests/unexpectedStopDetector.ts';
import { missingOperationPrivileges, missingReadPrivileges } from './model/missingPrivileges.ts';
import type { KnownMetadata } from './model/recordInputs.ts';
import { SlowPoller } from './polling/slowPoller.ts';
import { CopyUsePoller } from './testCopies/copyUsePoller.ts';

/** Polls the cluster data that changes slowly, such as the token's privileges and the node certificates. */

/** How often the credential's privileges are read. */
const privilegesIntervalMs = 3 * 60_000;

/**
 * Certificates last two years and are read rarely. One that is about to expire is read often, so that its alarm
 * clears soon after renewal.
 */
const certificatesIntervalMs = 30 * 60_000;
const expiringIntervalMs = 60_000;
const expiryThresholdMs = 14 * 24 * 3_600_000;

interface Privileges {
  readonly permissions: PvePermissions;
  readonly missingReadPrivileges: NonNullable<KnownMetadata['missingReadPrivileges']>;
  readonly missingPrivileges: readonly string[];
}

export interface ClusterMetadataOptions extends Omit<BackupTrackerOptions, 'permissions'> {
  /** Returns the responding node, or `null` if it is not known yet. */
  readonly localNode: () => string | null;
}

/**
 * Tracks slowly changing cluster data: the credential's privileges, node certificates, backups and unexpected
 * stops. It is read in the background, and the next round adds it to the records.
 */
export class ClusterMetadata {
  readonly stops = new UnexpectedStopDetector();
  readonly backups: BackupTracker;
  readonly testCopies: CopyUsePoller;
  readonly #privileges: SlowPoller<Privileges>;
  readonly #certificates: SlowPoller<NonNullable<KnownMetadata['certificates']>>;

  #taskListError: FleetError | null = null;
  readonly #changed: () => void;
  readonly #localNode: ClusterMetadataOptions['localNode'];

  constructor({ localNode, ...options }: ClusterMetadataOptions) {
    const { get, clock } = options;
    this.backups = new BackupTracker({
      ...options,
      permissions: () => this.#privileges.value?.permissions ?? null,
    });
    this.testCopies = new CopyUsePoller(options);
    this.#localNode = localNode;
    this.#changed = options.changed;
    this.#privileges = new SlowPoller<Privileges>({
      clock,
      intervalMs: () => privilegesIntervalMs,
      read: async () => {
        const permissions = await pveApi.permissions.read(get);
        return {
          permissions,
          missingReadPrivileges: missingReadPrivileges(permissions),
          missingPrivileges: missingOperationPrivileges(permissions),
        };
      },
    });
    this.#certificates = new SlowPoller({
      clock,
      intervalMs: ({ earliestExpiryMs }) =>
        earliestExpiryMs !== null && earliestExpiryMs - clock.now() < expiryThresholdMs
          ? expiringIntervalMs
          : certificatesIntervalMs,
      read: async (): Promise<NonNullable<KnownMetadata['certificates']>> => {
        const { rows: nodes } = await pveApi.nodes.read(get);
        const onlineNodes = nodes.flatMap(({ node, status }) => (status === 'online' ? node : []));
        const known: (NodeCertificates & { readonly node: string })[] = [];
        // Sequential, so that rounds are not delayed. The responding node comes first because it is the most likely
        // to return the CA.
        for (const node of new Set([localNode() ?? '', ...onlineNodes])) {
          const info = await orNull(pveApi.certificates.read(get, { node }));
          if (info !== null) known.push({ node, ...info });
        }
        const expirations = known.flatMap(({ node, presented }) => {
          const endSeconds = presented?.notafter ?? null;
          return endSeconds === null ? [] : [{ node, endMs: endSeconds * 1000 }];
        });
        // A node that cannot be read keeps its last expiration.
        const { earliestExpiryNode: lastNode = null, earliestExpiryMs: lastEndMs = null } =
          this.#certificates.value ?? {};
        const isLastNode = ({ node }: { readonly node: string }): boolean => node === lastNode;
        if (
          lastNode !== null &&
          lastEndMs !== null &&
          nodes.some(isLastNode) &&
          !expirations.some(isLastNode)
        )
          expirations.push({ node: lastNode, endMs: lastEndMs });
        const [first] = expirations.sort((a, b) => a.endMs - b.endMs);
        return {
          caFingerprint: known.find(({ ca }) => ca !== null)?.ca?.fingerprint ?? null,
          byNode: fingerprintsByNode(nodes),
          earliestExpiryMs: first?.endMs ?? null,
          earliestExpiryNode: first?.node ?? null,
          unreadNodes: nodes.flatMap(({ node }) =>
            expirations.some((row) => row.node === node) ? [] : node,
          ),
        };
      },
    });
  }

  get known(): Omit<KnownMetadata, 'missedStarts'> {
    return {
      missingReadPrivileges: this.#privileges.value?.missingReadPrivileges ?? null,
      missingPrivileges: this.#privileges.value?.missingPrivileges ?? [],
      certificates: this.#certificates.value,
      failedBackups: this.backups.summary.failed,
      backups: this.backups.summary.status,
      unexpectedStops: this.stops.list,
      unexplainedStops: this.stops.pending,
      taskListError: this.#taskListError,
    };
  }

  /**
   * Processes the task list that the timeline has read. The list is ignored if the credential cannot see other users'
   * tasks, because failed backups and deliberate stops would be missing.
   */
  recordTasks(tasks: readonly ClusterTask[], nowMs: number): void {
    if (this.#privileges.value?.missingReadPrivileges.some(({ part }) => part === 'tasks') === true) return;
    void this.backups.recordTasks(tasks);
    const pendingCount = this.stops.pending.length;
    this.stops.evaluate(tasks, nowMs);
    if (this.stops.pending.length !== pendingCount) this.#changed();
  }

  /** Records why the task list cannot be read, or with `null` that it can. */
  recordTaskListError(error: FleetError | null, nowMs: number): void {
    // A server that does not implement the list, such as a filtering proxy, is not failing.
    const isFailure = error !== null && error.httpStatus !== 501 && error.httpStatus !== 404;
    this.#taskListError = isFailure ? { ...error, sinceMs: this.#taskListError?.sinceMs ?? nowMs } : null;
  }

  /** Reads whatever is due. Resolves when the privileges are read, because they determine what an empty list means. */
  readDue(): Promise<void> {
    if (this.#localNode() !== null) void this.#certificates.readIfDue();
    return this.#privileges.readIfDue();
  }

  /** Reads the privileges without waiting for their interval. Never rejects. */
  readPrivilegesNow(): Promise<void> {
    return this.#privileges.readNow();
  }

  /** Reads privileges, certificates and test copies now, because the user may have just changed them. */
  async readNow(): Promise<void> {
    await Promise.all([
      this.#privileges.readNow(),
      this.testCopies.readNow(),
      this.#localNode() === null ? null : this.#certificates.readNow(),
    ]);
  }
}
