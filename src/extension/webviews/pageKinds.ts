import type { ChangesPoller } from '../../ui/changes/changesPoller.ts';
import type { NetBoxPoller } from '../../ui/netbox/netboxPoller.ts';
import type { OpenPage } from '../../ui/pages/consolePage.ts';
import type { PlanSources } from '../../ui/plans/planPage.ts';

/** The table of page types and the code that loads each of them. */

/** Data sources that some pages need in addition to the fleet model. Each is loaded on first use. */
export interface PageSources {
  /** Approval requests and runs of all aggregators. */
  poller(): Promise<ChangesPoller>;
  /** NetBox objects and differences. */
  netbox(): Promise<NetBoxPoller>;
  /** Intent documents and runs. The page's own document is loaded first, if it can be read. */
  plans(about: string): Promise<PlanSources>;
}

/**
 * All page types, keyed by the view type under which VS Code restores them. package.json lists the same types in
 * `activationEvents`. Each page's code is loaded when it is first opened.
 */
export const pageKinds = {
  'proxbox.haStatus': async (sources: PageSources): Promise<OpenPage> => {
    const { openHaStatusPage } = await import('../../ui/haStatus/haStatusPage.ts');
    return (about, surroundings) => openHaStatusPage(about, surroundings, sources.poller());
  },
  'proxbox.guest': async (sources: PageSources): Promise<OpenPage> => {
    const [{ openGuestPage }, poller] = await Promise.all([
      import('../../ui/guest/guestPage.ts'),
      sources.poller(),
    ]);
    return (about, surroundings) => openGuestPage(about, surroundings, poller);
  },
  'proxbox.plan': async (sources: PageSources, about: string): Promise<OpenPage> => {
    const [{ openPlanPage }, plans, poller] = await Promise.all([
      import('../../ui/plans/planPage.ts'),
      sources.plans(about),
      sources.poller(),
    ]);
    return (address, surroundings) => openPlanPage(address, surroundings, plans, poller);
  },
  'proxbox.deletion': async (sources: PageSources): Promise<OpenPage> => {
    const [{ openDeletionPage }, poller] = await Promise.all([
      import('../../ui/approvals/deletionPage.ts'),
      sources.poller(),
    ]);
    return (about, surroundings) => openDeletionPage(about, surroundings, poller);
  },
  'proxbox.difference': async (sources: PageSources): Promise<OpenPage> => {
    const [{ openNetBoxPage }, poller] = await Promise.all([
      import('../../ui/netbox/netboxPage.ts'),
      sources.netbox(),
    ]);
    return (about, surroundings) => openNetBoxPage(about, surroundings, poller);
  },
  'proxbox.timeline': async (): Promise<OpenPage> =>
    (await import('../../ui/timeline/timelinePage.ts')).openTimelinePage,
  'proxbox.capacity': async (): Promise<OpenPage> =>
    (await import('../../ui/capacity/capacityPage.ts')).openCapacityPage,
  'proxbox.tasks': async (): Promise<OpenPage> => (await import('../../ui/tasks/tasksPage.ts')).openTasksPage,
  'proxbox.whatIf': async (): Promise<OpenPage> =>
    (await import('../../ui/prediction/foresightPage.ts')).openPredictionPage,
};
export type PageType = keyof typeof pageKinds;
