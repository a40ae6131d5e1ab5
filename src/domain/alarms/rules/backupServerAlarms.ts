import { formatNameList, formatPercent } from '../../../base/format.ts';
import { formatDay, formatDayAndTime } from '../../../base/formatTime.ts';
import { joinSentences, plainText, toSentence } from '../../../base/text.ts';
import type { FleetAlarm } from '../../../contract/model/alarms/fleetAlarm.ts';
import type {
  BackupServer,
  BackupServerJob,
  Datastore,
} from '../../../contract/model/storage/backupServer.ts';
import { groupList } from '../../backups/backupServerStates.ts';
import type { backupServerKinds } from '../kinds/serverKinds.ts';
import { backupServerAlarmMessages as messages } from './backupServerAlarmMessages.ts';

/** The alarm rules for a backup server. Its alarms belong to no cluster, so each is raised once. */

/** An alarm without the fields that its history determines. */
export interface BackupServerAlarm
  extends Pick<FleetAlarm, 'id' | 'severity' | 'summary' | 'explanation' | 'nextStep'> {
  readonly kind: keyof typeof backupServerKinds;
  /** `null` if it concerns the whole server. */
  readonly datastore: string | null;
}

type Details = Omit<BackupServerAlarm, 'id' | 'kind' | 'datastore' | 'severity'> &
  Partial<Pick<BackupServerAlarm, 'severity'>>;

/** Returns the alarms of a server. While it is unreachable, its earlier alarms stay, because nothing shows their end. */
export function backupServerAlarms(server: BackupServer): BackupServerAlarm[] {
  const { name, state, error, notChecked, clusters } = server;
  const alarms: BackupServerAlarm[] = [];
  const raise = (
    kind: BackupServerAlarm['kind'],
    datastore: string | null,
    topic: string | null,
    details: Details,
  ): void => {
    const id = [`${kind} backupServer:${name}`, datastore, topic].filter((part) => part !== null).join(' ');
    alarms.push({ id, kind, datastore, severity: 'warning', ...details });
  };
  const usedBy = clusters.length === 0 ? null : messages.usedBy({ clusters: formatNameList(clusters, 5) });
  if (state === 'unreachable')
    raise('backupServerUnreachable', null, null, {
      summary: messages.unreachable({ server: name }),
      explanation: joinSentences(error && toSentence(error), usedBy),
      nextStep: server.certificate ? messages.certificateNextStep() : messages.unreachableNextStep(),
    });
  if (state === 'tokenRejected')
    raise('backupServerTokenRejected', null, null, {
      summary: messages.tokenRejected({ server: name }),
      explanation: joinSentences(error && toSentence(error), usedBy),
      nextStep: messages.tokenRejectedNextStep(),
    });
  const [credential] = (server.expiringCredentials ?? []).toSorted((a, b) => a.expiresMs - b.expiresMs);
  if (credential !== undefined)
    raise('backupServerTokenExpiry', null, null, {
      summary: messages.tokenExpiry({ server: name, date: formatDay(credential.expiresMs) }),
      explanation: messages.tokenExpiryExplanation({ id: plainText(credential.id, 100) }),
      nextStep: messages.tokenExpiryNextStep(),
    });
  if (notChecked.length > 0)
    raise('backupServerNotChecked', null, null, {
      summary: messages.notChecked({ server: name }),
      explanation: joinSentences(...notChecked),
      severity: server.isLimited ? 'info' : 'warning',
      nextStep: server.isLimited ? messages.limitedNextStep() : messages.notCheckedNextStep(),
    });
  for (const datastore of server.datastores) {
    const level = datastore.usageLevel;
    const params = { server: name, datastore: plainText(datastore.name, 60) };
    if (level !== null)
      raise(
        'datastoreFull',
        datastore.name,
        level === 'critical' ? level : null,
        fullDetails(datastore, params, level),
      );
    if (['failed', 'readOnly', 'maintenance'].includes(datastore.state))
      raise('datastoreUnavailable', datastore.name, null, unavailableDetails(datastore, params));
    if (datastore.damagedGroups.length > 0)
      raise('datastoreDamaged', datastore.name, null, {
        summary: messages.damaged(params),
        explanation: messages.damagedExplanation({ groups: groupList(datastore.damagedGroups) }),
        nextStep: messages.damagedNextStep(),
      });
  }
  for (const job of server.jobs) {
    if (job.type === 'unknown') continue;
    const label = messages[job.type]({ job: plainText(job.id, 60), server: name });
    const topic = `${job.type}/${job.id}`;
    // This alarm is independent of the state, so that it does not end when the copies fall behind.
    if (job.hangingSinceMs !== undefined)
      raise('backupServerJobOverdue', job.datastore, topic, {
        summary: messages.hanging({ job: label }),
        explanation: messages.hangingExplanation({ time: formatDayAndTime(job.hangingSinceMs) }),
        nextStep: messages.hangingNextStep(),
      });
    const datastore = server.datastores.find((candidate) => candidate.name === job.datastore);
    const isDamage =
      (job.type === 'verify' && job.state === 'failed') || (job.type === 'gc' && job.state === 'warnings');
    if (isDamage && (datastore?.damagedGroups.length ?? 0) > 0) continue;
    const found = jobAlarm(label, job);
    if (found !== null) raise(found.kind, job.datastore, topic, found);
  }
  return alarms;
}

