import { formatBytes } from '../../base/format.ts';
import { plainText } from '../../base/text.ts';
import type { FleetError } from '../../contract/model/fleetError.ts';
import type { GuestBackups, GuestFacts, GuestReplication } from '../../contract/model/guests/guestFacts.ts';
import { formatReplicationError } from '../../contract/model/storage/replicationError.ts';
import type { Fact } from '../../contract/pages/pageElements.ts';
import type { StateView } from '../../contract/stateView.ts';
import { dataProtectionAlarmMessages } from '../../domain/alarms/rules/dataProtectionAlarmMessages.ts';
import {
  backupVerdictState,
  guestBackupState,
  hasUsableBackup,
  isOwnBackup,
} from '../../domain/states/backupStates.ts';
import { stateMessages } from '../../domain/states/stateMessages.ts';
import { notReportedState, stateView, withLabel } from '../../domain/states/states.ts';
import { explainFleetError, proxmoxErrorContext } from '../../domain/text/errorText.ts';
import { nameText } from '../../domain/text/labels.ts';
import { guestTaskMessages } from '../changes/guestTaskMessages.ts';
import { requestErrorText } from '../pages/dataNotices.ts';
import { commonMessages } from '../text/commonMessages.ts';
import { backupJobFacts, backupResultFacts } from './backupJobFacts.ts';
import type { GuestPageModel } from './guestModel.ts';
import { guestPageMessages } from './guestPageMessages.ts';

/** Builds the network and backup details in the guest page's view model. */

/** The value of a request, or its error. Both are `null` while it is loading. */
interface ReadResult<T> {
  readonly value: T | null;
  readonly error: FleetError | null;
}

/** The results of the slower requests: guest agent data, replication and backups. */
export interface FactsResult {
  readonly facts: ReadResult<GuestFacts>;
  readonly backups: ReadResult<GuestBackups>;
}

/** The result before anything has been loaded. */
export const emptyFactsResult: FactsResult = {
  facts: { value: null, error: null },
  backups: { value: null, error: null },
};

/** Returns a guest's addresses, hostname, operating system and agent status. */
export function networkFacts({ facts: { value, error } }: FactsResult): Fact[] {
  if (value === null) return [unavailableFact(guestPageMessages.addresses(), error)];
  const { nics, agent, hostName, osName, guestInfoError } = value;
  if (guestInfoError !== null) return [unavailableFact(guestPageMessages.addresses(), guestInfoError)];
  const state = agent === null ? null : agentStates[agent];
  return [
    ...nics.map(({ name, mac, addresses }) => ({
      label: guestPageMessages.interfaceAddresses({ name: nameText(name) }),
      value: addresses?.map((address) => plainText(address, 60)).join(', ') || guestPageMessages.noAddress(),
      ...(mac === null ? {} : { hint: guestPageMessages.macAddress({ mac: plainText(mac, 20) }) }),
    })),
    ...(nics.length === 0
      ? [{ label: guestPageMessages.network(), value: guestPageMessages.noNetworkDevice() }]
      : []),
    ...(hostName === null ? [] : [{ label: guestPageMessages.hostName(), value: nameText(hostName) }]),
    ...(osName === null
      ? []
      : [{ label: guestPageMessages.operatingSystem(), value: plainText(osName, 80) }]),
    ...(state === null ? [] : [{ label: guestPageMessages.guestAgent(), value: state.label, state }]),
  ];
}

const agentStates: Readonly<Record<NonNullable<GuestFacts['agent']>, StateView>> = {
  responding: stateView(
    guestPageMessages.agentRunning,
    'neutral',
    'pass',
    guestPageMessages.agentRunningExplanation(),
  ),
  unresponsive: stateView(
    guestPageMessages.agentUnresponsive,
    'warn',
    'warning',
    guestPageMessages.agentUnresponsiveExplanation(),
    guestPageMessages.agentUnresponsiveNextStep(),
  ),
  forbidden: stateView(
    stateMessages.notReported,
    'unknown',
    'key',
    guestPageMessages.agentForbiddenExplanation(),
  ),
  off: stateView(
    guestPageMessages.agentDisabled,
    'off',
    'dash',
    guestPageMessages.agentDisabledExplanation(),
  ),
  stopped: stateView(
    guestPageMessages.agentGuestStopped,
    'off',
    'dash',
    guestPageMessages.agentGuestStoppedExplanation(),
  ),
  unknown: notReportedState(guestPageMessages.agentUnknownExplanation()),
};

