import * as z from 'zod';
import { minuteMs } from '../../../base/units.ts';
import type { HealthChecks } from '../../../contract/model/healthChecks.ts';
import { warningPeriodMs } from '../../../domain/alarms/rules/backupAndCertificateAlarms.ts';
import { orNull } from '../../../http/orNull.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import { fingerprintsByNode, type NodeCertificates } from '../../../pve/nodeCertificates.ts';
import type { PvePermissions } from '../../../pve/permissions.ts';
import { hasPrivilege, rootPrivileges } from '../../../pve/permissions.ts';
import {
  missingOperationPrivileges,
  missingOptionalPrivileges,
  missingReadPrivileges,
} from '../model/missingPrivileges.ts';
import type { KnownMetadata } from '../model/recordInputs.ts';
import { KeyedPoller } from '../polling/keyedPoller.ts';
import type { Subject, SubjectContext, SubjectInputs } from '../subject.ts';
import { CredentialCheck } from './credentialCheck.ts';

/** How often the credential's privileges are read. */
const privilegesIntervalMs = 3 * 60_000;

/**
 * Certificates last two years and are read rarely. One that is about to expire is read often, so that its alarm
 * clears soon after renewal.
 */
const certificatesIntervalMs = 30 * 60_000;
const expiringIntervalMs = 60_000;

type Certificates = NonNullable<KnownMetadata['certificates']>;

export const savedAccessSchema = z.object({
  /** The last known privileges on `/`. A reinstalled host's new token gets the same access. */
  tokenPrivileges: z.array(z.string()).catch([]),
});
type SavedAccess = z.infer<typeof savedAccessSchema>;

interface Privileges {
  readonly permissions: PvePermissions;
  readonly missingReadPrivileges: NonNullable<KnownMetadata['missingReadPrivileges']>;
  readonly missingPrivileges: readonly string[];
  readonly missingOptionalPrivileges: readonly string[];
}

/** Tracks what access to a cluster depends on: the credential, its privileges, and the nodes' certificates. */
export class AccessSubject implements Subject<SavedAccess> {
  readonly checks: readonly [CredentialCheck];
  readonly #cluster: string;
  readonly #privileges: KeyedPoller<Privileges>;
  readonly #certificates: KeyedPoller<Certificates>;
  /** Returns the responding node, or `null` if it is not known yet. */
  readonly #localNode: () => string | null;
  #saved: SavedAccess = { tokenPrivileges: [] };

  constructor(context: SubjectContext) {
    const { get, clock, records, reader } = context;
    this.#cluster = reader.key;
    this.checks = [new CredentialCheck(context, reader.users)];
    this.#localNode = () => records().nodes.find(({ local }) => local === true)?.name ?? null;
    this.#privileges = new KeyedPoller<Privileges>({
      clock,
      maxRetryMs: minuteMs,
      intervalMs: () => privilegesIntervalMs,
      read: async () => {
        const permissions = await pveApi.permissions.read(get);
        return {
          permissions,
          missingReadPrivileges: missingReadPrivileges(permissions),
          missingPrivileges: missingOperationPrivileges(permissions),
          missingOptionalPrivileges: missingOptionalPrivileges(permissions),
        };
      },
    });
    const isOverdue = (certificate: Certificates['mostUrgent']): boolean =>
      certificate !== null && certificate.endMs - clock.now() < warningPeriodMs(certificate.lifetimeMs);
    this.#certificates = new KeyedPoller({
      clock,
      maxRetryMs: minuteMs,
      intervalMs: ({ mostUrgent }) => (isOverdue(mostUrgent) ? expiringIntervalMs : certificatesIntervalMs),
      read: async (): Promise<Certificates> => {
        const { rows: nodes } = await pveApi.nodes.read(get);
        const onlineNodes = nodes.flatMap(({ node, status }) => (status === 'online' ? node : []));
        const known: (NodeCertificates & { readonly node: string })[] = [];
        // Sequential, so that rounds are not delayed. The responding node comes first because it is the most likely
        // to return the CA.
        for (const node of new Set([this.#localNode() ?? '', ...onlineNodes])) {
          const info = await orNull(pveApi.certificates.read(get, { node }));
          if (info !== null) known.push({ node, ...info });
        }
        const expirations = known.flatMap(({ node, presented, isCustom }) => {
          if (presented?.notafter == null) return [];
          const { notbefore: start, notafter: end } = presented;
          const lifetimeMs = start !== null && start < end ? (end - start) * 1000 : undefined;
          return [{ node, endMs: end * 1000, lifetimeMs, isCustom }];
        });
        // A node that cannot be read keeps its last expiration.
        const last = this.#certificates.value(this.#cluster)?.mostUrgent ?? null;
        const isLastNode = ({ node }: { readonly node: string }): boolean => node === last?.node;
        if (last !== null && nodes.some(isLastNode) && !expirations.some(isLastNode)) expirations.push(last);
        expirations.sort((a, b) => Number(isOverdue(b)) - Number(isOverdue(a)) || a.endMs - b.endMs);
        return {
          caFingerprint: known.find(({ ca }) => ca !== null)?.ca?.fingerprint ?? null,
          byNode: fingerprintsByNode(nodes),
          mostUrgent: expirations[0] ?? null,
          unreadNodes: nodes.flatMap(({ node }) =>
            expirations.some((row) => row.node === node) ? [] : node,
          ),
        };
      },
    });
  }

  /** The credential's privileges, or `null` if they are not known. */
  get permissions(): PvePermissions | null {
    return this.#privileges.value(this.#cluster)?.permissions ?? null;
  }

  /** Whether the credential is known to see only its own tasks in the cluster's list. */
  get areTasksHidden(): boolean {
    return (
      this.#privileges.value(this.#cluster)?.missingReadPrivileges.some(({ part }) => part === 'tasks') ===
      true
    );
  }

  /** Returns `false` only if the credential is known to lack a privilege. */
  mayHave(path: string, privilege: string): boolean {
    return this.permissions === null || hasPrivilege(this.permissions, path, privilege);
  }

  inputs(): SubjectInputs {
    const privileges = this.#privileges.value(this.#cluster);
    return {
      metadata: {
        missingReadPrivileges: privileges?.missingReadPrivileges ?? null,
        missingPrivileges: privileges?.missingPrivileges ?? [],
        missingOptionalPrivileges: privileges?.missingOptionalPrivileges ?? [],
        certificates: this.#certificates.value(this.#cluster),
      },
    };
  }

  evaluate(): Partial<HealthChecks> {
    return { credentials: this.checks[0].credentials };
  }

  save(): SavedAccess {
    if (this.permissions !== null) this.#saved = { tokenPrivileges: rootPrivileges(this.permissions) };
    return this.#saved;
  }

  restore({ tokenPrivileges }: SavedAccess): void {
    this.#saved = { tokenPrivileges };
  }

  /** Reads whatever is due. Resolves when the privileges are read, because they determine what an empty list means. */
  readDue(): Promise<void> {
    if (this.#localNode() !== null) void this.#certificates.readDue([this.#cluster]);
    return this.#privileges.readDue([this.#cluster]);
  }

  /** Reads the privileges without waiting for their interval. Never rejects. */
  readPrivilegesNow(): Promise<void> {
    return this.#privileges.readNow(this.#cluster);
  }

  /** Reads privileges and certificates now, because the user may have just changed them. */
  async readNow(): Promise<void> {
    await Promise.all([
      this.#privileges.readNow(this.#cluster),
      this.#localNode() === null ? null : this.#certificates.readNow(this.#cluster),
    ]);
  }
}
