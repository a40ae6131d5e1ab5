import type { ClusterNode } from '../../contract/model/node.ts';
import { restartsElsewhere } from '../states/haResourceStates.ts';
import { isNodeLost } from '../states/nodeStates.ts';
import type { JoinedRecords } from './joinedRecords.ts';

/** What is remembered of a node's loss, because the cluster's rows forget it. */
export interface NodeLoss {
  /** When the console first saw it lost. */
  readonly seenMs: number;
  /** It was the manager's node then. */
  readonly wasMaster: boolean;
  /** No HA resource that is to run was left on it. */
  readonly wasDrained: boolean;
  /** Its LRM said before that it restarts or shuts down. */
  readonly isPlanned: boolean;
  /** Console ids of the guests that ran on it. Proxmox calls them unknown after some minutes. */
  readonly ran: ReadonlySet<string>;
  /** The same of those that were stopped, and so lost nothing. */
  readonly stopped: ReadonlySet<string>;
}

interface Remembered extends NodeLoss {
  readonly ran: Set<string>;
}

/** The nodes that are lost now, with what was true when that was first seen. */
export class NodeLosses {
  readonly #losses = new Map<string, Remembered>();
  readonly #leaving = new Set<string>();

  get(id: string): NodeLoss | undefined {
    return this.#losses.get(id);
  }

  has(id: string): boolean {
    return this.#losses.has(id);
  }

  /** Takes notice of a node as it is now; @returns whether it was lost or came back with this. */
  look(id: string, node: ClusterNode, remember: () => Omit<Remembered, 'isPlanned'>): boolean {
    const isLost = isNodeLost(node) === true;
    const isPlanned = this.#leaving.has(id);
    if (!isLost) this.#noteLeave(id, node);
    if (isLost === this.#losses.has(id)) return false;
    if (isLost) this.#losses.set(id, { ...remember(), isPlanned });
    else this.#losses.delete(id);
    return true;
  }

  /** A guest that is reported to run on a node that is lost: it ran there when that happened. */
  noteRunning(nodeId: string, guestId: string): void {
    this.#losses.get(nodeId)?.ran.add(guestId);
  }

  forget(id: string): void {
    this.#losses.delete(id);
    this.#leaving.delete(id);
  }

  #noteLeave(id: string, { lrm }: ClusterNode): void {
    if (lrm?.state === 'restarting' || lrm?.state === 'shuttingDown') this.#leaving.add(id);
    else this.#leaving.delete(id);
  }
}

/** What was on a node when it was lost, and whether it was the manager's. */
export function leftOn(
  model: JoinedRecords,
  clusterId: string,
  node: string,
): Pick<Remembered, 'wasMaster' | 'wasDrained' | 'ran' | 'stopped'> {
  const index = model.index(clusterId);
  const guestsThatAre = (status: string): Set<string> =>
    new Set([...index.guestsOn(node)].filter((id) => model.guest(id)?.status === status));
  return {
    wasMaster: model.cluster(clusterId)?.master.node === node,
    wasDrained: ![...index.resourcesOn(node)].some((id) => {
      const resource = model.resource(id);
      return resource !== undefined && restartsElsewhere(resource);
    }),
    ran: guestsThatAre('running'),
    stopped: guestsThatAre('stopped'),
  };
}
