import type { Guest } from '../../contract/model/guests/guest.ts';
import type { DrainProgress } from '../../contract/model/maintenance.ts';
import type { ShutdownMode } from '../states/nodeStates.ts';
import type { ClusterIndex } from './clusterIndex.ts';
import type { FleetRecordLookup } from './fleetRecordLookup.ts';
import type { GuestTransition } from './guestTransitions.ts';
import type { NodeRejoin } from './nodeRejoin.ts';
import type { RecoveryPrediction } from './recoveryPrediction.ts';

/** The interface through which health evaluation reads records and their relationships. */

/** The part of the fleet model that health evaluation reads: the records and their relationships. */
export interface RelatedRecordLookup extends FleetRecordLookup {
  index(clusterId: string): ClusterIndex;
  drain(nodeId: string): DrainProgress | undefined;
  isOffline(clusterId: string, node: string | null): boolean;
  shutdownMode(clusterId: string, node: string | null): ShutdownMode | null;
  recentRejoin(nodeId: string, asOfMs?: number): NodeRejoin | undefined;
  transitionOf(guestId: string): GuestTransition | undefined;
  guestOf(resourceId: string): Guest | undefined;
  resourceIdOf(guestId: string): string | undefined;
  recoveryPrediction(clusterId: string): RecoveryPrediction | undefined;
}
