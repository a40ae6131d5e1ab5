import { createHash } from 'node:crypto';
import { formatNameList } from '../../../../../base/format.ts';
import { guestLabel } from '../../../../../contract/guestName.ts';
import type { JobChange } from '../../../../../contract/intent/jobChange.ts';
import { worstFirst } from '../../../../../contract/operate/finding.ts';
import {
  about,
  distinct,
  type ExplainedFinding,
  explain,
  explanationsOf,
} from '../../../../../contract/operate/findingCatalog.ts';
import { newJobParams } from '../../../../../contract/operate/newBackupJob.ts';
import { normalizeRetention } from '../../../../../contract/operate/retention.ts';
import { describeRetention } from '../../../../../domain/backups/describeJob.ts';
import { proposeRetention } from '../../../../../domain/backups/proposeRetention.ts';
import { HttpFailure } from '../../../../../http/httpFailure.ts';
import { pveApi } from '../../../../../pve/api/pveApi.ts';
import type { BackupJobRecord } from '../../../../../pve/clusterRecords.ts';
import { preflightMessages } from '../../../checks/feasibility/preflightMessages.ts';
import { missingPrivilegeFindings } from '../../../checks/feasibility/privilegeFindings.ts';
import { checkMessages } from '../../../checks/findings/findingMessages.ts';
import {
  jobIdOf,
  planNewRetentionCall,
  planRetentionCall,
  pruningSettingsOf,
  toNewJob,
  withParams,
} from '../../../checks/guards/backups/jobEdit.ts';
import {
  includesGuest,
  readRetention,
  readWorstRetention,
} from '../../../checks/guards/backups/jobRetention.ts';
import type { RetentionFacts } from '../../../checks/guards/backups/retentionRules.ts';
import {
  readRetentionFacts,
  retentionRules,
  unapprovedRules,
} from '../../../checks/guards/backups/retentionRules.ts';
import type { Refusal } from '../../../checks/guards/rules.ts';
import { firstRefusal } from '../../../checks/guards/rules.ts';
import { ChangeRejectedError } from '../../../facts/changeRejectedError.ts';
import { ClusterProbe } from '../../../facts/cluster/clusterProbe.ts';
import { clusterUnreadable } from '../../../facts/clusterUnreadable.ts';
import type { JobPlan, JobPlanner } from '../../approvals/jobs/jobRequests.ts';
import { readCompression } from '../backupSettings.ts';
import { findSelectionBlocker, selectionChange } from '../definitions/addToBackupJob.ts';
import { isCreatedBy } from '../definitions/createBackupJob.ts';
import { findScheduleBlocker } from '../jobSchedule.ts';
import { backupJobStepMessages } from './backupJobStepMessages.ts';
import { forecastPruning, listKeptAges } from './forecastPruning.ts';
import { findEditBlocker, findStorageBlocker, storageWarnings, unknownJob } from './jobChecks.ts';
import { describeSpace, proposeForNewJob, readJobSpace } from './jobSpace.ts';
import { pruningFindings } from './pruningFindings.ts';
import { retentionMessages as messages } from './retentionMessages.ts';

/** Plans a change of a job for its preview, its request, the approval and the execution. */
export const planJobChange: JobPlanner = async (cluster, change, nowMs) => {
  try {
    return await plan(new ClusterProbe({ ...cluster.api, unchecked: [] }), change, nowMs);
  } catch (error) {
    throw error instanceof HttpFailure ? clusterUnreadable(cluster.key, error) : error;
  }
};

