import type { Clock } from '../../base/clock.ts';
import {
  fingerprintsByNode,
  type NodeCertificates,
  onlineNodes,
  parseNodeCertificates,
} from '../../pve/nodeCertificates.ts';
import { parsePermissions } from '../../pve/permissions.ts';
import type { SeenTask } from '../history/historyStore.ts';
import type { KnownTraits } from '../model/buildContext.ts';
import { missingPrivileges, missingRights } from '../model/missingRights.ts';
import { BackupResults, type BackupResultsOptions } from './backupResults.ts';
import { SlowPoller } from './slowPoller.ts';
import { UnaskedStops } from './unaskedStops.ts';

/** How soon a change of rights shows, milliseconds. */
const rightsEveryMs = 3 * 60_000;

/** Certificates live for two years; one that ends soon is renewed soon, and then nobody wants to hear of it any more. */
const certificatesEveryMs = 30 * 60_000;
const endingEveryMs = 60_000;
const soonMs = 14 * 24 * 3_600_000;

interface Rights {
  readonly missingRights: NonNullable<KnownTraits['missingRights']>;
  readonly missingPrivileges: readonly string[];
}

export interface ClusterTraitsOptions extends BackupResultsOptions {
  readonly clock: Clock;
  /** Node that answers; `null` while it is not known. */
  readonly localNode: () => string | null;
}

/**
 * What the credential of a cluster may see, and the certificates by which the cluster is told from others. Read beside the
 * rounds; the next round takes it into the picture.
 */
export class ClusterTraits {
  readonly stops = new UnaskedStops();
  readonly #backups: BackupResults;
  readonly #rights: SlowPoller<Rights>;
  readonly #certificates: SlowPoller<NonNullable<KnownTraits['certificates']>>;

  readonly #localNode: ClusterTraitsOptions['localNode'];

  constructor({ get, clock, localNode, guests }: ClusterTraitsOptions) {
    this.#backups = new BackupResults({ get, guests });
    this.#localNode = localNode;
    this.#rights = new SlowPoller<Rights>({
      clock,
      everyMs: () => rightsEveryMs,
      read: async () => {
        const permissions = parsePermissions(await get('/access/permissions'));
        return permissions === null
          ? null
          : { missingRights: missingRights(permissions), missingPrivileges: missingPrivileges(permissions) };
      },
    });
    this.#certificates = new SlowPoller({
      clock,
      everyMs: ({ endMs }) =>
        endMs !== null && endMs - clock.now() < soonMs ? endingEveryMs : certificatesEveryMs,
      read: async () => {
        const nodes = await get('/nodes');
        const known: (NodeCertificates & { readonly node: string })[] = [];
        // One after the other, so that rounds need not wait for them; the answering node is the surest to tell the authority.
        for (const node of new Set([localNode() ?? '', ...onlineNodes(nodes)])) {
          const info = await get(`/nodes/${encodeURIComponent(node)}/certificates/info`).catch(() => null);
          known.push({ node, ...parseNodeCertificates(info) });
        }
        const ends = known.flatMap(({ node, offered }) => {
          const endS = offered?.notafter ?? null;
          return endS === null ? [] : [{ node, endMs: endS * 1000 }];
        });
        const [first] = ends.sort((a, b) => a.endMs - b.endMs);
        return {
          authority: known.find(({ authority }) => authority !== null)?.authority?.fingerprint ?? null,
          byNode: fingerprintsByNode(nodes),
          endMs: first?.endMs ?? null,
          endNode: first?.node ?? null,
        };
      },
    });
  }

  get known(): Omit<KnownTraits, 'missedStarts'> {
    return {
      missingRights: this.#rights.value?.missingRights ?? null,
      missingPrivileges: this.#rights.value?.missingPrivileges ?? [],
      certificates: this.#certificates.value,
      failedBackups: this.#backups.failed,
      unaskedStops: this.stops.list,
    };
  }

  /**
   * Takes the list of tasks that the timeline has read. One that lacks the tasks of others says neither that no backup failed nor
   * that nobody stopped a guest.
   */
  noteTasks(tasks: readonly SeenTask[], nowMs: number): void {
    if (this.#rights.value?.missingRights.some(({ part }) => part === 'tasks') === true) return;
    void this.#backups.take(tasks);
    this.stops.judge(tasks, nowMs);
  }

  /** Reads what is due. Resolves with the rights, which decide what an empty list means. */
  readDue(): Promise<void> {
    if (this.#localNode() !== null) void this.#certificates.readIfDue();
    return this.#rights.readIfDue();
  }

  /** Reads both anew, because somebody may have changed them. */
  async readNow(): Promise<void> {
    await Promise.all([
      this.#rights.readNow(),
      this.#localNode() === null ? null : this.#certificates.readNow(),
    ]);
  }
}
