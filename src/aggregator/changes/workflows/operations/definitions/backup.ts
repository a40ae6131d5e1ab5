import { guestLabel } from '../../../../../contract/guestName.ts';
import { type ExplainedFinding, explain } from '../../../../../contract/operate/findingCatalog.ts';
import { backup as declaration } from '../../../../../contract/operate/guest/backup.ts';
import { keepAll } from '../../../../../contract/operate/retention.ts';
import { lostMountsOf } from '../../../../../domain/model/dependencies.ts';
import { readLogLines } from '../../../../../pve/taskLog.ts';
import { checkMessages } from '../../../checks/findings/findingMessages.ts';
import { findSharedDirectory } from '../../../checks/guards/backups/findSharedDirectory.ts';
import type { ClusterApi } from '../../../facts/clusterAccess.ts';
import { readJob, unknownJob } from '../backupJobs/jobChecks.ts';
import { findBackupLimit, mayExceedLimit, readCompression } from '../backupSettings.ts';
import { applicabilityBlocker, guestOperation } from '../guestOperation.ts';
import { guestStepMessages } from '../guestStepMessages.ts';
import type { GuestSubject } from '../guestSubject.ts';
import { listStorages } from '../storageChoices.ts';

/** The server side of the backup operation: checks its preconditions, lists its storages and identifies its task. */

/** Number of log lines to search for the vzdump command line, which comes first. */
const headerLineCount = 5;

/** Returns why another cluster's job would prune this backup. That is no refusal, because any backup is better than none. */
async function findPruningRisk(
  api: ClusterApi,
  guest: GuestSubject,
  storage: string,
): Promise<string | null> {
  const refusal = await findSharedDirectory(api, { id: '', storage, 'prune-backups': keepAll }, [
    { ...guest, pool: null },
  ]);
  return refusal?.code === 'shared_retention' ? refusal.message : null;
}

function mountWarnings(
  api: ClusterApi,
  { node }: GuestSubject,
  storage: string | undefined,
): ExplainedFinding[] {
  return lostMountsOf(api.knownHardware?.()?.clusters[0], storage, node).map((mount) =>
    checkMessages.storageNotMounted.finding({ storage: mount.storage, node: mount.node }),
  );
}

export const backup = guestOperation(declaration, {
  cancelHint: guestStepMessages.backupCanceled(),

  async identify(upids, _guest, { storage }, api) {
    const matching: string[] = [];
    for (const upid of upids) {
      const loggedStorage = /--storage '?([\w.-]+)/.exec(
        (await readLogLines(api, upid, headerLineCount)).join(' '),
      )?.[1];
      if (loggedStorage === undefined || loggedStorage === storage) matching.push(upid);
    }
    return matching.length === 1 ? (matching[0] ?? null) : null;
  },

  blocker: async (guest, { mode, storage, protected: isProtected, at_limit: atLimit, job }, api) =>
    applicabilityBlocker(declaration, guest) ??
    (job !== undefined && (await readJob(api, job)).job === undefined ? unknownJob(job) : null) ??
    (mode === 'stop' && guest.isManaged === true && guest.status !== 'stopped'
      ? {
          code: 'ha_managed',
          message: guestStepMessages.stopModeBlockedByHa({ guest: guestLabel(guest) }),
        }
      : null) ??
    findBackupLimit(api, guest, storage, isProtected, await mayExceedLimit(api, storage, atLimit)),

  restartFailure: ({ mode }, { statusBefore }) =>
    mode === 'stop' && statusBefore === 'running' ? guestStepMessages.notRestartedAfterBackup() : null,

  async findings(guest, api, options) {
    const risk =
      options && options.protected !== true ? await findPruningRisk(api, guest, options.storage) : null;
    return risk === null ? [] : [explain(checkMessages.prunedByOthers.finding(), risk)];
  },

  risks: (guest, { storage }, { api }) => mountWarnings(api, guest, storage),

  async extraParams({ node }, { storage, at_limit: atLimit, job: id }, { api }) {
    const job = id === undefined ? undefined : (await readJob(api, id)).job;
    return {
      compress: job?.compress ?? (await readCompression(api, node, storage)),
      ...(job?.['notes-template'] != null && { 'notes-template': job['notes-template'] }),
      ...((await mayExceedLimit(api, storage, atLimit)) && { 'prune-backups': keepAll }),
    };
  },

  choices: {
    async storage(guest, { api }) {
      const storages = await listStorages(api, guest.node, 'backup');
      const risky = new Set<string>();
      const choices = await Promise.all(
        storages.choices.map(async (choice) => {
          const risk =
            mountWarnings(api, guest, choice.value)[0]?.explanation ??
            (await findPruningRisk(api, guest, choice.value));
          if (risk !== null) risky.add(choice.value);
          const warning = risk ?? (await findBackupLimit(api, guest, choice.value))?.message;
          // The storage remains selectable for a protected backup.
          return warning === undefined
            ? choice
            : {
                ...choice,
                detail: [choice.detail ?? [], warning].flat().join(' · '),
                hasWarning: true,
              };
        }),
      );
      choices.sort((a, b) => Number(risky.has(a.value)) - Number(risky.has(b.value)));
      return { ...storages, choices };
    },
  },
});
