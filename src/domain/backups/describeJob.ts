import { defineMessages } from '../../base/messageCatalog.ts';
import { plainText } from '../../base/text.ts';
import { keepCounts } from '../../contract/operate/retention.ts';

/** Writes the settings of a backup job in plain words. */

const messages = defineMessages('jobSettings', {
  all: 'all backups',
  last: 'last {count}',
  periodic: '{count} {period}',
  daily: 'Daily at {time}',
  manual: 'No schedule',
});

/** Writes a retention as "last 3, 7 daily". */
export function describeRetention(retention: string): string {
  const rules = [...keepCounts(retention)].map(([rule, count]) =>
    rule === 'keep-last'
      ? messages.last({ count })
      : messages.periodic({ count, period: rule.replace('keep-', '') }),
  );
  return rules.length === 0 ? messages.all() : rules.join(', ');
}

/** A time alone does not say that the job runs daily. Other calendar events stay as Proxmox shows them. */
export function describeSchedule(schedule: string | null): string {
  if (!schedule) return messages.manual();
  return /^\d\d?:\d\d$/.test(schedule) ? messages.daily({ time: schedule }) : plainText(schedule, 60);
}