/** Returns a guest's last backup, its backup jobs and its copies. */
export function backupFacts({ backups }: FactsResult, formatAgo: (seconds: number) => string): Fact[] {
  const hasNoBackup = backups.value?.hasAllBackups === true && backups.value.backups?.length === 0;
  return [
    backups.value === null
      ? unavailableFact(guestPageMessages.lastBackup(), backups.error)
      : backupFact(backups.value, formatAgo),
    ...(backups.value?.coverage ? backupJobFacts(backups.value.coverage, formatAgo, hasNoBackup) : []),
    ...(backups.value?.coverage ? backupResultFacts(backups.value.coverage, formatAgo) : []),
  ];
}

function backupFact(
  { backups, hasAllBackups, isHidden, coverage }: GuestBackups,
  formatAgo: (seconds: number) => string,
): Fact {
  const label = guestPageMessages.lastBackup();
  const newest = backups?.find(isOwnBackup);
  const hint = guestPageMessages.backupsIncomplete();
  if (newest === undefined) {
    if (coverage?.backup !== undefined && hasUsableBackup(coverage) !== true) {
      const state = guestBackupState(coverage);
      return { label, value: state.label, state };
    }
    // Older servers report only the list.
    if (isHidden === true)
      return {
        label,
        value: guestPageMessages.backupsNotVisible(),
        hint: guestPageMessages.backupsNotVisibleExplanation(),
      };
    if (backups === null || hasAllBackups !== true) return { label, value: commonMessages.unknown(), hint };
    return { label, value: noBackup.label, state: noBackup };
  }
  const { storage, takenAtSeconds, sizeBytes, verification } = newest;
  const problem =
    backupVerdictState(newest) ?? (verification !== null && verification !== 'ok' ? corruptBackup : null);
  const parts = [
    guestPageMessages.backupAgeOnStorage({
      age: takenAtSeconds === null ? guestPageMessages.backupTimeUnknown() : formatAgo(takenAtSeconds),
      storage: nameText(storage),
    }),
    sizeBytes === null ? null : formatBytes(sizeBytes),
    problem?.label ?? (verification === null ? null : verificationState(verification).label),
  ];
  const details = parts.filter((part) => part !== null).join(' · ');

  return {
    label,
    value: details,
    ...(problem === null ? {} : { state: withLabel(problem, details) }),
    ...(hasAllBackups === true ? {} : { hint: `${guestPageMessages.newerBackupPossible()} ${hint}` }),
  };
}

/** Returns a guest's backups, newest first, in local time. */
export function backupsPart(
  { backups: { value, error } }: FactsResult,
  clockOffsetMs: number,
): GuestPageModel['backups'] {
  const rows = (value?.backups ?? []).map((row) => ({
    ...row,
    takenAtSeconds: row.takenAtSeconds === null ? null : row.takenAtSeconds + clockOffsetMs / 1000,
  }));
  if (value === null || error !== null)
    return {
      rows,
      count: null,
      notice: value === null || error === null ? null : unavailableState(error).label,
    };
  if (value.hasAllBackups !== true) {
    const explain =
      value.isHidden === true
        ? guestPageMessages.backupsNotVisibleExplanation
        : guestPageMessages.backupsIncomplete;
    return { rows, count: null, notice: explain() };
  }
  if (rows.length === 0) return { rows, count: 0, notice: guestPageMessages.noBackupExplanation() };
  const count = value.count ?? null;
  return { rows, count, notice: count === rows.length ? null : guestPageMessages.newestBackupsOnly() };
}

/** Returns the state for a backup server's verification result. */
export function verificationState(verification: string | null): StateView {
  if (verification === null)
    return stateView(
      guestPageMessages.notVerified,
      'off',
      'dash',
      guestPageMessages.notVerifiedExplanation(),
    );
  return verification === 'ok'
    ? stateView(guestPageMessages.verified, 'ok', 'pass', guestPageMessages.verifiedExplanation())
    : corruptBackup;
}

const noBackup = stateView(
  guestPageMessages.noBackup,
  'warn',
  'warning',
  guestPageMessages.noBackupExplanation(),
);
const corruptBackup = stateView(
  guestPageMessages.corruptBackup,
  'fail',
  'error',
  guestPageMessages.corruptBackupExplanation(),
);

