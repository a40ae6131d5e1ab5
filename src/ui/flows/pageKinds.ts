import { AccessPage } from '../access/accessPage.ts';
import { openApprovalsPage } from '../activity/approvalsPage.ts';
import { openAlarmPage } from '../alarms/alarmPage.ts';
import { openAlarmsPage } from '../alarms/alarmsPage.ts';
import { openRequestPage } from '../approvals/requestPage.ts';
import { openBackupsPage } from '../backups/backupsPage.ts';
import { openCapacityPage } from '../capacity/capacityPage.ts';
import { openClusterPage } from '../cluster/clusterPage.ts';
import { openDataLossPage } from '../dataLoss/dataLossPage.ts';
import { openGuestPage } from '../guest/guestPage.ts';
import { openGuestsPage } from '../guestTable/guestsPage.ts';
import { openHistoryPage } from '../history/historyPage.ts';
import type { PageType } from '../host/pageTypes.ts';
import { openNetBoxPage } from '../netbox/netboxPage.ts';
import { openNodePage } from '../node/nodePage.ts';
import { openOverviewPage } from '../overview/overviewPage.ts';
import type { PageController } from '../pages/pageController.ts';
import { openPlanPage } from '../plans/planPage.ts';
import { openPredictionPage } from '../prediction/predictionPage.ts';
import { openRollingUpdatePage } from '../rolling/rollingUpdatePage.ts';
import { openUpdatesPage } from '../updates/updatesPage.ts';
import { createAccessSource } from './access/manageAccess.ts';
import { buildPage, type PageFactory } from './buildPage.ts';
import type { FlowContext } from './flowContext.ts';
import { openFormPage } from './openFormPage.ts';
import { openRecoveryPage } from './recovery/openRecovery.ts';
import { createRollingUpdateHost } from './rolling/rollingActions.ts';

const pageKinds: Readonly<Record<PageType, PageFactory>> = {
  // The cluster page keeps the type of the former HA status page, so that saved tabs are restored.
  'proxbox.haStatus': openClusterPage,
  'proxbox.guest': (key, services, { poller }) => openGuestPage(key, services, poller),
  'proxbox.node': (key, services, { poller }) => openNodePage(key, services, poller),
  'proxbox.plan': (key, services, context) => {
    const openPlan = (planKey: string) =>
      openRecoveryPage(planKey, context) ?? openPlanPage(planKey, services, context.plans, context.poller);
    return openFormPage(key, context, openPlan) ?? openPlan(key);
  },
  'proxbox.deletion': (key, services, { poller }) => openRequestPage(key, services, poller),
  'proxbox.difference': (key, services, { netbox, host }) =>
    openNetBoxPage(key, { ...services, openExternal: host.openExternal }, netbox),
  'proxbox.access': (key, { clock }, context) => new AccessPage(key, createAccessSource(context, key), clock),
  'proxbox.updates': (key, services, { poller }) => openUpdatesPage(key, services, poller),
  'proxbox.rollingUpdate': (key, services, context) =>
    openRollingUpdatePage(key, services, createRollingUpdateHost(context)),
  'proxbox.overview': openOverviewPage,
  'proxbox.alarms': openAlarmsPage,
  'proxbox.alarm': openAlarmPage,
  'proxbox.approvalList': (_key, services, { poller }) => openApprovalsPage(services, poller),
  'proxbox.timeline': (key, services, { poller }) => openHistoryPage(key, services, poller),
  'proxbox.guests': openGuestsPage,
  'proxbox.backups': (key, services, { host }) => openBackupsPage(key, services, host),
  'proxbox.dataLoss': (key, services, { host }) => openDataLossPage(key, services, host),
  'proxbox.capacity': openCapacityPage,
  'proxbox.whatIf': openPredictionPage,
};

/** Creates the controller of a page. Returns `null` if the key is invalid. */
export function createPage(context: FlowContext, type: PageType, pageKey: string): PageController | null {
  return buildPage(pageKinds[type], context, type, pageKey);
}
