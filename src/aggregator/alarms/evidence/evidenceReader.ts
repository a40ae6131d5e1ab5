import type { Clock } from '../../../base/clock.ts';
import { plainText } from '../../../base/text.ts';
import { dayMs, minuteMs } from '../../../base/units.ts';
import type {
  EvidenceGap,
  RecentChange,
  RelatedFailure,
  SubjectEvidence,
} from '../../../contract/model/alarms/alarmEvidence.ts';
import type { HistoryEntry } from '../../../contract/model/history.ts';
import { journalPrivilege } from '../../../contract/model/nodeJournal.ts';
import { evidenceMessages as messages } from '../../../domain/alarms/evidence/evidenceMessages.ts';
import type { EvidenceTarget } from '../../../domain/alarms/evidence/evidenceTargets.ts';
import { nameText } from '../../../domain/text/labels.ts';
import { nodeJournalMessages } from '../../../domain/text/nodeJournalMessages.ts';
import { taskName } from '../../../domain/text/taskNames.ts';
import { timeoutText } from '../../../http/httpConnection.ts';
import { HttpFailure } from '../../../http/httpFailure.ts';
import { orNull } from '../../../http/orNull.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { PveGet } from '../../../pve/api/reader.ts';
import { withoutDownloadLink } from '../../../pve/taskLog.ts';
import { parseUpid } from '../../../pve/upid.ts';
import type { ClusterApiClient } from '../../collect/clusterApiClient.ts';
import type { HistoryRecorder } from '../../collect/history/historyRecorder.ts';
import { readHistory } from '../../collect/history/readHistory.ts';
import { readClockOffset } from '../../collect/nodes/clockCheck.ts';
import {
  findParentMigration,
  hasTaskFailed,
  hasTaskSucceeded,
  isConsoleTask,
  isStartTask,
} from '../../collect/tasks/taskTypes.ts';
import type { AuditJournal } from '../../store/audit/auditJournal.ts';
import type { ClusterTask } from '../../store/records/historyStore.ts';
import { describeTasks } from '../../store/records/taskEvents.ts';
import { guestChanges } from './guestChanges.ts';
import { type Finding, JournalExcerpts, type Period } from './journalExcerpts.ts';
import type { NodeVersions } from './nodeVersions.ts';
import {
  decisiveLines,
  namedSettings,
  readTaskLog,
  redactFailure,
  suspectBindMounts,
  type TaskLog,
} from './taskExcerpt.ts';

/** Reads the evidence of one alarm. Unless a comment says otherwise, times are epoch milliseconds on the node's clock. */

export interface EvidenceSources {
  readonly history: Pick<HistoryRecorder, 'store' | 'catchUp' | 'flush'>;
  /** `null` without a store. */
  readonly journal: AuditJournal | null;
  readonly versions: Pick<NodeVersions, 'changesOf'>;
  readonly clock: Clock;
}

/** When a subject failed. */
interface Failure extends Period {
  /** When it is known to have worked, or else how far to look back for changes. */
  readonly workedAtMs: number;
  readonly task?: ClusterTask | undefined;
  /** When the task first failed with this error. A later change cannot be the cause. */
  readonly firstFailedMs?: number;
}

/** How long another start is expected to fail like the last one, unless a setting has changed. */
export const justFailedMs = 10 * minuteMs;
/** No request of an alarm starts after this time. */
const deadlineMs = 45_000;
const requestTimeoutMs = 6_000;
/** Proxmox lists a guest as running for up to 10s after it has stopped, and a busy node is slower. */
const statusLagMs = 30_000;
/** A smaller offset is indistinguishable from a slow response. */
const minClockOffsetMs = 2_000;
const maxTasks = 30;
const maxChanges = 8;

/** Holds what the subjects of one alarm share: the requests, their deadline, and the gaps. */
export class EvidenceReader {
  readonly #sources: EvidenceSources;
  readonly #cluster: string;
  readonly #get: PveGet;
  readonly #journal: JournalExcerpts;
  readonly #gaps = new Map<string, EvidenceGap>();
  readonly #clockOffsets = new Map<string, number>();
  readonly #taskLogs = new Map<string, Promise<TaskLog>>();

  constructor({ key, get }: ClusterApiClient, sources: EvidenceSources) {
    const { clock } = sources;
    const endMs = clock.monotonicMs() + deadlineMs;
    this.#sources = sources;
    this.#cluster = key;
    this.#get = (path, timeoutMs = requestTimeoutMs) =>
      clock.monotonicMs() < endMs
        ? get(path, timeoutMs)
        : Promise.reject(new HttpFailure('timeout', key, timeoutText(deadlineMs)));
    this.#journal = new JournalExcerpts(this.#get, clock);
  }