/** Returns the status of a guest's replication jobs. */
export function replicationFacts(
  { facts: { value: facts, error } }: FactsResult,
  formatAgo: (seconds: number) => string,
): Fact[] {
  const label = guestPageMessages.replication();
  if (facts === null) return [unavailableFact(label, error)];
  const { replicationError } = facts;
  const replications = replicationStates(facts, formatAgo);
  if (replications === null)
    return [
      replicationError === null
        ? { label, value: commonMessages.unknown() }
        : unavailableFact(label, replicationError),
    ];
  if (replications.length === 0) return [{ label, value: commonMessages.none() }];
  return replications.map(({ job, state }) => ({
    label: guestPageMessages.replicationWithTarget({ target: nameText(job.target) }),
    value: state.label,
    state,
  }));
}

/** Returns a guest's replication jobs with their states; none if the last request has failed. */
export function currentReplicationJobs(
  { facts: { value, error } }: FactsResult,
  formatAgo: (seconds: number) => string,
): { job: GuestReplication; state: StateView }[] {
  return (error === null && value?.replications != null ? replicationStates(value, formatAgo) : null) ?? [];
}

/** Returns a guest's replication jobs with their current or last known states, or `null` if neither is known. */
export function replicationStates(
  { replications, lastKnownReplications, replicationError }: GuestFacts,
  formatAgo: (seconds: number) => string,
): { job: GuestReplication; state: StateView }[] | null {
  if (replications !== null)
    return replications.map((job) => ({ job, state: replicationState(job, formatAgo) }));
  const lastKnown = lastKnownReplications?.map((job) => {
    const label = guestPageMessages.lastKnownSync.message({ lastSync: formatAgo(job.lastSyncSeconds ?? 0) });
    return {
      job,
      state: stateView(label, 'unknown', 'question', plainText(replicationError?.message ?? '', 200)),
    };
  });
  return lastKnown ?? null;
}

function replicationState(job: GuestReplication, formatAgo: (seconds: number) => string): StateView {
  const { isDisabled, lastSyncSeconds, failures, error, cause, problem, missingVolumes } = job;
  const lastSync = lastSyncSeconds === null ? guestPageMessages.never() : formatAgo(lastSyncSeconds);
  if (isDisabled)
    return stateView(
      guestPageMessages.replicationDisabled.message({ lastSync }),
      'off',
      'dash',
      guestPageMessages.replicationDisabledExplanation(),
    );
  if (failures !== null && failures > 0)
    return stateView(
      guestPageMessages.replicationFailed.message({ count: failures, lastSync }),
      'fail',
      'error',
      error === null
        ? guestPageMessages.noErrorMessage()
        : guestTaskMessages.proxmoxError({ error: formatReplicationError(cause ?? error) }),
      guestPageMessages.replicationFailedNextStep(),
    );
  if (failures === null) return notReportedState(guestPageMessages.replicationNotReported());
  if (problem === 'stalled')
    return stateView(
      guestPageMessages.replicationStalled.message({ lastSync }),
      'warn',
      'warning',
      guestPageMessages.replicationStalledExplanation(),
    );
  if (lastSyncSeconds !== null && missingVolumes !== undefined)
    return stateView(
      guestPageMessages.replicaIncomplete.message({ lastSync }),
      'warn',
      'warning',
      guestPageMessages.replicaIncompleteExplanation({ volumes: plainText(missingVolumes.join(', '), 200) }),
    );
  if (lastSyncSeconds === null)
    return stateView(
      guestPageMessages.neverSynced,
      'warn',
      'warning',
      dataProtectionAlarmMessages.noReplicaRisk(),
    );
  if (problem === 'stale')
    return stateView(
      guestPageMessages.replicationStale.message({ lastSync }),
      'warn',
      'warning',
      dataProtectionAlarmMessages.syncOverdue(),
    );
  return stateView(
    guestPageMessages.lastSync.message({ age: lastSync }),
    'neutral',
    'pass',
    guestPageMessages.lastSyncExplanation(),
  );
}

/** Returns the fact for a value that is still loading, or that could not be loaded. */
export function unavailableFact(label: string, error: FleetError | null): Fact {
  if (error === null) return { label, value: commonMessages.checking() };
  const state = unavailableState(error);
  return { label, value: state.label, state };
}

function unavailableState(error: FleetError): StateView {
  if (error.code === 'unsupported')
    return stateView(guestPageMessages.notSupportedByServer, 'unknown', 'question', requestErrorText(error));
  const { summary: reason } = explainFleetError(error, proxmoxErrorContext);
  return stateView(guestPageMessages.unavailable.message({ reason }), 'unknown', 'question', reason);
}
