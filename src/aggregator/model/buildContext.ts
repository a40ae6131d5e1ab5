import type { ClusterEndpoint, QuorumView } from '../../contract/model/cluster.ts';
import type { FailedBackup } from '../../contract/model/failedBackup.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import type { MissingRight } from '../../contract/model/missingRight.ts';
import type { UnaskedStop } from '../../contract/model/unaskedStop.ts';
import type { KnownTies } from './tieRecords.ts';

/** What of a cluster hardly changes and is read beside the rounds; `null` until it was. */
export interface KnownTraits {
  readonly missingRights: readonly MissingRight[] | null;
  readonly missingPrivileges: readonly string[];
  readonly certificates: {
    /** Fingerprint of the authority that signs those of the nodes. */
    readonly authority: string | null;
    readonly byNode: ReadonlyMap<string, string>;
    /** When the first one runs out, epoch milliseconds, and of which node that is. */
    readonly endMs: number | null;
    readonly endNode: string | null;
  } | null;
  readonly failedBackups: readonly FailedBackup[] | null;
  readonly unaskedStops: readonly UnaskedStop[];
  readonly missedStarts: readonly number[];
}

export const noTraitsKnown: KnownTraits = {
  missingRights: null,
  missingPrivileges: [],
  certificates: null,
  failedBackups: null,
  unaskedStops: [],
  missedStarts: [],
};

/** What a cluster's records are made from beside its parts. */
export interface BuildContext {
  readonly key: string;
  readonly nowMs: number;
  readonly pveVersion: string | null;
  readonly views: readonly QuorumView[];
  /** Whether all answers came from one side of a split cluster, and not now from this, now from that. */
  readonly isSideKnown?: boolean;
  readonly endpoints: readonly ClusterEndpoint[];
  readonly freshness: {
    readonly lastSuccessMs: number | null;
    readonly lastAttemptMs: number | null;
    readonly consecutiveFailures: number;
    readonly intervalMs: number | null;
    readonly error: FleetError | null;
  };
  /** Key of the configured cluster that this one turned out to be as well. */
  readonly duplicateOf: string | null;
  readonly ties: KnownTies;
  readonly traits: KnownTraits;
}
