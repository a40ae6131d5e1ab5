import assert from 'node:assert/strict';
import type { IncidentEvent } from '../../../src/aggregator/store/records/incident.ts';
import { toFleetStatus } from '../../../src/cli/status/fleetStatus.ts';
import { hasUsableBackup } from '../../../src/domain/states/backupStates.ts';
import { alarmProbe } from './probes.ts';
import { perform, type Scenario, type Step, type Visibility } from './scenario.ts';
import { pollIntervalMs, Site } from './site.ts';

/** Covers the longest settle time and the slowest background read. */
const maxWaitMs = 90 * 60_000;
const continuousWaitMs = 3 * 60_000;

/** One occurrence of a scenario's fault on a site of its own, with the assertions about it. */
export class Trial {
  readonly site: Site;
  /** How long the product took to raise the fault. */
  detectionMs = 0;
  readonly #kind: string;
  readonly #scenario: Scenario;
  #read: () => Promise<Visibility> = () => assert.fail('not started');
  #raisedAtMs = 0;
  #startCount = 0;
  /** The guests that had no usable backup when the fault was raised. */
  #withoutBackup: readonly number[] = [];

  constructor(kind: string, scenario: Scenario) {
    this.site = new Site(scenario.site);
    this.#kind = kind;
    this.#scenario = scenario;
  }

  /** Whether the problem may end by itself during another check. */
  get isExpiring(): boolean {
    return (
      this.site.clock.now() - this.#raisedAtMs > (this.#scenario.restageAfterMs ?? Number.POSITIVE_INFINITY)
    );
  }

  /** Starts the aggregator on the healthy site. */
  async start(): Promise<void> {
    const { prepare = [], probe = alarmProbe } = this.#scenario;
    await perform(this.site, prepare);
    await this.site.start();
    await this.site.run(3 * pollIntervalMs);
    this.#read = await probe(this.site, this.#kind);
    await this.expectQuiet(0);
  }

  /** Runs a step, and then refreshes as a user would, which saves most of the wait for background reads. */
  async apply(step: Step): Promise<void> {
    await perform(this.site, step);
    await this.site.refresh();
  }

