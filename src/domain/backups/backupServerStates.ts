import { formatNameList, formatPercent } from '../../base/format.ts';
import { formatDayAndTime } from '../../base/formatTime.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import type { BackupServer, BackupServerJob, Datastore } from '../../contract/model/storage/backupServer.ts';
import type { StateView } from '../../contract/stateView.ts';
import { isProblemTone, lastKnownState, stateView } from '../states/states.ts';
import { backupServerStateMessages as messages } from './backupServerStateMessages.ts';

/** The states that show a backup server, its datastores and its jobs. */

/** Returns the state of a server, which counts the problems of its datastores and jobs. */
export function backupServerState(server: BackupServer): StateView {
  const error = plainText(server.error ?? '');
  if (server.state === 'off')
    return stateView(messages.off, 'off', 'circle-slash', messages.offExplanation());
  if (server.state === 'unreachable' || server.state === 'tokenRejected')
    return stateView(messages[server.state], 'warn', 'debug-disconnect', error);
  if (server.state !== 'ok')
    return stateView(
      messages[server.state === 'pending' ? 'pending' : 'notChecked'],
      'unknown',
      'question',
      '',
    );
  const problems = [
    ...server.datastores.map((datastore) => datastoreState(server, datastore)),
    ...server.jobs.map((job) => serverJobState(server, job)),
  ].filter(({ tone }) => isProblemTone(tone));
  const notChecked = plainText(joinSentences(...server.notChecked), 600);
  if (problems.length > 0)
    return stateView(messages.problems.message({ count: problems.length }), 'warn', 'warning', notChecked);
  return notChecked === '' || server.isLimited === true
    ? stateView(messages.responding, 'ok', 'pass', notChecked)
    : stateView(messages.notChecked, 'unknown', 'question', notChecked);
}

/** Returns the state of a datastore. */
export function datastoreState(server: BackupServer, datastore: Datastore): StateView {
  const { state, damagedGroups, usedRatio, usageLevel } = datastore;
  const reason = plainText(datastore.reason ?? '');
  const current = (): StateView => {
    if (damagedGroups.length > 0)
      return stateView(
        messages.damaged,
        'warn',
        'warning',
        messages.damagedExplanation({ groups: groupList(damagedGroups) }),
      );
    if (state === 'failed') return stateView(messages.unreadable, 'warn', 'warning', reason);
    if (state === 'readOnly' || state === 'maintenance')
      return stateView(messages[state], 'warn', 'tools', reason);
    if (usageLevel !== null)
      return stateView(
        messages.full.message({ percent: formatPercent(usedRatio ?? 0) }),
        usageLevel === 'critical' ? 'fail' : 'warn',
        'warning',
        '',
      );
    if (state === 'unplugged') return stateView(messages.unplugged, 'off', 'plug', '');
    return state === 'ok'
      ? stateView(messages.available, 'ok', 'pass', '')
      : stateView(messages.notChecked, 'unknown', 'question', reason);
  };
  return server.state === 'ok' ? current() : lastKnownState(current());
}

const jobLooks = {
  failed: ['warn', 'warning'],
  behind: ['warn', 'warning'],
  overdue: ['warn', 'warning'],
  warnings: ['warn', 'warning'],
  waiting: ['off', 'history'],
  running: ['neutral', 'sync'],
  notRun: ['off', 'history'],
  disabled: ['off', 'dash'],
  ok: ['ok', 'pass'],
  unknown: ['unknown', 'question'],
} as const;

/** Returns the state of a backup server's job. */
export function serverJobState(
  server: BackupServer,
  { type, state, result, behindGroups, hangingSinceMs }: BackupServerJob,
): StateView {
  const [tone, icon] = jobLooks[state];
  const explanation = joinSentences(
    state === 'waiting' ? messages.waitingExplanation() : null,
    state === 'unknown' && type === 'sync' ? messages.notComparedExplanation() : null,
    hangingSinceMs === undefined
      ? null
      : messages.hangingExplanation({ time: formatDayAndTime(hangingSinceMs) }),
    behindGroups.length === 0 ? null : messages.behindExplanation({ groups: groupList(behindGroups) }),
    result === 'OK' ? null : plainText(result ?? ''),
  );
  const current = stateView(messages[state === 'unknown' ? 'notChecked' : state], tone, icon, explanation);
  return server.state === 'ok' ? current : lastKnownState(current);
}

/** Names a job, such as "Sync offsite". */
export function serverJobLabel({ id, type }: BackupServerJob): string {
  if (type === 'gc') return messages.gc();
  return type === 'unknown' ? plainText(id, 60) : messages[type]({ id: plainText(id, 60) });
}

/** Lists the first groups of backups, such as `site-a/vm/100`. */
export function groupList(groups: readonly string[]): string {
  return plainText(formatNameList(groups, 5));
}
