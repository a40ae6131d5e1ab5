import { backupJobMessages } from '../../../../../contract/operate/guest/backupJobMessages.ts';
import type { OperationOptions } from '../../../../../contract/operate/operations.ts';
import { HttpFailure } from '../../../../../http/httpFailure.ts';
import {
  expectedSettingsOf,
  hasExpectedSettings,
  planRetentionCall,
  withParams,
} from '../../../checks/guards/backups/jobEdit.ts';
import { guardJobEdit } from '../../../checks/guards/backups/retentionRules.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import {
  editsBackupJob,
  findEditBlocker,
  findLostEdit,
  readJob,
  unknownJob,
} from '../backupJobs/jobChecks.ts';
import type { NodeSubject } from '../nodeSubject.ts';
import { nodes } from '../nodeSubject.ts';
import type { Operation } from '../operation.ts';
import type { SubjectKind } from '../subject.ts';

/** A step on a job has the job's ID as its name, and is sent through a node. */
const backupJobs: SubjectKind<NodeSubject> = {
  label: nodes.label,
  async read(api, ref) {
    const node = await nodes.read(api, ref);
    return node && { ...node, name: ref.name };
  },
};

/** Sets a retention that puts no existing backup at risk. Any other needs an approved request. */
export const setRetention: Operation<NodeSubject, OperationOptions<'set_retention'>> = {
  ...editsBackupJob,
  subjectKind: backupJobs,
  taskTypes: [],
  successMessage: backupJobMessages.retentionSet,
  noOpMessage: backupJobMessages.retentionSet,

  async isInDesiredState(_node, options, api) {
    const { job } = await readJob(api, options.job);
    if (job === undefined) return false;
    const { params, overriddenNodes } = await planRetentionCall(
      new ClusterProbe(api),
      job,
      options.retention,
    );
    return hasExpectedSettings(job, expectedSettingsOf(withParams(job, params), overriddenNodes.length > 0));
  },

  async blocker(_node, options, api) {
    const { job, jobs } = await readJob(api, options.job);
    return job === undefined ? unknownJob(options.job, jobs) : findEditBlocker(new ClusterProbe(api), job);
  },

  async call({ node }, options, { api }) {
    const { job } = await readJob(api, options.job);
    if (job === undefined) throw new HttpFailure('unexpectedShape', node, unknownJob(options.job).message);
    const probe = new ClusterProbe(api);
    const { params, overriddenNodes } = await planRetentionCall(probe, job, options.retention);
    // The step's check may have seen another `vzdump.conf`, or the node may have been offline.
    const refusal =
      overriddenNodes.length > 0 &&
      (await guardJobEdit(probe, { before: job, after: withParams(job, params) }));
    if (refusal) throw new HttpFailure('unexpectedShape', node, refusal.message);
    return {
      method: 'PUT',
      path: `/cluster/backup/${encodeURIComponent(job.id)}`,
      params,
    };
  },

  findFailure: (_node, { job }, _api, sent) => findLostEdit(job, sent),
};
