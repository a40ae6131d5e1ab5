import { dayMs } from '../../../src/base/units.ts';
import type { ApprovalRequest } from '../../../src/contract/intent/approvalRequest.ts';
import type { ClusterSummary } from '../../../src/contract/model/fleetQueries.ts';
import { HttpFailure } from '../../../src/http/httpFailure.ts';
import type { Random } from '../../../src/simulator/world/random.ts';
import { requestsPath } from '../alarmLifecycle/freeSpace.ts';
import { approve } from './actions.ts';
import { Judge } from './judge.ts';
import type { OwnedSite } from './ownedSite.ts';
import { followRemedy, listProblems, type Problem } from './remedies.ts';
import { insist } from './rights.ts';
import { fingerprintOf, listBackups } from './siteTruth.ts';

/** The time that the aggregator gets to notice a change before it is judged. */
const settleMs = 120_000;
const retryMs = 90 * dayMs;
const maxRemediesPerVisit = 12;
const evidenceTickMs = 1_000;

/** The steps of which a year consists: work in Proxmox, work in Proxbox, and days without either. */
export class Year {
  readonly site: OwnedSite;
  readonly random: Random;
  readonly judge: Judge;
  /** The exports that a pipeline may apply, each with the guest that it describes. */
  readonly documents: { readonly text: string; readonly vmid: number; readonly identity: string }[] = [];
  /** The repairs that the owner has yet to make, by what is broken. */
  readonly repairs = new Map<string, () => unknown>();
  /** The remedies that have changed nothing, with the time until which the owner does not try them for that kind of problem. */
  readonly #postponed = new Map<string, { readonly untilMs: number; readonly wasNodeOff: boolean }>();

  constructor(site: OwnedSite, random: Random) {
    this.site = site;
    this.random = random;
    this.judge = new Judge(site);
    this.judge.observe('proxmox');
  }

  chance(share: number): boolean {
    return this.random.next() < share;
  }

  /** Does something that Proxbox has no part in. The owner gives up if Proxmox refuses. */
  async inProxmox(text: string, work: () => unknown): Promise<void> {
    this.site.story.add('event', text);
    try {
      await work();
    } catch (error) {
      if (!(error instanceof HttpFailure)) throw error;
      this.site.story.add('action', `Proxmox refuses: ${error.message.trim()}`);
    }
    this.judge.observe('proxmox');
  }

  /** Does something in Proxbox that no row has asked for. */
  async inProxbox(text: string, work: () => Promise<unknown>): Promise<void> {
    this.site.story.add('event', text);
    await work();
    this.judge.observe('proxbox');
  }

  async skipDays(count: number): Promise<void> {
    for (let day = 0; day < count; day += 1) {
      this.site.skipDay();
      this.judge.observe('schedule');
    }
    await this.site.run(60_000);
  }

  /** The owner opens Proxbox, follows the first remedy of each problem once, and approves every request. */
  async visit(): Promise<void> {
    const { site, judge } = this;
    let problems = await this.look();
    // The first attempt for each row of this visit is not affected by the others.
    const postponed = new Map(
      [...this.#postponed].filter(([, { wasNodeOff }]) => !wasNodeOff || this.#isNodeOff),
    );
    const followed = new Set<string>();
    while (followed.size < maxRemediesPerVisit) {
      const problem = problems.find(
        ({ id, kind, cluster, remedy }) =>
          remedy !== undefined &&
          !followed.has(attemptOf({ id, kind, remedy })) &&
          (postponed.get(`${cluster} ${kind} ${remedy.title}`)?.untilMs ?? 0) < site.clock.now(),
      );
      if (problem === undefined) break;
      followed.add(attemptOf(problem));
      problems = (await this.#follow(problem)) ?? problems;
    }
    await this.#giveUp(problems);
    const { requests } = await site.request<{ requests: ApprovalRequest[] }>(
      'GET',
      `${requestsPath}?state=pending`,
    );
    for (const request of requests) await approve(site, request);
    judge.observe('proxbox');
  }

  /** Waits for the aggregator, and judges what it shows. */
  async look(): Promise<Problem[]> {
    const { site, judge } = this;
    await site.run(settleMs);
    judge.observe('proxmox');
    const problems = await listProblems(site);
    const { clusters } = await site.request<{ clusters: ClusterSummary[] }>('GET', '/fleet/summary');
    const states = clusters.map(({ cluster, health }) => `${cluster} as "${health}"`).join(' and ');
    const kinds = [...new Set(problems.map(({ kind }) => kind))].join(', ');
    site.story.add('event', `Proxbox shows ${states}${kinds && `, with ${kinds}`}.`);
    judge.checkReport(clusters, problems);
    await judge.checkPredictions();
    return problems;
  }

  /** A remedy that has failed during an outage is worth another attempt after it. */
  get #isNodeOff(): boolean {
    return this.site.clusters.some(({ actualState }) =>
      [...actualState.nodes.values()].some(({ power }) => power !== 'on'),
    );
  }

  /** If no lost guest has a backup, the owner says that they are not needed. Their alarm would hide a later false "OK". */
  async #giveUp(problems: readonly Problem[]): Promise<void> {
    const { site, judge } = this;
    const { lost } = judge;
    const { cluster } = problems.find(({ canDismiss }) => canDismiss) ?? {};
    const hasBackup = [...listBackups(site.clusters)].some(({ backup }) =>
      lost.includes(backup?.identity ?? ''),
    );
    if (cluster === undefined || hasBackup) return;
    site.story.add('event', 'The owner marks the lost guests as not needed.');
    await insist(site, cluster, async () => {
      const path = `/fleet/clusters/${cluster}/lost-guests/dismissals`;
      judge.markNotNeeded((await site.request<{ vmids: number[] }>('POST', path, {})).vmids);
    });
  }

  /** Returns the problems a minute after a remedy, or `null` if the test cannot interpret it. */
  async #follow({ id, kind, cluster, text, remedy }: Problem): Promise<Problem[] | null> {
    const { site, judge } = this;
    site.story.add('problem', text);
    const before = fingerprintOf(site.clusters);
    const refusalCount = site.story.textsOf('refusal').length;
    if (remedy === undefined || !(await followRemedy(site, cluster, remedy))) return null;
    await site.run(60_000);
    judge.observe('proxbox');
    const isFutile = (rows: readonly Problem[]): boolean =>
      rows.some((row) => row.id === id && row.remedy?.command === remedy.command) &&
      fingerprintOf(site.clusters) === before;
    let problems = await listProblems(site);
    if (isFutile(problems)) {
      // The minute ends with its only round. The evidence of a task that it finds is read on the next tick.
      await site.clock.advance(evidenceTickMs);
      problems = await listProblems(site);
    }
    if (isFutile(problems)) {
      // A retention may need another guest's backups protected first, and that refusal says to wait for the node.
      const awaitsNode =
        kind === 'jobKeepsAll' &&
        site.story
          .textsOf('refusal')
          .slice(refusalCount)
          .some((refusal) => refusal.includes('(node_offline)'));
      if (!awaitsNode) site.story.add('futileRemedy', `${remedy.title} for ${kind}`);
      this.#postponed.set(`${cluster} ${kind} ${remedy.title}`, {
        untilMs: site.clock.now() + retryMs,
        wasNodeOff: this.#isNodeOff,
      });
    }
    return problems;
  }
}

/** The alarm about exposed backups asks for one command after another. */
function attemptOf({ id, kind, remedy }: Pick<Problem, 'id' | 'kind' | 'remedy'>): string {
  return kind === 'backupsExposed' ? `${id} ${remedy?.command}` : id;
}
