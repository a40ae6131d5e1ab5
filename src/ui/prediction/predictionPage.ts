import * as z from 'zod';
import type { Disposable } from '../../base/lifecycle.ts';
import { routes } from '../../contract/fleet/routes.ts';
import type { OutageCheck } from '../../contract/model/nodeOutage.ts';
import type { DrainPlan } from '../../contract/operate/drain.ts';
import { operationRoutes } from '../../contract/operate/operationRoutes.ts';
import type { PageInput } from '../../contract/pages/page.ts';
import type { ActionButton } from '../../contract/pages/pageElements.ts';
import { withRelatedProblems } from '../../domain/effective/displayedState.ts';
import { predictionFixes } from '../../domain/fixes/predictionFixes.ts';
import { managingSteps } from '../../domain/fixes/unmanagedFixes.ts';
import { clusterDisplayName } from '../../domain/fleet/clusterNames.ts';
import type { FleetModel, ModelChange } from '../../domain/fleet/fleetModel.ts';
import { type AddedGuests, fitAddedGuests } from '../../domain/prediction/addedGuests.ts';
import { snapshotForPrediction } from '../../domain/prediction/modelSnapshot.ts';
import { downVmids } from '../../domain/prediction/predictFailure.ts';
import { notReportedState } from '../../domain/states/states.ts';
import { drainButton } from '../../domain/text/operationButtons.ts';
import type { ClusterSnapshot } from '../../ha/prediction/clusterSnapshot.ts';
import { asFleetConnection } from '../asFleetConnection.ts';
import { connectingContent } from '../banners/connectingContent.ts';
import { checkAvailability } from '../operations/availability.ts';
import { BasePage } from '../pages/basePage.ts';
import type { PageContent, PageController, PageServices } from '../pages/pageController.ts';
import { parsePageParams } from '../pages/pageParams.ts';
import { PagePoller } from '../pages/pagePoller.ts';
import { pageText } from '../pages/pageText.ts';
import { addedGuestsBlock, noAddedGuests, parseAddedGuests } from './addedGuestsBlock.ts';
import { failureReport } from './failureReport.ts';
import { FixPreview } from './fixPreview.ts';
import { maintenanceReport } from './maintenanceReport.ts';
import { predictionContent, unknownClusterContent } from './predictionContent.ts';
import { predictionMap } from './predictionMap.ts';
import { predictionPageMessages } from './predictionPageMessages.ts';
import type { PredictionReport } from './predictionReport.ts';
import { scenarioDropdown, scenarioInput } from './scenarioDropdown.ts';
import { type PredictionParams, predictionPageKey } from './scenarioKeys.ts';

/** The What If and Maintenance pages. */

/** How long changes are collected before the prediction is recalculated. */
const refreshDelayMs = 1_000;
/** How often the Maintenance page asks the aggregator to check the live cluster. */
const outageCheckIntervalMs = 15_000;
/** A drain plan reads the configuration of every guest on the node. */
const drainPlanIntervalMs = 120_000;

const paramsSchema = z.union([
  z.tuple([z.string(), z.array(z.string()), z.enum(['failure', 'maintenance'])]),
  z.tuple([z.string(), z.array(z.string())]),
]);

/**
 * Returns the key of What If for the nodes among some records. Without a node, it shows the failure that the cluster
 * tolerates least, if there is one. Returns `null` if the first record belongs to no cluster.
 */
export function whatIfPageKey(model: FleetModel, recordIds: readonly string[]): string | null {
  const clusterId = model.clusterIdOf(recordIds[0] ?? '');
  if (clusterId === undefined) return null;
  const selected = [...new Set(recordIds)]
    .filter((id) => model.clusterIdOf(id) === clusterId)
    .flatMap((id) => model.node(id)?.name ?? []);
  const worstNode = model.failureTolerance(clusterId)?.worstNode;
  const nodes = selected.length > 0 || worstNode === undefined ? selected : [worstNode];
  return predictionPageKey({ clusterId, nodes, mode: 'failure' });
}