  get gaps(): EvidenceGap[] {
    return [...this.#gaps.values()];
  }

  /** @param detectedMs when the failure was detected, on the aggregator's clock. */
  async read(target: EvidenceTarget, detectedMs: number): Promise<SubjectEvidence> {
    const { label, node, guest, storage } = target;
    const evidence: SubjectEvidence = {
      label,
      vmid: guest?.vmid ?? null,
      node,
      atMs: detectedMs,
      cause: null,
      logs: [],
      failures: [],
      namedSettings: [],
      changes: [],
      omittedChanges: 0,
      isStartUnchanged: false,
      hasJustFailed: false,
    };
    if (!target.isNodeUp) {
      this.#addGap('nodeOffline', messages.nodeOffline({ node: nameText(node) }));
      return evidence;
    }
    const offsetMs = await this.#clockOffsetMs(node);
    const history = guest === undefined ? [] : await this.#readGuestHistory(guest.vmid);
    const tasks = await this.#readTasks(target, history);
    const failure = locateFailure(
      target,
      detectedMs + offsetMs,
      tasks,
      lastSeenRunningMs(history, detectedMs) + offsetMs,
    );
    const { task, untilMs, workedAtMs, firstFailedMs = Number.POSITIVE_INFINITY } = failure;
    // They are redacted last, because the arguments of a failed command can name a setting.
    const failures = [
      ...(task === undefined ? [] : [await this.#describeTask(task, evidence.vmid)]),
      ...(storage === undefined ? [] : await this.#readStorageError(node, storage)),
    ];
    const taskLog = await this.#readTaskLines(task);
    const findings = await this.#readJournal(target, failure, [
      ...failures.map(({ error }) => error),
      ...taskLog,
    ]);
    const isFailedStart = task !== undefined && isStartTask(task) && target.period === 'stop';
    const config =
      guest && isFailedStart ? await orNull(pveApi.guestConfig.read(this.#get, { node, ...guest })) : null;
    const bindMounts = config === null ? [] : suspectBindMounts(config, taskLog);
    // The changes have the aggregator's times. A boot that ends an outage is not one of its causes.
    const sinceMs = workedAtMs - offsetMs;
    const failedAtMs =
      (isFailedStart ? task.startMs + 999 : untilMs - (target.period === 'restart' ? minuteMs : 0)) -
      offsetMs;
    const recent = history.filter(({ atMs }) => atMs > sinceMs);
    const own = guestChanges(recent, failedAtMs, isFailedStart);
    const isBefore = ({ atMs, afterMs }: RecentChange): boolean =>
      atMs > sinceMs && (afterMs ?? atMs) <= failedAtMs;
    const changes = [
      ...own.changes.filter(({ atMs, afterMs }) => (afterMs ?? atMs) + offsetMs <= firstFailedMs + 999),
      ...(await this.#sources.versions.changesOf(this.#cluster, node, offsetMs)).filter(isBefore),
    ];
    return {
      ...evidence,
      atMs: untilMs,
      cause: findings.find(({ cause }) => cause !== null)?.cause ?? null,
      logs: findings.flatMap(({ excerpt }) =>
        excerpt.lines.length > 0 || excerpt.note !== null ? excerpt : [],
      ),
      failures: failures.map(redactFailure),
      namedSettings:
        config === null
          ? []
          : namedSettings(config, [
              // Unlike the task's status, this line has the arguments of a failed command.
              ...taskLog.filter((line) => line.startsWith('TASK ERROR')),
              ...failures.flatMap(({ error, lines }) => [error, ...lines]),
            ]),
      ...(bindMounts.length > 0 && { bindMounts }),
      changes: changes.slice(0, maxChanges),
      omittedChanges: Math.max(0, changes.length - maxChanges),
      isStartUnchanged: isFailedStart && !own.hasChangedSince,
      hasJustFailed: isFailedStart && this.#sources.clock.now() + offsetMs - untilMs < justFailedMs,
    };
  }

  #addGap(code: EvidenceGap['code'], text: string): void {
    // One grant covers all nodes.
    this.#gaps.set(code === 'privilege' ? code : text, { code, text });
  }

  /** Returns a handler that turns a failed request into a gap. */
  #asGap<T>(describe: (error: string) => string, fallback: T): (error: unknown) => T {
    return (error) => {
      if (!(error instanceof HttpFailure)) throw error;
      // A token without the privilege cannot see the tasks and boots behind an alarm either, and that is reported.
      if (error.code !== 'forbidden') this.#addGap('failed', describe(plainText(error.message)));
      return fallback;
    };
  }

  async #clockOffsetMs(node: string): Promise<number> {
    const offsetMs =
      this.#clockOffsets.get(node) ??
      (await readClockOffset(this.#get, this.#sources.clock, node).catch(() => 0)) * 1000;
    this.#clockOffsets.set(node, offsetMs);
    return Math.abs(offsetMs) < minClockOffsetMs ? 0 : Math.round(offsetMs);
  }

  /** Returns the newest entries first. */
  async #readGuestHistory(vmid: number): Promise<HistoryEntry[]> {
    const { history, journal } = this.#sources;
    try {
      await history.catchUp(this.#cluster, [vmid]);
      await history.flush();
      const { events } = await readHistory(
        { store: history.store, journal, findActors: async () => new Map() },
        {
          clusters: null,
          cluster: this.#cluster,
          vmid: [vmid],
          kind: ['config', 'action', 'guest'],
          limit: 200,
        },
      );
      const tasks = await history.store.page(
        { cluster: this.#cluster, vmid, kinds: ['task'] },
        null,
        maxTasks,
      );
      return [...events, ...tasks.events];
    } catch {
      this.#addGap('failed', messages.historyFailed());
      return [];
    }
  }

  /** Returns the subject's finished tasks, newest first. The history has those that ran on its former nodes. */
  async #readTasks(
    { node, guest, period, task }: EvidenceTarget,
    history: readonly HistoryEntry[],
  ): Promise<ClusterTask[]> {
    if (guest === undefined && period !== 'task') return [];
    // A backup job's task has no VMID.
    const named = task?.upid === undefined ? undefined : parseUpid(task.upid);
    const filter = named
      ? { typefilter: named.type, since: named.startSeconds, until: named.startSeconds }
      : { vmid: guest?.vmid, typefilter: guest === undefined ? task?.type : undefined };
    const rows = await pveApi.nodeTasks
      .readAll(this.#get, { node, limit: maxTasks, ...filter })
      .catch(this.#asGap((error) => messages.tasksFailed({ node: nameText(node), error }), []));
    const recorded = history.flatMap(({ kind, subject, detail, node, vmid, user, atMs, endMs, to }) =>
      kind === 'task'
        ? {
            upid: subject.slice('task:'.length),
            type: detail ?? '',
            node,
            vmid,
            user,
            startMs: atMs,
            endMs,
            status: to,
          }
        : [],
    );
    return [
      ...new Map(
        [...describeTasks(rows), ...recorded].toReversed().map((each) => [each.upid, each]),
      ).values(),
    ]
      .filter((each) => each.endMs !== null && !isConsoleTask(each))
      .sort((a, b) => b.startMs - a.startMs || (b.upid < a.upid ? -1 : 1));
  }

  async #readJournal(
    target: EvidenceTarget,
    failure: Failure,
    reported: readonly string[],
  ): Promise<Finding[]> {
    const { node, period } = target;
    if (this.#gaps.has('privilege')) return [];
    try {
      if (period !== 'outage' && period !== 'restart')
        return [await this.#journal.around(target, failure, reported)];
      const bootMs = await this.#readBootMs(node);
      if (period === 'restart') {
        // The node may have booted again since.
        const isSameBoot = bootMs !== null && Math.abs(bootMs - failure.untilMs) < minuteMs;
        return [await this.#journal.beforeBoot(node, isSameBoot ? bootMs : failure.untilMs)];
      }
      if (bootMs === null || bootMs < failure.untilMs - statusLagMs)
        return [await this.#journal.around(target, failure)];
      const end = await this.#journal.beforeBoot(node, bootMs);
      // A node can keep running for hours after it has lost its network.
      const ranOn = end.excerpt.lines.length > 0 && end.excerpt.untilMs > failure.untilMs + 2 * minuteMs;
      return ranOn ? [await this.#journal.around(target, failure), end] : [end];
    } catch (error) {
      if (!(error instanceof HttpFailure)) throw error;
      const params = { node: nameText(node), privilege: journalPrivilege, error: plainText(error.message) };
      if (error.code === 'forbidden') this.#addGap('privilege', nodeJournalMessages.needsPrivilege(params));
      else this.#addGap('failed', nodeJournalMessages.failed(params));
      return [];
    }
  }

  /** The records have the former uptime for a while after a node has returned. */
  async #readBootMs(node: string): Promise<number | null> {
    const status = await pveApi.nodeStatus
      .read(this.#get, { node })
      .catch(this.#asGap((error) => messages.bootFailed({ node: nameText(node), error }), null));
    if (status?.uptime == null) return null;
    return this.#sources.clock.now() + (await this.#clockOffsetMs(node)) - status.uptime * 1000;
  }

  async #describeTask(
    { upid, type, node, startMs, endMs, status }: ClusterTask,
    vmid: number | null,
  ): Promise<RelatedFailure> {
    const log = this.#taskLogs.get(upid) ?? readTaskLog(this.#get, upid);
    this.#taskLogs.set(upid, log);
    return {
      title: messages.task({ task: taskName(type), node: nameText(node ?? '') }),
      upid,
      atMs: endMs ?? startMs,
      error: withoutDownloadLink(upid, status ?? ''),
      lines: await log.then(
        (read) => decisiveLines(read, vmid),
        this.#asGap((error) => messages.taskLogFailed({ error }), []),
      ),
    };
  }

  /** Returns the unredacted log of a task that has been described. */
  async #readTaskLines(task: ClusterTask | undefined): Promise<readonly string[]> {
    return (await this.#taskLogs.get(task?.upid ?? '')?.catch(() => undefined))?.lines ?? [];
  }

  /** Listing a storage activates it, and so returns its error. Few storages have snippets, so a working one lists little. */
  async #readStorageError(node: string, storage: string): Promise<RelatedFailure[]> {
    try {
      await pveApi.storageContent.read(
        this.#get,
        { node, storage, content: 'snippets' },
        2 * requestTimeoutMs,
      );
      return [];
    } catch (error) {
      if (!(error instanceof HttpFailure)) throw error;
      const title = messages.storage({ storage: nameText(storage), node: nameText(node) });
      // Any other status is not the storage's answer.
      if (error.httpStatus !== 500) return [];
      return [
        {
          title,
          upid: null,
          atMs: this.#sources.clock.now(),
          error: error.message,
          lines: [],
        },
      ];
    }
  }
}

/** Returns when a guest was last seen running before a stop, on the aggregator's clock. Polling may have been paused. */
function lastSeenRunningMs(history: readonly HistoryEntry[], stoppedMs: number): number {
  const stop = history.find(({ kind, to }) => kind === 'guest' && to === 'stopped');
  return stop?.afterMs != null && Math.abs(stop.atMs - stoppedMs) < minuteMs ? stop.afterMs : stoppedMs;
}

/**
 * Determines the period of a failure, and the task that belongs to it. The period never reaches back beyond the guest's
 * last start, because what happened before that is an older failure.
 *
 * @param tasks the subject's finished tasks, newest first.
 */
function locateFailure(
  { period, minutes, task: named }: EvidenceTarget,
  detectedMs: number,
  tasks: readonly ClusterTask[],
  seenRunningMs: number,
): Failure {
  const starts = tasks.filter(isStartTask);
  const successes = starts.filter(hasTaskSucceeded);
  const lastStart = starts.find((start) => !findParentMigration(start, tasks));
  const failed =
    period === 'task'
      ? tasks.find((task) =>
          named?.upid ? task.upid === named.upid : task.type === named?.type && hasTaskFailed(task),
        )
      : period === 'stop' && named !== undefined && lastStart !== undefined && hasTaskFailed(lastStart)
        ? lastStart
        : undefined;
  if (failed !== undefined) {
    const endMs = failed.endMs ?? failed.startMs;
    const worked = tasks.find(
      (task) => task.type === failed.type && task.startMs <= failed.startMs && hasTaskSucceeded(task),
    );
    const workedAtMs = worked?.startMs ?? failed.startMs - 7 * dayMs;
    const first = tasks.findLast(
      ({ type, status, startMs }) => type === failed.type && status === failed.status && startMs > workedAtMs,
    );
    // An attempt can follow the previous one within seconds.
    const previousEndMs =
      tasks.find((task) => task.type === failed.type && task.startMs < failed.startMs)?.endMs ?? 0;
    return {
      task: failed,
      fromMs: Math.min(failed.startMs, Math.max(failed.startMs - 2_000, previousEndMs + 1_000)),
      untilMs: endMs + 2_000,
      workedAtMs,
      firstFailedMs: (first ?? failed).startMs,
    };
  }
  const earlier = successes.filter(({ startMs }) => startMs <= detectedMs);
  const [restart, previous] = period === 'crash' ? earlier : [undefined, earlier[0]];
  const untilMs = restart?.startMs ?? detectedMs + (period === 'restart' ? 0 : 1_000);
  const lookBackMs = Math.min(
    untilMs - minutes * minuteMs,
    period === 'stop' ? seenRunningMs - statusLagMs : untilMs,
  );
  const fromMs = Math.max(lookBackMs, previous?.startMs ?? 0);
  const task = tasks.find(
    (each) =>
      hasTaskFailed(each) && (each.endMs ?? 0) >= fromMs && each.startMs <= untilMs && each !== restart,
  );
  return { task, fromMs, untilMs, workedAtMs: fromMs - dayMs };
}
