import { changeServiceMessages } from '../../facts/changeServiceMessages.ts';
import { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { operationStepMessages } from './operationStepMessages.ts';
import type { Subject, SubjectKind } from './subject.ts';

/** A node as the subject of an operation, with its current state. */
export interface NodeSubject extends Subject {
  readonly node: string;
  readonly isOnline: boolean | null;
  readonly isInMaintenance: boolean | null;
  readonly uptimeSeconds: number | null;
}

/** Nodes as subjects, identified by name. */
export const nodes: SubjectKind<NodeSubject> = {
  label: ({ node }) => (node === null ? null : operationStepMessages.nodeLabel({ node })),
  async read(api, { node: name }) {
    const facts = await new ClusterProbe(api).facts();
    const found = facts.nodes.find((candidate) => candidate.name === name);
    if (found === undefined) return null;
    const state =
      found.online === null ? changeServiceMessages.unknownState() : found.online ? 'online' : 'offline';
    return {
      kind: null,
      vmid: null,
      node: found.name,
      name: found.name,
      state,
      statusText: operationStepMessages.nodeStatus({ state }),
      target: `node/${found.name}`,
      isOnline: found.online,
      isInMaintenance: found.maintenance,
      uptimeSeconds: found.uptimeSeconds,
    };
  },
};
