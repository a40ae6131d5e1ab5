import type { Clock } from '../../src/base/clock.ts';
import type { DisposableStore } from '../../src/base/lifecycle.ts';
import type { FleetModel } from '../../src/domain/fleet/fleetModel.ts';
import { FindingsMonitor } from '../../src/domain/prediction/findingsMonitor.ts';
import { PredictionMonitor } from '../../src/domain/prediction/predictionMonitor.ts';
import { paletteContext } from '../../src/ui/palette/paletteContext.ts';
import { summarizeQuorum } from '../../src/ui/quorum/quorumSummary.ts';
import { createFleetTree } from '../../src/ui/tree/fleetTree.ts';

/** Starts what runs in every window: the tree, the status bar, the Command Palette's context and the predictions. */
export function startViews(model: FleetModel, clock: Clock, disposables: DisposableStore): void {
  const tree = disposables.add(createFleetTree(model, clock));
  const drawTree = (): void => {
    for (const id of tree.children(null)) tree.row(id);
  };
  tree.onDidChange(drawTree);
  const drawStatus = (): void => {
    summarizeQuorum(model, clock.now());
    paletteContext(model, clock.now());
  };
  model.onDidChange(drawStatus);
  disposables.add(new PredictionMonitor(model, clock));
  disposables.add(new FindingsMonitor(model, clock, () => 60_000));
  drawTree();
  drawStatus();
}
