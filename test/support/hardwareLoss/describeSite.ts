import type { DiskPlan, GuestPlan, JobPlan, SitePlan, Stoppage } from './sitePlan.ts';

/** Describes a site in a few lines, for the report of a wrong answer. */
export function describeSite(plan: SitePlan): string[] {
  const { seed, layout, release, token, historyDays } = plan;
  return [
    `seed ${seed}: ${layout}${plan.hasTank ? ' with tank' : ''}, version ${release}, ${token} token, ${historyDays} days`,
    ...plan.guests.map((guest) => `  ${describeGuest(guest, historyDays)}`),
    ...plan.jobs.map(
      ({ storage, target, retention, stoppage }) =>
        `  job to ${storage}: ${join(describeTarget(target), retention, describeStoppage(stoppage))}`,
    ),
    ...plan.copies.map(
      ({ kind, isMonitored, presence, stoppage }) =>
        `  ${kind} copy: ${join(presence, !isMonitored && 'not monitored', describeStoppage(stoppage))}`,
    ),
  ];
}

function describeGuest(guest: GuestPlan, historyDays: number): string {
  const { type, vmid, name, node, replication } = guest;
  const describeDisk = ({ key, storage, ageDays, includedDays, isReplicated }: DiskPlan): string => {
    const details = join(
      ageDays < historyDays && `added ${ageDays}d ago`,
      includedDays === null ? 'backup=0' : includedDays < ageDays && `included ${includedDays}d ago`,
      replication !== undefined && !isReplicated && 'replicate=0',
    );
    return `${key} on ${storage}${details && ` (${details})`}`;
  };
  return join(
    `${type} ${vmid} (${name}) on ${node}`,
    ...guest.disks.map(describeDisk),
    type === 'qemu' && !guest.hasAgent && 'no agent',
    !guest.isInJobs && 'in no job',
    replication !== undefined && `replica ${replication.failingDays}d old`,
  );
}

function describeTarget(target: JobPlan['target']): string {
  if (target.kind === 'directory')
    return join(
      `directory on ${target.on}`,
      target.hasQuota && 'quota',
      target.isMarkedAsMountPoint && 'is_mountpoint',
    );
  return join(
    `${target.kind} ${target.hostName} at ${target.address}`,
    target.guest === null ? target.on : `guest ${target.guest.vmid}`,
    target.on === 'node' && `on the pool of ${target.besideStorage ?? 'no storage'}`,
    target.kind === 'server' && !target.isMonitored && 'not monitored',
  );
}

function describeStoppage(stoppage: Stoppage<string> | null): string | false {
  return stoppage !== null && `${stoppage.kind} for ${stoppage.days}d`;
}

function join(...parts: (string | false)[]): string {
  return parts.filter((part) => part !== false).join(', ');
}
