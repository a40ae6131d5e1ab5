/** What NetBox's plugin registered here: the address of a Proxmox cluster, or its own. */
export interface PluginRecord {
  readonly kind: 'proxmox' | 'netbox';
  /** What NetBox knows it by from then on; never changes. */
  readonly id: number;
  /** Key of the cluster that it leads to; `null` for NetBox itself. */
  readonly cluster: string | null;
  /** True when the cluster is not in the configuration and is read for this registration alone. */
  readonly isAdded: boolean;
  /** Everything that was sent but the secrets. */
  readonly fields: Readonly<Record<string, unknown>>;
  /** The secrets, see `CredentialVault`; `null` where none are needed. */
  readonly sealed: string | null;
}

/** Who registers: stands in the journal. */
export interface Registrant {
  readonly actor: string;
  readonly keyId: string | null;
}

export interface PluginRepository {
  /** In the order of their numbers. */
  list(kind: PluginRecord['kind']): Promise<PluginRecord[]>;
  /** Makes or replaces a record, in one transaction with its entry in the journal. */
  save(record: PluginRecord, by: Registrant): Promise<void>;
}