type DatastoreParams = Readonly<Record<'server' | 'datastore', string>>;

function fullDetails(
  { usedRatio, cacheUsedRatio, fullAtMs }: Datastore,
  params: DatastoreParams,
  severity: 'warning' | 'critical',
): Details {
  if (cacheUsedRatio !== undefined)
    return {
      severity,
      summary: messages.cacheFull({ ...params, percent: formatPercent(cacheUsedRatio) }),
      explanation: messages.fullExplanation(),
      nextStep: messages.cacheFullNextStep(),
    };
  return {
    severity,
    summary: messages.full({ ...params, percent: formatPercent(usedRatio ?? 0) }),
    explanation: joinSentences(
      messages.fullExplanation(),
      fullAtMs === null ? null : messages.fullEstimate({ date: formatDay(fullAtMs) }),
    ),
    nextStep: messages.fullNextStep(),
  };
}

function unavailableDetails({ state, reason }: Datastore, params: DatastoreParams): Details {
  return state === 'failed'
    ? {
        summary: messages.failed(params),
        explanation: toSentence(reason ?? ''),
        nextStep: messages.failedNextStep(),
      }
    : {
        summary: messages.maintenance(params),
        explanation: state === 'readOnly' ? messages.readOnlyExplanation() : messages.offlineExplanation(),
        nextStep: messages.maintenanceNextStep(),
      };
}

function jobAlarm(job: string, record: BackupServerJob): (Details & Pick<BackupServerAlarm, 'kind'>) | null {
  const { type, state, result, lastRunMs, lastSuccessMs, nextRunMs, route, behindGroups } = record;
  const lag =
    behindGroups.length === 0
      ? null
      : messages.behindExplanation({ route: plainText(route ?? ''), groups: groupList(behindGroups) });
  const lastResult = messages.jobResult({
    time: formatDayAndTime(lastRunMs ?? 0),
    result: plainText(result ?? '', 200),
  });
  if (state === 'behind')
    return {
      kind: 'backupCopyBehind',
      summary:
        lag === null ? messages.stopped({ job }) : messages.behind({ job, count: behindGroups.length }),
      explanation: joinSentences(
        lag,
        lastSuccessMs === undefined
          ? messages.noSuccess()
          : messages.lastSuccess({ time: formatDayAndTime(lastSuccessMs) }),
        result === null || result === 'OK' ? null : lastResult,
        record.schedule === null ? messages.noSchedule() : null,
      ),
      nextStep: messages.behindNextStep(),
    };
  if (state === 'overdue' && record.hangingSinceMs === undefined)
    return {
      kind: 'backupServerJobOverdue',
      summary: messages.overdue({ job }),
      explanation: messages.overdueExplanation({ time: formatDayAndTime(nextRunMs ?? 0) }),
      nextStep: type === 'host' ? messages.hostNextStep() : messages.overdueNextStep(),
    };
  if (state !== 'failed' && state !== 'warnings') return null;
  const hints = {
    failed: { verify: messages.unfinishedHint() },
    warnings: { gc: messages.gcWarningsHint() },
  };
  const hintsByType: Partial<Record<typeof type, string>> = hints[state];
  return {
    kind: 'backupServerJobFailed',
    severity: state === 'failed' || type === 'gc' ? 'warning' : 'info',
    summary: state === 'failed' ? messages.jobFailed({ job }) : messages.jobWarnings({ job }),
    explanation: joinSentences(lastResult, hintsByType[type], lag),
    nextStep: messages.jobFailedNextStep(),
  };
}
