import { compareNatural } from '../../../base/text.ts';
import type { ClusterNode } from '../../../contract/model/node.ts';
import { parseFleetId } from '../../../domain/fleet/fleetModel.ts';
import { rowIdOf } from '../../../ui/flows/commandArguments.ts';
import { showQuickPick } from '../../quickPick.ts';
import type { Services } from '../../services.ts';
import { demoClusterName } from './demoClusters.ts';

/** Determines which simulated node a demo command applies to. */

/** A simulated node. */
export interface DemoNode {
  readonly connectionId: string;
  /** The cluster's key in the simulator. */
  readonly cluster: string;
  readonly clusterName: string;
  readonly name: string;
}

/** Returns the simulated node that a command was invoked on, or prompts for one that matches the predicate. */
export async function pickDemoNode(
  services: Services,
  argument: unknown,
  placeHolder: string,
  predicate: (node: ClusterNode) => boolean,
): Promise<DemoNode | undefined> {
  const nodes = [...services.registry.active.values()]
    .filter(({ setting }) => setting.kind === 'demo')
    .flatMap(({ setting, connection }) =>
      [...connection.store.list('nodes').values()].filter(predicate).map((node) => ({
        connectionId: setting.id,
        cluster: node.cluster,
        clusterName: demoClusterName(services, setting.id, node.cluster),
        name: node.name,
      })),
    )
    .sort((a, b) => compareNatural(`${a.cluster}/${a.name}`, `${b.cluster}/${b.name}`));
  const commandTarget = nodeOfRow(rowIdOf(argument), nodes);
  if (commandTarget !== undefined) return commandTarget;
  const chosen = await showQuickPick(
    nodes.map((node) => ({ label: node.name, description: node.clusterName, node })),
    { placeHolder, matchOnDescription: true },
  );
  return chosen?.node;
}

/** Returns the path of a simulator admin route for a node. */
export function nodePath({ cluster, name }: DemoNode, action: string): string {
  return `/clusters/${encodeURIComponent(cluster)}/nodes/${encodeURIComponent(name)}/${action}`;
}

function nodeOfRow(rowId: string | null, nodes: readonly DemoNode[]): DemoNode | undefined {
  const parsed = rowId === null ? null : parseFleetId(rowId);
  if (parsed === null || parsed === undefined) return undefined;
  return nodes.find(
    (node) =>
      parsed.connectionId === node.connectionId && parsed.recordId === `node:${node.cluster}/${node.name}`,
  );
}
