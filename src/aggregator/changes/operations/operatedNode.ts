import { ClusterProbe } from '../probe/clusterProbe.ts';
import type { Subject, SubjectKind } from './subject.ts';

/** A node as its cluster sees it now. */
export interface OperatedNode extends Subject {
  readonly node: string;
  readonly isOnline: boolean | null;
  readonly uptimeS: number | null;
}

/** Nodes, by name. */
export const nodes: SubjectKind<OperatedNode> = {
  permission: 'operate_nodes',
  label: ({ node }) => (node === null ? null : `node ${node}`),
  async read(api, { node: name }) {
    const facts = await new ClusterProbe(api).facts();
    const found = facts.nodes.find((one) => one.name === name);
    if (found === undefined) return null;
    const state = found.online === null ? 'in an unknown state' : found.online ? 'online' : 'offline';
    return {
      kind: null,
      vmid: null,
      node: found.name,
      name: found.name,
      state,
      standing: `It is ${state}.`,
      target: `node/${found.name}`,
      isOnline: found.online,
      uptimeS: found.uptimeS,
    };
  },
};
