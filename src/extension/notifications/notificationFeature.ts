import { systemClock } from '../../base/clock.ts';
import { type Disposable, DisposableStore } from '../../base/lifecycle.ts';
import type { Notification } from '../../domain/notifications/notificationTypes.ts';
import type { Services } from '../services.ts';
import { hideEndedNotifications } from './showNotification.ts';

/**
 * Shows notifications for new alarms. It does not start polling itself, so it receives data only while the status bar
 * item is enabled or a view or page is visible.
 */
export class NotificationFeature implements Disposable {
  readonly #services: Services;
  readonly #disposables = new DisposableStore();

  constructor(services: Services) {
    this.#services = services;
    const firstClusterListener = this.#disposables.add(
      services.model.onDidChange(() => {
        if (services.model.clusters().length === 0) return;
        firstClusterListener.dispose();
        void this.#startMonitoring().catch((error: unknown) =>
          services.logger.error('Failed to load notifications', { error }),
        );
      }),
    );
  }

  dispose(): void {
    this.#disposables.dispose();
  }

  async #startMonitoring(): Promise<void> {
    const { NotificationMonitor, scheduleStartupSummary, notificationSettings } = await import(
      '../monitoring.ts'
    );
    const options = {
      model: this.#services.model,
      clock: systemClock,
      settings: notificationSettings,
      notify: (notification: Notification) => this.#services.notifications.add(notification),
    };
    const monitor = this.#disposables.add(new NotificationMonitor(options));
    this.#disposables.add(options.model.onDidChange(hideEndedNotifications));
    this.#disposables.add(
      scheduleStartupSummary({
        ...options,
        hasReported: (id) => monitor.hasReported(id),
      }),
    );
  }
}
