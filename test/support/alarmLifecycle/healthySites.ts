import { recordedChannel, Site } from './site.ts';
import type { SiteOptions } from './siteOptions.ts';
import { minuteMs } from './steps.ts';

const guests = 50;

/** Typical healthy sites of 50 guests, by description. */
export const healthySites: Readonly<Record<string, SiteOptions>> = {
  'three nodes with Ceph': { guests, ha: 10, storage: 'ceph-vm' },
  'one ZFS node': { guests, nodes: 1, storage: 'local-zfs' },
  'two ZFS nodes with replication': {
    guests,
    nodes: 2,
    ha: 10,
    storage: 'local-zfs',
    replications: Array.from({ length: guests }, (_, index) => ({
      guest: 100 + index,
      target: index % 2 === 0 ? 'sim-n02' : 'sim-n01',
    })),
  },
};

/** Runs a whole aggregator with the default poll interval and channel settings. The rate omits the first three minutes. */
export async function watchHealthySite(
  options: SiteOptions,
  minutes: number,
): Promise<{ readonly notifications: string[]; readonly requestsPerMinute: number }> {
  const site = new Site({ ...options, addressing: 'everyNode' });
  delete site.config.pollIntervalMs;
  site.config.notifications = { channels: [{ ...recordedChannel, minSeverity: 'warning' }] };
  if (site.nodes.length === 2) site.command((world, nowMs) => world.setQdevice('connected', nowMs));
  try {
    await site.start();
    await site.clock.advance(3 * minuteMs);
    site.requests.length = 0;
    for (let minute = 0; minute < minutes; minute += 1) await site.clock.advance(minuteMs);
    return {
      notifications: site.sent.map(({ incident }) => incident.alarm.summary),
      requestsPerMinute: site.requests.length / minutes,
    };
  } finally {
    await site.dispose();
  }
}
