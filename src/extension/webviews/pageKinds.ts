import type { ChangesPoller } from '../../ui/changes/changesPoller.ts';
import type { NetBoxPoller } from '../../ui/netbox/netboxPoller.ts';
import type { OpenPage } from '../../ui/pages/pageController.ts';
import type { PlanSources } from '../../ui/plans/planPage.ts';
import type { RollingUpdateHost } from '../../ui/rolling/rollingUpdateHost.ts';

/** The table of page types and the code that loads each of them. */

/** Data sources that some pages need in addition to the fleet model. Each is loaded on first use. */
export interface PageSources {
  /** Approval requests and runs of all aggregators. */
  poller(): Promise<ChangesPoller>;
  /** NetBox objects and differences. */
  netbox(): Promise<NetBoxPoller>;
  /** Intent documents and runs. The page's own document is loaded first, if it can be read. */
  plans(pageKey: string): Promise<PlanSources>;
  /** The dialogs and terminals of rolling updates. */
  rolling(): Promise<RollingUpdateHost>;
}

/**
 * All page types, keyed by the view type under which VS Code restores them. package.json lists the same types in
 * `activationEvents`. Each page's code is loaded when it is first opened.
 */
export const pageKinds = {
  /** The cluster page. It keeps the view type of the former HA status page, so that saved tabs are restored. */
  'proxbox.haStatus': async (sources: PageSources): Promise<OpenPage> => {
    const { openClusterPage } = await import('../../ui/cluster/clusterPage.ts');
    return (pageKey, pageServices) => openClusterPage(pageKey, pageServices, sources.poller());
  },
  'proxbox.guest': async (sources: PageSources): Promise<OpenPage> => {
    const [{ openGuestPage }, poller] = await Promise.all([
      import('../../ui/guest/guestPage.ts'),
      sources.poller(),
    ]);
    return (pageKey, pageServices) => openGuestPage(pageKey, pageServices, poller);
  },
  'proxbox.node': async (sources: PageSources): Promise<OpenPage> => {
    const [{ openNodePage }, poller] = await Promise.all([
      import('../../ui/node/nodePage.ts'),
      sources.poller(),
    ]);
    return (pageKey, pageServices) => openNodePage(pageKey, pageServices, poller);
  },
  'proxbox.plan': async (sources: PageSources, pageKey: string): Promise<OpenPage> => {
    const [{ openPlanPage }, plans, poller] = await Promise.all([
      import('../../ui/plans/planPage.ts'),
      sources.plans(pageKey),
      sources.poller(),
    ]);
    return (planKey, pageServices) => openPlanPage(planKey, pageServices, plans, poller);
  },
  'proxbox.deletion': async (sources: PageSources): Promise<OpenPage> => {
    const [{ openRequestPage }, poller] = await Promise.all([
      import('../../ui/approvals/requestPage.ts'),
      sources.poller(),
    ]);
    return (pageKey, pageServices) => openRequestPage(pageKey, pageServices, poller);
  },
  'proxbox.difference': async (sources: PageSources): Promise<OpenPage> => {
    const [{ openNetBoxPage }, poller] = await Promise.all([
      import('../../ui/netbox/netboxPage.ts'),
      sources.netbox(),
    ]);
    return (pageKey, pageServices) => openNetBoxPage(pageKey, pageServices, poller);
  },
  'proxbox.updates': async (sources: PageSources): Promise<OpenPage> => {
    const [{ openUpdatesPage }, poller] = await Promise.all([
      import('../../ui/updates/updatesPage.ts'),
      sources.poller(),
    ]);
    return (pageKey, pageServices) => openUpdatesPage(pageKey, pageServices, poller);
  },
  'proxbox.rollingUpdate': async (sources: PageSources): Promise<OpenPage> => {
    const [{ openRollingUpdatePage }, host] = await Promise.all([
      import('../../ui/rolling/rollingUpdatePage.ts'),
      sources.rolling(),
    ]);
    return (pageKey, pageServices) => openRollingUpdatePage(pageKey, pageServices, host);
  },
  'proxbox.overview': async (): Promise<OpenPage> =>
    (await import('../../ui/overview/overviewPage.ts')).openOverviewPage,
  'proxbox.alarms': async (): Promise<OpenPage> =>
    (await import('../../ui/alarms/alarmsPage.ts')).openAlarmsPage,
  'proxbox.timeline': async (): Promise<OpenPage> =>
    (await import('../../ui/timeline/timelinePage.ts')).openTimelinePage,
  'proxbox.guests': async (): Promise<OpenPage> =>
    (await import('../../ui/guestTable/guestsPage.ts')).openGuestsPage,
  'proxbox.capacity': async (): Promise<OpenPage> =>
    (await import('../../ui/capacity/capacityPage.ts')).openCapacityPage,
  'proxbox.tasks': async (): Promise<OpenPage> =>
    (await import('../../ui/tasks/failedTasksPage.ts')).openFailedTasksPage,
  'proxbox.whatIf': async (): Promise<OpenPage> =>
    (await import('../../ui/prediction/predictionPage.ts')).openPredictionPage,
};
export type PageType = keyof typeof pageKinds;
