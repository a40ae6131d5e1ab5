import type { DrainProgress } from '../../contract/model/maintenance.ts';
import { toneRank } from '../../contract/stateView.ts';
import type { Finding } from '../../ha/checks/finding.ts';
import { lastKnownState } from '../states/states.ts';
import { type Survival, unknownSurvivalBadge } from '../states/survival.ts';
import type { LastKnownReason } from './clusterContext.ts';
import type { LossFates } from './lossFates.ts';
import type { NetBoxNote } from './netboxNote.ts';
import type { Rights } from './rights.ts';

/**
 * What was worked out beside everything else, by id of the cluster or node it is about. It goes with its subject, so that
 * one that returns is not judged by what it was before.
 */
export class BackgroundNotes {
  readonly #survival = new Map<string, Survival>();
  readonly #findings = new Map<
    string,
    { readonly reported: readonly Finding[]; readonly asOf: LastKnownReason }
  >();
  readonly #drains = new Map<string, DrainProgress>();
  readonly #lossFates = new Map<string, LossFates>();
  readonly #netbox = new Map<string, NetBoxNote>();
  readonly #rights = new Map<string, Rights>();

  /** Whether the cluster goes on when any one node fails; a memory once its rows are one. */
  survival(clusterId: string, asOf: LastKnownReason): Survival | undefined {
    const state = this.#survival.get(clusterId);
    if (state === undefined || asOf === null) return state;
    return { ...lastKnownState(state), badge: unknownSurvivalBadge, stranded: [] };
  }

  /** Returns whether this says something else than before; `null` when there is nothing to foresee. */
  noteSurvival(clusterId: string, state: Survival | null): boolean {
    const before = this.#survival.get(clusterId) ?? null;
    if (JSON.stringify(before) === JSON.stringify(state)) return false;
    if (state === null) this.#survival.delete(clusterId);
    else this.#survival.set(clusterId, state);
    return true;
  }

  /** Takes back that a cluster survives the loss of a node, because it has just lost one. Bad news stays until it is renewed. */
  withdrawPromise(clusterId: string): void {
    const state = this.#survival.get(clusterId);
    if (state !== undefined && toneRank[state.tone] < toneRank.warn) this.#survival.delete(clusterId);
  }

  /** What was found while the cluster's rows were worth what they are now; `undefined` before that. */
  findings(clusterId: string, asOf: LastKnownReason): readonly Finding[] | undefined {
    const found = this.#findings.get(clusterId);
    return found?.asOf === asOf ? found.reported : undefined;
  }

  /** Returns whether this says something else than before. */
  noteFindings(clusterId: string, reported: readonly Finding[], asOf: LastKnownReason): boolean {
    const before = this.findings(clusterId, asOf);
    if (before !== undefined && JSON.stringify(before) === JSON.stringify(reported)) return false;
    this.#findings.set(clusterId, { reported, asOf });
    return true;
  }

  lossFates(clusterId: string): LossFates | undefined {
    return this.#lossFates.get(clusterId);
  }

  /** Returns whether this says something else than before. */
  noteLossFates(clusterId: string, reported: LossFates | null): boolean {
    const text = (fates: LossFates | null | undefined): string =>
      fates == null ? '' : JSON.stringify([fates.lost, ...fates.fates.values()]);
    if (text(this.#lossFates.get(clusterId)) === text(reported)) return false;
    if (reported === null) this.#lossFates.delete(clusterId);
    else this.#lossFates.set(clusterId, reported);
    return true;
  }

  /** How far the drain of a node in maintenance has got. */
  drain(nodeId: string): DrainProgress | undefined {
    return this.#drains.get(nodeId);
  }

  /** Returns whether this says something else than before. */
  noteDrain(nodeId: string, progress: DrainProgress | undefined): boolean {
    if (JSON.stringify(this.#drains.get(nodeId)) === JSON.stringify(progress)) return false;
    if (progress === undefined) this.#drains.delete(nodeId);
    else this.#drains.set(nodeId, progress);
    return true;
  }

  /** What NetBox has of a cluster, node or guest. */
  netbox(id: string): NetBoxNote | undefined {
    return this.#netbox.get(id);
  }

  /** Returns the ids of which this says something else than before. */
  noteNetBox(connectionId: string, notes: ReadonlyMap<string, NetBoxNote>): string[] {
    const ofConnection = (id: string): boolean =>
      id.slice(id.indexOf(':') + 1).startsWith(`${connectionId}.`);
    const dropped = [...this.#netbox.keys()].filter((id) => ofConnection(id) && !notes.has(id));
    for (const id of dropped) this.#netbox.delete(id);
    const changed = [...notes].filter(
      ([id, note]) => JSON.stringify(this.#netbox.get(id)) !== JSON.stringify(note),
    );
    for (const [id, note] of changed) this.#netbox.set(id, note);
    return [...dropped, ...changed.map(([id]) => id)];
  }

  /** What a server lets the person of a connection change. */
  rights(connectionId: string): Rights | undefined {
    return this.#rights.get(connectionId);
  }

  /** Returns whether this says something else than before. */
  noteRights(connectionId: string, { connectionName, nameCluster, isOffered, me }: Rights): boolean {
    const rights = {
      connectionName,
      nameCluster,
      isOffered,
      me:
        me === null
          ? null
          : {
              permissions: me.permissions,
              writes_enabled: me.writes_enabled,
              writable_clusters: me.writable_clusters,
            },
    };
    if (JSON.stringify(this.#rights.get(connectionId)) === JSON.stringify(rights)) return false;
    this.#rights.set(connectionId, rights);
    return true;
  }

  /** Drops what was noted about a connection, cluster or node that is gone. */
  forget(id: string): void {
    this.#survival.delete(id);
    this.#findings.delete(id);
    this.#drains.delete(id);
    this.#lossFates.delete(id);
    this.#netbox.delete(id);
    this.#rights.delete(id);
  }
}