async function plan(probe: ClusterProbe, input: JobChange, nowMs: number): Promise<JobPlan> {
  const { api } = probe;
  const [jobs, { nodes }] = await Promise.all([pveApi.backupJobs.readAll(api), probe.facts()]);
  const draft = (await toEdit(probe, { ...input, retention: undefined }, jobs)).after;
  const online = nodes.flatMap(({ name, online }) => (online === false ? [] : name));
  const node = online.find((name) => name === draft.node) ?? online[0] ?? '';
  const space = await readJobSpace(probe, draft);
  const change = { ...input };
  if (change.create !== undefined) change.retention ??= await proposeForNewJob(probe, space, node);
  else if (!change.enable && change.vmids === undefined) change.retention ??= proposeRetention(space.places);
  // As in a run of `create_backup_job`, guests join the job that the same options have created.
  const options = change.create && { ...change.create, job: change.job, retention: change.retention };
  const twin =
    options && jobs.find((job) => job.id === jobIdOf(options) && job.vmid && isCreatedBy(job, options));
  if (twin !== undefined) return plan(probe, { job: twin.id, vmids: change.vmids }, nowMs);
  const { params, overriddenNodes, ...edit } = await toEdit(probe, change, jobs);
  const { before, after } = edit;
  const facts = await readRetentionFacts(probe, edit, jobs);
  const effective = await readWorstRetention(api, after, node);
  const retention = effective && normalizeRetention(effective);
  const { guests, isExact } = await forecastPruning(facts, nowMs);
  const estimate = describeSpace(space, retention);
  const rivals = [...facts.enabled, ...facts.disabled].filter((job) =>
    facts.members.some((guest) => includesGuest(job, guest)),
  );
  const settings = [
    [before ?? [], after, rivals].flat().map(pruningSettingsOf),
    [...new Set(facts.prunings.map((each) => each.retention))].sort(),
    // Only a request whose preview has shown the override may send it.
    ...(overriddenNodes.length > 0 ? ['remove=1'] : []),
  ];
  const blocker =
    (await findBlocker(facts, change, jobs)) ??
    (await firstRefusal(retentionRules, facts)) ??
    (await findMissingPrivilege(facts));
  const unchecked = distinct(api.unchecked ?? []);
  const isComplete = retention !== null && facts.unread === undefined && unchecked.length === 0;
  const findings = [
    ...(await describeChange(facts, retention, node, overriddenNodes[0])),
    ...(overriddenNodes.length > 0
      ? [messages.overridesNodes.finding({ nodes: formatNameList(overriddenNodes, 6) })]
      : []),
    ...rivals.map(({ id }) => messages.otherJob.finding({ other: id })),
    ...(isExact ? [] : [messages.inexact.finding()]),
    ...(facts.unread === undefined || facts.unread === blocker
      ? []
      : [explain(checkMessages.backupsUnchecked.finding(), facts.unread.message)]),
    ...unchecked,
    ...estimate.findings,
  ];
  return {
    ...edit,
    change,
    overriddenNodes,
    params:
      before === undefined
        ? { ...params, id: after.id, compress: await readCompression(api, node, space.storage) }
        : params,
    preview: {
      job: after.id,
      storage: after.storage,
      node,
      retention,
      guests,
      kept_ages: await listKeptAges(facts, retention, node, nowMs),
      other_jobs: rivals.map(({ id }) => id),
      space_notes: explanationsOf(estimate.findings),
      estimated_bytes: estimate.bytes,
      needs_approval: (await firstRefusal(unapprovedRules, facts)) !== null,
      blocker: blocker && { code: blocker.code, message: blocker.message },
      fingerprint: createHash('sha256').update(JSON.stringify(settings)).digest('hex'),
      notes: findings.map(({ explanation }) => explanation),
      ranked_findings: worstFirst(
        about({ kind: 'job', name: after.id }, [...pruningFindings(guests, isComplete), ...findings]),
      ),
    },
  };
}

