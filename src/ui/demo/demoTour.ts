import type { PageBlock, Span } from '../../contract/pages/page.ts';
import type { ClusterEntry, FleetModel } from '../../domain/fleet/fleetModel.ts';
import { text } from '../pages/blocks.ts';
import { tourCluster } from './demoSetup.ts';
import { demoTourMessages as messages } from './demoTourMessages.ts';

const steps = [
  ['failure', 'zap'],
  ['guest', 'vm'],
  ['plan', 'checklist'],
  ['request', 'inbox'],
] as const;

/** Returns whether a connection leads to the demo, which the browser console sees as an aggregator. */
export function isDemoConnection(model: FleetModel, { id, kind }: ClusterEntry['connection']): boolean {
  return kind === 'demo' || model.permissions(id)?.me?.is_demo === true;
}

/** Returns the cluster of the tour, if the demo is loaded. */
export function findTourCluster(model: FleetModel): ClusterEntry | undefined {
  const demo = model.connections.find((connection) => isDemoConnection(model, connection));
  return demo && model.clustersOf(demo.id).find(({ record }) => record.key === tourCluster);
}

/** Returns the Overview's links to the steps of the tour. Only the editor's demo can control the simulator. */
export function tourBlocks(model: FleetModel): PageBlock[] {
  const entry = findTourCluster(model);
  if (entry === undefined) return [];
  const links = steps
    .filter(([step]) => step !== 'failure' || entry.connection.kind === 'demo')
    .flatMap(([step, icon]): Span[] => [
      ' \u2003',
      { icon, tone: 'neutral', label: '' },
      '\u00a0',
      { link: messages[step](), action: { kind: 'demoTour', id: step } },
    ]);
  return [{ id: 'tour', ...text([{ strong: messages.title() }, ...links]) }];
}
