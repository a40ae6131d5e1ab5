import type { Disposable } from '../../base/lifecycle.ts';
import type { PageInput } from '../../contract/pages/page.ts';
import type { ClusterEntry, ModelChange } from '../../domain/fleet/fleetModel.ts';
import type { ClusterContext } from '../../domain/model/clusterContext.ts';
import type { ContentBlock } from '../pages/pageController.ts';

/** The interface that each tab of the cluster page implements. */

/** The state of a loaded cluster at one point in time. */
export interface ClusterView {
  readonly entry: ClusterEntry;
  readonly context: ClusterContext;
  readonly nowMs: number;
}

/** The content of one tab of one cluster's page. */
export interface ClusterTabView extends Partial<Disposable> {
  blocks(view: ClusterView): readonly ContentBlock[];
  /** Called before the page is rebuilt, if the tab is visible. */
  invalidate?(change: ModelChange): void;
  handle?(input: PageInput): void | Promise<void>;
  setVisible?(isVisible: boolean): void;
}
