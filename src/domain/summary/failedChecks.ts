import { formatNameList } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { Cluster } from '../../contract/model/cluster.ts';
import { checkNameMessages } from '../alarms/rules/checkAlarmMessages.ts';
import { summaryMessages } from './summaryMessages.ts';

/** Says which checks of a cluster have failed although they should work, with one cause. Returns `null` if none has. */
export function describeFailedChecks({ checks, backups }: Cluster): string | null {
  const failed = [
    ...(checks?.notChecked.filter(({ isFailing }) => isFailing) ?? []),
    ...(backups?.readFailure === undefined
      ? []
      : [{ check: 'backups', reason: backups.readFailure } as const]),
  ];
  const [first] = failed;
  if (first === undefined) return null;
  return summaryMessages.failedChecks({
    checks: formatNameList([...new Set(failed.map(({ check }) => checkNameMessages[check]()))], 3),
    reason: plainText(first.reason, 200).replace(/\.$/, ''),
  });
}
