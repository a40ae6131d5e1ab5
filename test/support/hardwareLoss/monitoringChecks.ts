import { fleetBackupsSchema } from '../../../src/contract/model/storage/backupCoverage.ts';
import { isVisible, remainsOf } from './physicalTruth.ts';
import { dayMs } from './siteHistory.ts';
import type { SitePlan } from './sitePlan.ts';
import type { WatchedSite } from './watchedSite.ts';

/** Checks the notifications and the backups report of a site before anything is destroyed. */

/** The result of one check. */
export interface MonitoringCheck {
  readonly kind: 'healthySite' | 'stoppage' | 'report';
  /** `null` if it passed. */
  readonly problem: string | null;
}

/** A daily job must raise an alarm after this many days, and a copy some days after the default `maxCopyLagDays`. */
const limitDays = { job: 3, copy: 17 };

/** Checks that a healthy site has sent nothing, and that each long stoppage has been reported. */
export function checkNotifications(site: WatchedSite): MonitoringCheck[] {
  const { plan, servers } = site;
  const sent = site.notifications.flatMap(({ events }) => events.map(({ incident }) => incident.alarm.kind));
  if (isHealthy(plan))
    return [
      {
        kind: 'healthySite',
        problem: site.notifications.length > 0 ? `a healthy site sent ${sent.join(', ')}` : null,
      },
    ];
  const expected = new Map<string, RegExp>();
  if (plan.jobs.some(({ stoppage }) => (stoppage?.days ?? 0) >= limitDays.job))
    expected.set('backup job', /^backup(?!Server|Copy)/);
  if (plan.guests.some(({ replication }) => replication?.failingDays))
    expected.set('replication', /^replication/);
  // A copy is not behind if its source has stopped too.
  const hasNewBackups = plan.jobs.every(({ stoppage }) => stoppage === null);
  const stoppedCopies = (servers?.copies ?? []).filter(
    (copy) => (copy.plan.stoppage?.days ?? 0) >= limitDays.copy,
  );
  if (hasNewBackups && stoppedCopies.some((copy) => isVisible(site, copy)))
    expected.set('copy', /^backup(?:ServerJob|Copy)/);
  return [...expected].map(([subject, pattern]) => ({
    kind: 'stoppage',
    problem: sent.some((kind) => pattern.test(kind))
      ? null
      : `no notification about the stopped ${subject} (sent: ${sent.join(', ') || 'nothing'})`,
  }));
}

/** Compares each guest's row in the backups report with its newest backup. */
export async function checkReport(site: WatchedSite): Promise<MonitoringCheck[]> {
  const { guests } = fleetBackupsSchema.parse((await site.request('/fleet/backups')).body);
  return site.plan.guests.map((guest) => {
    const row = guests.find(({ vmid }) => vmid === guest.vmid);
    const backups = remainsOf(site, guest, null, 'actual').sources.filter(({ isReplica }) => !isReplica);
    const newestMs = Math.max(0, ...backups.map(({ timeMs }) => timeMs));
    const ageDays = Math.floor((site.todayMs - newestMs) / dayMs);
    const isWrong =
      row === undefined ||
      (row.usableMs ?? 0) > newestMs ||
      (row.health === 'ok' && ageDays >= limitDays.job) ||
      (row.health === 'missing' && backups.length > 0);
    const truth = backups.length === 0 ? 'no backup' : `a backup that is ${ageDays}d old`;
    return {
      kind: 'report',
      problem: isWrong
        ? `guest ${guest.vmid} has ${truth}, but the report says ${row?.health} (usableMs ${row?.usableMs})`
        : null,
    };
  });
}

function isHealthy({ jobs, copies, guests }: SitePlan): boolean {
  return (
    [...jobs, ...copies].every(({ stoppage }) => stoppage === null) &&
    !guests.some(({ replication }) => replication?.failingDays)
  );
}