async function toEdit(
  probe: ClusterProbe,
  { job, retention, enable, vmids = [], create }: JobChange,
  jobs: readonly BackupJobRecord[],
): Promise<Omit<JobPlan, 'change' | 'preview'>> {
  if (create !== undefined) {
    const options = { ...create, job, retention };
    const call = await planNewRetentionCall(probe, options);
    const params = { ...newJobParams(options, vmids), ...call.params };
    return { ...call, before: undefined, after: toNewJob(options, vmids), params };
  }
  const before = jobs.find(({ id }) => id === job);
  if (before === undefined)
    throw new ChangeRejectedError(404, 'job_unknown', unknownJob(job ?? '', jobs).message);
  if (before.dumpdir)
    throw new ChangeRejectedError(409, 'job_root_only', backupJobStepMessages.rootOnly({ job: before.id }));
  const selection = vmids.length === 0 ? {} : selectionChange(before, ...vmids);
  const call = retention === undefined ? undefined : await planRetentionCall(probe, before, retention);
  const rules = call?.params ?? {};
  const deleted = [selection.delete ?? [], rules.delete ?? []].flat().join(',');
  const params = {
    ...selection,
    ...rules,
    ...(enable && { enabled: 1 }),
    ...(deleted !== '' && { delete: deleted }),
  };
  return { before, after: withParams(before, params), params, overriddenNodes: call?.overriddenNodes ?? [] };
}

/** Returns why the job would not work as it is requested. */
async function findBlocker(
  { probe, before, after }: RetentionFacts,
  { vmids = [], create }: JobChange,
  jobs: readonly BackupJobRecord[],
): Promise<Refusal | null> {
  for (const vmid of vmids) {
    const found = (await probe.facts()).guests.get(vmid);
    if (found === undefined) return { code: 'not_in_job', message: messages.guestUnknown({ vmid }) };
    const guest = { ...found, node: found.node ?? '' };
    const blocker =
      (before && findSelectionBlocker(after, guest)) ??
      (await findStorageBlocker(probe, guest, after.storage));
    if (blocker !== null) return blocker;
  }
  if (create === undefined) return null;
  return jobs.some(({ id }) => id === after.id)
    ? { code: 'job_exists', message: backupJobStepMessages.idInUse({ job: after.id }) }
    : findScheduleBlocker(probe.api, create.schedule);
}

async function findMissingPrivilege({ probe, after }: RetentionFacts): Promise<Refusal | null> {
  const [missing] = await missingPrivilegeFindings(
    [{ privileges: ['Sys.Modify'], paths: ['/'], purpose: preflightMessages.forOperation() }],
    probe,
  );
  return missing ?? findEditBlocker(probe, after);
}

async function describeChange(
  { probe, before, after, added, members, prunings }: RetentionFacts,
  retention: string | null,
  node: string,
  overriddenNode: string | undefined,
): Promise<ExplainedFinding[]> {
  const read = overriddenNode === undefined ? readWorstRetention : readRetention;
  const current = before && (await read(probe.api, before, overriddenNode ?? node));
  const storage = after.storage ?? backupJobStepMessages.defaultStorage();
  const findings: ExplainedFinding[] =
    before === undefined ? [backupJobStepMessages.willCreate.finding({ job: after.id })] : [];
  findings.push(backupJobStepMessages.jobSettings.finding({ storage, schedule: after.schedule ?? '' }));
  if (retention === null) findings.push(backupJobStepMessages.retentionUnknown.finding({ storage }));
  else if (!current || normalizeRetention(current) === retention)
    findings.push(messages.applies.finding({ retention, rules: describeRetention(retention) }));
  else
    findings.push(
      messages.changes.finding({
        before: normalizeRetention(current),
        after: retention,
        from: describeRetention(current),
        rules: describeRetention(retention),
      }),
    );
  const joining = added.filter((guest) => includesGuest(after, guest));
  if (joining.length > 0) findings.push(messages.willAdd.finding({ guests: listLabels(joining) }));
  const away = members.filter(
    (guest) => !includesGuest(after, guest) && prunings.some(({ backupsOf }) => backupsOf(guest).length > 0),
  );
  if (away.length > 0)
    findings.push(
      messages.prunesOnReturn.finding({
        guests: listLabels(away),
        count: away.length,
        node: after.node ?? '',
      }),
    );
  if (after.enabled === false) findings.push(messages.staysDisabled.finding());
  return [...findings, ...(await storageWarnings(probe, node, after.storage))];
}

function listLabels(guests: RetentionFacts['members']): string {
  return formatNameList(
    guests.map((guest) => guestLabel(guest)),
    6,
  );
}
