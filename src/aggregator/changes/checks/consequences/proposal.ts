import type { RequestReplica } from '../../../../contract/intent/approvalRequest.ts';
import type { Consequence, Preview } from '../../../../contract/operate/consequences.ts';
import { worstFirst } from '../../../../contract/operate/finding.ts';
import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';
import type { ClusterSnapshot } from '../../../../ha/prediction/clusterSnapshot.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import { type CheckResult, findingsIn, type HaEffect, toReleased } from '../findings/checkResult.ts';

/** The inputs of a preview, which are the same for documents, forms, commands and drains. */

/** A guest's complete Proxmox configuration, with its pending changes applied. */
export type GuestValues = Readonly<Record<string, string>>;

/** A restore over a guest, or a rollback to a snapshot. */
export type DiskReplacement =
  | { readonly by: 'restore' }
  | { readonly by: 'rollback'; readonly snapshotAtMs: number | null };

/** A guest that is created or reconfigured. */
export interface ProposedGuest {
  readonly vmid: number;
  readonly kind: 'qemu' | 'lxc';
  readonly name: string | null;
  readonly node: string;
  /** `null` if it is unknown, as in a read-only plan. */
  readonly config: GuestValues | null;
  /** Set if the content of an existing guest's disks is replaced. */
  readonly replacement?: DiskReplacement | undefined;
  /** For a clone, the configuration that it is copied from. */
  readonly sourceConfig?: GuestValues | undefined;
}

/** All changes that are previewed together. The steps follow the changes to the guests, and have valid options. */
export interface Proposal {
  readonly guests: readonly ProposedGuest[];
  readonly steps: readonly OperationStep[];
  /** Guests whose deletion is requested. They keep their memory and addresses, because the request may be rejected. */
  readonly deletedVmids?: readonly number[];
  /** The replicas that their requests name, by VMID. Default: those that a new request would name. */
  readonly deletedReplicas?: ReadonlyMap<number, readonly RequestReplica[]>;
  /** Nodes that fail together. Default: each node fails alone. */
  readonly failedNodes?: readonly string[] | undefined;
}

/** A result, with what it affects. */
export type ClusterEffect = CheckResult & Pick<Consequence, 'topic' | 'vmid' | 'job' | 'replica_target'>;

/** What a proposal would do to the cluster. */
export interface Prediction extends Pick<Preview, 'moves'> {
  readonly consequences: readonly ClusterEffect[];
  readonly ha: readonly HaEffect[];
}

/** Returns a prediction as a reply. */
export function toPreview({ consequences, ha, ...moves }: Prediction): Preview {
  return {
    consequences: consequences.map(toReleased),
    ha: ha.map(toReleased),
    ...moves,
    ranked_findings: worstFirst(findingsIn([...consequences, ...ha])),
  };
}

/** Predicts the consequences of a proposal on a cluster. */
export type Previewer = (cluster: IntentCluster, proposal: Proposal) => Promise<Prediction>;

/** The collector's cached data about one cluster. */
export interface PreviewSources {
  /** Returns a snapshot with the configurations of these HA guests; `null` if the cluster has not been read. */
  readSnapshot(vmids: ReadonlySet<number>): Promise<ClusterSnapshot | null>;
  /** Returns the IP and MAC addresses of the guests. A guest that could not be read is absent. */
  readAddresses(): Promise<readonly { readonly vmid: number; readonly addresses: readonly string[] }[]>;
}

/** What a preview reads. A plan passes its own probe, so that no configuration is read twice. */
export interface PreviewContext {
  readonly probe: ClusterProbe;
  readonly sources: PreviewSources;
  readonly nowMs: number;
}

/** Attributes a finding to a topic and a guest. */
export function toConsequence(
  topic: ClusterEffect['topic'],
  vmid: number | null,
  finding: CheckResult,
): ClusterEffect {
  return { ...finding, topic, vmid };
}
