import { toChannelDelivery } from '../../../src/aggregator/alarms/notifications/deliveryStatus.ts';
import type { NotificationService } from '../../../src/aggregator/alarms/notifications/notificationService.ts';
import type {
  ChannelFilter,
  ResolvedChannel,
} from '../../../src/aggregator/alarms/notifications/resolveNotifications.ts';
import { type Incident, incidentSchema } from '../../../src/aggregator/store/records/incident.ts';
import { type OutboxStore, transientOutboxStore } from '../../../src/aggregator/store/records/outboxStore.ts';
import type { ChannelDelivery } from '../../../src/contract/alarms/notificationRoutes.ts';
import type { FleetAlarm } from '../../../src/contract/model/alarms/fleetAlarm.ts';
import { FakeClock } from '../fakeClock.ts';
import { FakeFleet } from './fakeFleet.ts';
import { channelConfig, RecordingChannel } from './recordingChannel.ts';

export type ChannelSettings = Partial<Omit<ChannelFilter, 'name'>>;

/** One channel, by default for a phone, that watches a fake fleet and keeps its incidents across restarts. */
export class ChannelTrial {
  readonly clock = new FakeClock();
  readonly fleet = new FakeFleet(this.clock);
  readonly channel = new RecordingChannel(this.clock);
  readonly #incidents = new Map<string, Incident>();
  readonly store: OutboxStore = {
    ...transientOutboxStore,
    claim: async () => ({
      incidents: [...this.#incidents.values()],
      outbox: [],
      handledOutages: [],
      failure: null,
      savedAtMs: null,
    }),
    readRecords: async () => ({ incidents: [...this.#incidents.values()], outbox: [] }),
    save: async (_channel, _owner, { incidents }) => {
      for (const [key, incident] of incidents)
        if (incident === null) this.#incidents.delete(key);
        else this.#incidents.set(key, incidentSchema.parse(JSON.parse(JSON.stringify(incident))));
      return true;
    },
  };
  #service: NotificationService | null = null;

  /** Starts the aggregator, or restarts it. */
  async start(settings: ChannelSettings = {}, store = this.store): Promise<void> {
    await this.#service?.dispose();
    this.#service = this.fleet.createAggregator(store, () => this.channel).service;
    const phone = { type: 'ntfy', groupMessages: settings.type === undefined };
    const config = { ...channelConfig('ops'), ...phone, ...settings } as ResolvedChannel;
    await this.#service.update({ channels: [config], heartbeat: null });
    await this.clock.advance(10_000);
  }

  /** Sets the alarms, and lets them last for a number of seconds. */
  async show(seconds: number, ...alarms: FleetAlarm[]): Promise<void> {
    this.fleet.set(...alarms);
    await this.clock.advance(seconds * 1_000);
  }

  /** Like {@link show}, but skips most of the time. */
  async showForHours(hours: number, ...alarms: FleetAlarm[]): Promise<void> {
    await this.show(1, ...alarms);
    this.clock.sleep(hours * 3_600_000);
    await this.clock.advance(30_000);
  }

  async explain(
    alarm: FleetAlarm,
    canView = (_cluster: string | null) => true,
  ): Promise<ChannelDelivery | undefined> {
    const [delivery] = (await this.#service?.explain(alarm)) ?? [];
    return delivery && toChannelDelivery(delivery, canView);
  }
}
