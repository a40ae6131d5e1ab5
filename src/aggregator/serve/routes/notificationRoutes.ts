import { notificationRoutes } from '../../../contract/alarms/notificationRoutes.ts';
import { baseAlarmId } from '../../../contract/model/alarms/suppressionScope.ts';
import type { AlarmEngine } from '../../alarms/engine/alarmEngine.ts';
import { toChannelDelivery } from '../../alarms/notifications/deliveryStatus.ts';
import type { NotificationService } from '../../alarms/notifications/notificationService.ts';
import { authorize } from '../../identity/authorize.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import { identityOf } from './identityRoutes.ts';

/** Registers the routes that test the channels and report their deliveries. */
export function registerNotificationRoutes(
  registrar: RouteRegistrar,
  notifications: Pick<NotificationService, 'sendTest' | 'explain'>,
  alarms: Pick<AlarmEngine, 'read'> | undefined,
): void {
  registrar.route(notificationRoutes.test, async () => ({ channels: await notifications.sendTest() }));

  registrar.route(notificationRoutes.delivery, async ({ query }, request) => {
    const identity = identityOf(request);
    const canView = (cluster: string | null): boolean => authorize(identity, 'view', { cluster });
    const listed = (await alarms?.read(undefined, { withAdvisories: true })) ?? [];
    const alarm = listed.find(
      ({ id, cluster }) => baseAlarmId(id) === baseAlarmId(query.alarm) && canView(cluster),
    );
    if (alarm === undefined) return { alarm: null, channels: [] };
    const deliveries = await notifications.explain(alarm);
    return {
      alarm: { id: alarm.id, summary: alarm.summary },
      channels: deliveries
        .filter(({ channel }) => channel.clusters?.some(canView) ?? true)
        .map((delivery) => toChannelDelivery(delivery, canView)),
    };
  });
}