  /** Asserts that the problem is not reported for a while. */
  async expectQuiet(durationMs: number): Promise<void> {
    await this.#observe(durationMs, (visibility) =>
      this.#assert(visibility !== 'raised' && this.#count('started') === 0, 'false alarm'),
    );
  }

  /** Causes the fault, and waits for its alarm and its one message. */
  async raise(): Promise<void> {
    const { fault, silent } = this.#scenario;
    await this.apply(fault);
    this.detectionMs = await this.#waitUntil((visibility) => visibility === 'raised', 'not raised');
    this.#startCount = silent === undefined ? 1 : 0;
    await this.#waitUntil(() => this.#count('started') >= this.#startCount, 'not sent');
    this.#raisedAtMs = this.site.clock.now();
    this.site.degrader.forgetResponses();
    this.#withoutBackup = this.site.aggregator.collector
      .snapshot()
      .guests.flatMap((guest) => (hasUsableBackup(guest) === false ? guest.vmid : []));
    await this.expectOpen(0);
  }

  /** Asserts for a while that the problem neither ends nor is announced again. */
  async expectOpen(durationMs: number): Promise<void> {
    await this.#observe(durationMs, (visibility) => {
      this.#assert(this.#count('resolved') === 0, 'sent as resolved');
      this.#assert(visibility !== 'absent', 'ended');
      this.#assert(this.#count('started') === this.#startCount, 'sent again');
    });
  }

  /** Waits until the problem is listed again after it was unknown. */
  async expectRaised(): Promise<void> {
    await this.#waitUntil((visibility) => visibility !== 'unknown', 'not raised again');
    await this.expectOpen(0);
  }

  /** Asserts for a while that there is no all-clear. Another alarm may take over. */
  async expectNoAllClear(durationMs: number): Promise<void> {
    await this.#observe(durationMs, (visibility) => {
      const hasOtherAlarm = this.site.aggregator.alarms.all().some(({ severity }) => severity !== 'info');
      const isAllClear = ({ isUnmonitored, harm, remaining }: IncidentEvent) =>
        !isUnmonitored && harm === undefined && remaining.length === 0;
      this.#assert(!this.#events('resolved').some(isAllClear), 'sent as resolved');
      this.#assert(this.#startCount > 0 || visibility !== 'absent' || hasOtherAlarm, 'ended');
    });
  }

  /** Waits until the problem ends, and asserts that it does so with one message and does not return. */
  async expectEnd(): Promise<void> {
    await this.#waitUntil(
      (visibility) => visibility === 'absent' && this.#count('resolved') >= this.#startCount,
      'not ended',
    );
    await this.#observe(3 * pollIntervalMs, (visibility) =>
      this.#assert(visibility !== 'raised', 'returned'),
    );
    this.#assert(
      this.#count('started') === this.#startCount && this.#count('resolved') === this.#startCount,
      'more than one message',
    );
  }

  /** Asserts that the problem ends within a time, without a refresh. */
  async expectEndWithin(durationMs: number): Promise<void> {
    const waitedMs = await this.#waitUntil((visibility) => visibility === 'absent', 'not ended');
    this.#assert(waitedMs <= durationMs, `ended only after ${waitedMs / 1000}s`);
  }

  /** Returns the favorable verdicts about the site: the result of `status`, and the guests that count as backed up. */
  async favorableVerdicts(): Promise<string[]> {
    const { collector, alarms } = this.site.aggregator;
    const current = await this.site.waitFor(alarms.read());
    const snapshot = collector.snapshot();
    const verdicts = snapshot.guests
      .filter((guest) => this.#withoutBackup.includes(guest.vmid) && hasUsableBackup(guest))
      .map(({ vmid }) => `${vmid} is backed up`);
    const { state } = toFleetStatus({ ...snapshot, alarms: [...current] }, []);
    if (state === 'ok') verdicts.push('the status is OK');
    if (state === 'ok' || state === 'warning') verdicts.push('nothing is critical');
    return verdicts;
  }

  async #observe(durationMs: number, check: (visibility: Visibility) => void): Promise<void> {
    const { clock } = this.site;
    const startMs = clock.now();
    while (clock.now() - startMs < durationMs) {
      check(await this.#read());
      await this.#step(clock.now() - startMs);
    }
    check(await this.#read());
  }

  /** Returns how long it took.  */
  async #waitUntil(isDone: (visibility: Visibility) => boolean, failure: string): Promise<number> {
    const { clock } = this.site;
    const startMs = clock.now();
    while (!isDone(await this.#read())) {
      this.#assert(clock.now() - startMs < maxWaitMs, failure);
      await this.#step(clock.now() - startMs);
    }
    return clock.now() - startMs;
  }

  /** Lets one poll pass. A long wait is for a slow background read, so it skips most polls. */
  async #step(waitedMs: number): Promise<void> {
    if (waitedMs > continuousWaitMs) this.site.clock.sleep(Math.round(waitedMs / 4));
    await this.site.run(pollIntervalMs);
  }

  #events(change: IncidentEvent['change']): IncidentEvent[] {
    return this.site.sent.filter(
      (event) =>
        event.change === change &&
        event.incident.alarm.kind === this.#kind &&
        !event.incident.isOnlyMentioned,
    );
  }

  #count(change: IncidentEvent['change']): number {
    return this.#events(change).length;
  }

  #assert(isTrue: boolean, failure: string): void {
    if (isTrue) return;
    const alarms = this.site.aggregator.alarms.all().map(({ id }) => id);
    const sent = this.site.sent.map(({ change, incident }) => `${change} ${incident.alarm.kind}`);
    assert.fail(`${failure} (alarms: ${alarms.join(', ')}; sent: ${sent.slice(-5).join(', ')})`);
  }
}
