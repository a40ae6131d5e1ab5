import type { ChangesPoller } from '../../ui/changes/changesPoller.ts';
import type { NetBoxPoller } from '../../ui/netbox/netboxPoller.ts';
import type { OpenPage } from '../../ui/pages/consolePage.ts';
import type { PlanSources } from '../../ui/plans/planPage.ts';

/** What some pages need beside the fleet, loaded when the first of them is opened. */
export interface PageSources {
  /** Deletion requests of all servers. */
  desk(): Promise<ChangesPoller>;
  /** What NetBox has, and how that differs. */
  netbox(): Promise<NetBoxPoller>;
  /** Documents and runs; the one that a page is about is there by then, if it can be read. */
  plans(about: string): Promise<PlanSources>;
}

/**
 * Every kind of page, by the type under which the editor restores it; the manifest names the same among its
 * `activationEvents`. The code of a page is loaded when the first one is opened.
 */
export const pageKinds = {
  'proxbox.haStatus': async (sources: PageSources): Promise<OpenPage> => {
    const { openHaStatusPage } = await import('../../ui/haStatus/haStatusPage.ts');
    return (about, surroundings) => openHaStatusPage(about, surroundings, sources.desk());
  },
  'proxbox.guest': async (sources: PageSources): Promise<OpenPage> => {
    const [{ openGuestPage }, desk] = await Promise.all([
      import('../../ui/guest/guestPage.ts'),
      sources.desk(),
    ]);
    return (about, surroundings) => openGuestPage(about, surroundings, desk);
  },
  'proxbox.plan': async (sources: PageSources, about: string): Promise<OpenPage> => {
    const [{ openPlanPage }, plans, desk] = await Promise.all([
      import('../../ui/plans/planPage.ts'),
      sources.plans(about),
      sources.desk(),
    ]);
    return (address, surroundings) => openPlanPage(address, surroundings, plans, desk);
  },
  'proxbox.deletion': async (sources: PageSources): Promise<OpenPage> => {
    const [{ openDeletionPage }, desk] = await Promise.all([
      import('../../ui/approvals/deletionPage.ts'),
      sources.desk(),
    ]);
    return (about, surroundings) => openDeletionPage(about, surroundings, desk);
  },
  'proxbox.difference': async (sources: PageSources): Promise<OpenPage> => {
    const [{ openNetBoxPage }, desk] = await Promise.all([
      import('../../ui/netbox/netboxPage.ts'),
      sources.netbox(),
    ]);
    return (about, surroundings) => openNetBoxPage(about, surroundings, desk);
  },
  'proxbox.timeline': async (): Promise<OpenPage> =>
    (await import('../../ui/timeline/timelinePage.ts')).openTimelinePage,
  'proxbox.capacity': async (): Promise<OpenPage> =>
    (await import('../../ui/capacity/capacityPage.ts')).openCapacityPage,
  'proxbox.tasks': async (): Promise<OpenPage> => (await import('../../ui/tasks/tasksPage.ts')).openTasksPage,
  'proxbox.whatIf': async (): Promise<OpenPage> =>
    (await import('../../ui/prediction/foresightPage.ts')).openForesightPage,
};
export type PageType = keyof typeof pageKinds;