/** Opens the What If or Maintenance page. It recalculates its prediction whenever the cluster changes. */
export function openPredictionPage(pageKey: string, services: PageServices): PageController | null {
  const params = parsePageParams(pageKey, paramsSchema);
  if (params === null) return null;
  const [clusterId, nodes, mode = 'failure'] = params;
  return new PredictionPage({ clusterId, nodes, mode }, services);
}

class PredictionPage extends BasePage implements PageController {
  #params: PredictionParams;
  readonly #services: PageServices;
  readonly #outageCheck: PagePoller<OutageCheck | null>;
  readonly #drainPlan: PagePoller<DrainPlan | null>;
  readonly #fixPreview: FixPreview;
  #addedGuests = noAddedGuests;
  #timer: Disposable | null = null;

  constructor(params: PredictionParams, services: PageServices) {
    super();
    this.#params = params;
    this.#services = services;
    this.#fixPreview = this.disposables.add(new FixPreview(services, () => this.changed.fire()));
    this.#outageCheck = this.disposables.add(
      new PagePoller({
        read: () => this.#readOutageCheck(),
        intervalMs: () => outageCheckIntervalMs,
        onChange: () => this.changed.fire(),
        clock: services.clock,
      }),
    );
    this.#drainPlan = this.disposables.add(
      new PagePoller({
        read: () => this.#readDrainPlan(),
        intervalMs: () => drainPlanIntervalMs,
        onChange: () => this.changed.fire(),
        clock: services.clock,
      }),
    );
    if (services.drains !== undefined)
      this.disposables.add(
        services.drains.onDidChange(() => {
          this.#drainPlan.refreshIfVisible();
          this.changed.fire();
        }),
      );
    this.disposables.add(
      services.model.onDidChange((change) => {
        if (this.#isAffectedBy(change)) this.#scheduleRefresh();
      }),
    );
  }

  get pageKey(): string {
    return predictionPageKey(this.#params);
  }

  build(): PageContent {
    const { clusterId, nodes, mode } = this.#params;
    const { model } = this.#services;
    const snapshot = snapshotForPrediction(model, clusterId);
    const entry = model.clusterEntry(clusterId);
    if (snapshot === null || entry === undefined)
      return {
        ...unknownClusterContent(mode),
        ...connectingContent(model, clusterId, this.#services.clock.now()),
      };
    const name = clusterDisplayName(model, entry);
    const { value: check, error } = this.#outageCheck;
    const liveCheck = error === null && check !== null && check.node === nodes[0] ? check : undefined;
    const nodeId = model.nodeId(clusterId, nodes[0] ?? '');
    const plan = this.#services.drains?.planOf(nodeId) ?? this.#drainPlan.value;
    const report =
      mode === 'maintenance'
        ? maintenanceReport(
            snapshot,
            name,
            nodes[0] ?? '',
            liveCheck,
            plan !== null && plan.node === nodes[0] ? plan : undefined,
          )
        : failureReport(snapshot, name, nodes, downVmids(model, clusterId));
    const freshness =
      model.context(clusterId)?.freshness ?? notReportedState(predictionPageMessages.ageNotReported());
    const columns = report.columns.map((column) => ({
      ...column,
      state: withRelatedProblems(model, model.nodeId(clusterId, column.node), column.state),
    }));
    const guests = mode === 'failure' ? parseAddedGuests(this.#addedGuests) : null;
    const { fit, byNode } = this.#fit(snapshot, report, guests === 'invalid' ? null : guests);
    const steps = managingSteps(model, clusterId, report.problems);
    const preview = this.#fixPreview.consequencesOf({ clusterId, nodes, steps });
    return predictionContent(
      this.#params,
      { ...report, columns },
      {
        scenarios: scenarioDropdown(model, clusterId, this.#params),
        freshness,
        breadcrumb: [{ label: name, action: { kind: 'open', id: clusterId } }],
        buttons: mode === 'maintenance' ? [this.#drainButton(nodeId, report.verdict.tone !== 'fail')] : [],
        nodeId: (node) => model.nodeId(clusterId, node),
        guestId: (vmid) => model.guestId(clusterId, vmid),
        map: predictionMap(model, entry, this.#params, report, byNode),
        fixes: predictionFixes(model, entry, report.problems, preview),
        extraBlocks: mode === 'failure' ? [addedGuestsBlock(this.#addedGuests, fit)] : [],
      },
    );
  }

  #fit(snapshot: ClusterSnapshot, { problems }: PredictionReport, guests: AddedGuests | null) {
    const isKnown = this.#services.model.staleReason(this.#params.clusterId) === null;
    // Without quorum, no guest can be started.
    const remaining = problems.remainsQuorate === false ? { resources: [], targets: [] } : problems;
    const fit = guests !== null && isKnown ? fitAddedGuests(snapshot, remaining, guests) : null;
    const byNode = new Map(
      [...(fit?.countByNode ?? [])].map(([node, count]) => [
        node,
        { count, memoryBytes: count * (guests?.memoryBytes ?? 0) },
      ]),
    );
    return { fit, byNode };
  }

  #drainButton(nodeId: string, isRecommended: boolean): ActionButton {
    const disabledReason = checkAvailability(this.#services.model, 'drain', [nodeId])?.text ?? null;
    return { ...drainButton(nodeId), disabledReason, isPrimary: isRecommended };
  }

  handle({ name, value }: PageInput): void | Promise<void> {
    if (name === scenarioInput) return this.#services.run('proxbox.cluster.whatIf', { scenario: value });
    if (name === 'copy') return this.#services.copy(pageText(this.build()));
    if (name === 'count' || name === 'memoryGib') {
      this.#addedGuests = { ...this.#addedGuests, [name]: value };
      this.changed.fire();
    }
    if (name !== 'node') return;
    const { nodes, mode } = this.#params;
    const others = nodes.filter((node) => node !== value);
    const toggled = others.length < nodes.length ? others : [...nodes, value];
    this.#params = { ...this.#params, nodes: mode === 'maintenance' ? [value] : toggled };
    this.#outageCheck.refreshIfVisible();
    this.#drainPlan.refreshIfVisible();
    this.changed.fire();
  }

  setVisible(isVisible: boolean): void {
    this.#fixPreview.setVisible(isVisible && this.#params.mode === 'failure');
    for (const poller of [this.#outageCheck, this.#drainPlan])
      poller.setVisible(isVisible && this.#params.mode === 'maintenance');
  }

  /** Without a plan, as for a user who may not drain, the guests that HA does not move have no target. */
  async #readDrainPlan(): Promise<DrainPlan | null> {
    const { model } = this.#services;
    const { clusterId, nodes } = this.#params;
    const [node = ''] = nodes;
    const entry = model.clusterEntry(clusterId);
    if (entry === undefined) return null;
    const params = { cluster: entry.record.key, node };
    const emptyPlan: DrainPlan = { node, steps: [], stopped: null, warnings: [] };
    return asFleetConnection(entry.connection)
      .read(operationRoutes.drainPlan, { params })
      .catch(() => emptyPlan);
  }

  async #readOutageCheck(): Promise<OutageCheck | null> {
    const {
      clusterId,
      nodes: [node],
    } = this.#params;
    const entry = this.#services.model.clusterEntry(clusterId);
    if (entry === undefined || node === undefined) return null;
    return asFleetConnection(entry.connection).read(routes.outageCheck, {
      params: { cluster: entry.record.key, node },
    });
  }

  override dispose(): void {
    this.#timer?.dispose();
    super.dispose();
  }

  #isAffectedBy({ changed, removed, contexts, connections }: ModelChange): boolean {
    const { clusterId } = this.#params;
    return (
      contexts.has(clusterId) ||
      connections.size > 0 ||
      // The cluster of a removed record can no longer be determined.
      removed.size > 0 ||
      [...changed].some((id) => this.#services.model.clusterIdOf(id) === clusterId)
    );
  }

  /** Throttles recalculation, because a large cluster changes constantly and each prediction is computed from scratch. */
  #scheduleRefresh(): void {
    this.#timer ??= this.#services.clock.setTimeout(() => {
      this.#timer = null;
      this.changed.fire();
    }, refreshDelayMs);
  }
}
