import assert from 'node:assert/strict';
import { nodeAlarmMessages } from '../../../../src/domain/alarms/rules/nodeAlarmMessages.ts';
import { quorumLossMessages } from '../../../../src/domain/effective/displayedStateMessages.ts';
import { failoverProgress, failoverStages } from '../../../../src/domain/effective/failoverProgress.ts';
import { stopGuest } from '../../../../src/simulator/world/guestJobs.ts';
import { summarizeQuorum } from '../../../../src/ui/quorum/quorumSummary.ts';
import { statusBarMessages } from '../../../../src/ui/quorum/statusBarMessages.ts';
import { isRunning } from '../../../support/alarmSimulation/truthChecks.ts';
import { WatchedCluster } from '../../../support/alarmSimulation/watchedCluster.ts';
import { messagePattern } from '../../../support/messagePattern.ts';

/** How many polls Proxmox and the aggregator may lag behind the true state. */
const lagPolls = 4;

/** Returns the smallest and the largest number of guests down that a status bar text allows. */
function claimedDown(text: string): [number, number] {
  const parts = text.split(' · ');
  const countOf = (pattern: RegExp): number | undefined =>
    parts
      .filter((part) => new RegExp(`^${pattern.source}$`).test(part))
      .map((part) => Number.parseInt(part, 10))[0];
  const count = /\d+/;
  const exact = countOf(messagePattern(quorumLossMessages.downCount, { count }));
  if (exact !== undefined) return [exact, exact];
  const minimum = countOf(messagePattern(statusBarMessages.minimumDown, { count }));
  const unknown = [statusBarMessages.guestsUnknown(), statusBarMessages.guestsUnknownShort()];
  if (minimum !== undefined || parts.some((part) => unknown.includes(part)))
    return [minimum ?? 0, Number.POSITIVE_INFINITY];
  return [0, countOf(messagePattern(quorumLossMessages.mayBeDownCount, { count })) ?? 0];
}

describe('a replayed outage', () => {
  let cluster: WatchedCluster;
  beforeEach(async () => {
    cluster = new WatchedCluster({ nodes: 3, guests: 9, ha: 6 });
    await cluster.run(60_000);
  });
  afterEach(() => cluster.dispose());
  const power = (isOn: boolean, index: number): void =>
    cluster.command((behavior, nowMs) => behavior.setNodePower(cluster.node(index).name, isOn, nowMs));

  it('keeps the true votes and the true number of guests down in the status bar, or says that they are unknown', async () => {
    const { model } = cluster.engine;
    const expected = cluster.guests.filter((guest) => isRunning(cluster, guest));
    const truths: { votes: number; down: number }[] = [];
    const shownVotes = new Set<string>();
    const faults: string[] = [];
    const check = (): void => {
      const votes = [...cluster.actualState.nodes.values()].filter((node) => node.power === 'on').length;
      truths.push({ votes, down: expected.filter((guest) => !isRunning(cluster, guest)).length });
      const recent = truths.slice(-lagPolls);
      const text = summarizeQuorum(model, cluster.clock.now()).text.replace(/^\S+ /, '');
      const shown = /^sim ([\d?])\/3/.exec(text)?.[1] ?? 'none';
      shownVotes.add(shown);
      const [least, most] = claimedDown(text);
      const downs = recent.map(({ down }) => down);
      const isTrue =
        (shown === '?' || recent.some((truth) => String(truth.votes) === shown)) &&
        least <= Math.max(...downs) &&
        most >= Math.min(...downs);
      const deniesOutage = model.alarms
        .all()
        .some(({ impactMessage }) => impactMessage?.code === nodeAlarmMessages.noGuestsDown.code);
      if (!isTrue || text.length >= 45 || (deniesOutage && Math.min(...downs) > 0))
        faults.push(`${text} at ${JSON.stringify(recent)}`);
    };
    const steps: [isOn: boolean, node: number, seconds: number][] = [
      [false, 0, 240],
      [true, 0, 120],
      [false, 2, 240],
      // Quorum is lost, and the watchdog resets the last node.
      [false, 1, 240],
      [true, 1, 240],
      [true, 2, 180],
    ];
    await cluster.run(20_000, check);
    for (const [isOn, node, seconds] of steps) {
      power(isOn, node);
      await cluster.run(seconds * 1000, check);
    }
    assert.deepEqual(faults, []);
    assert.deepEqual(
      ['1', '2', '3'].filter((votes) => !shownVotes.has(votes)),
      [],
    );
  }).timeout(60_000);

  it('allows for the guests that crash on a node without statistics', async () => {
    const node = cluster.node(1);
    const claimed = () => claimedDown(summarizeQuorum(cluster.engine.model, cluster.clock.now()).text);
    node.isPvestatdStopped = true;
    await cluster.run(120_000);
    const crashed = cluster.guestsOn(node.name).filter(({ vmid }) => vmid >= 106);
    for (const guest of crashed) stopGuest(guest);
    await cluster.run(120_000);
    const [least, most] = claimed();
    assert.ok(crashed.length > 0 && least <= crashed.length && crashed.length <= most, `${claimed()}`);
  }).timeout(60_000);

  it('takes each HA guest through the stages of a failover, to the node that was shown beforehand', async () => {
    const { model } = cluster.engine;
    const { clusterId } = cluster;
    const lost = cluster.node(1).name;
    const targets = [...(model.failoverTargets(clusterId) ?? [])].filter(
      ([, { from, outcome }]) => from === lost && outcome === 'recovers',
    );
    assert.ok(targets.length > 0);
    const seen = new Map<string, Set<string>>();
    const progress = () => failoverProgress(model, model.clusterEntry(clusterId) ?? assert.fail());
    assert.deepEqual(progress(), []);
    power(false, 1);
    await cluster.run(300_000, () => {
      for (const { guestId, stage } of progress()) {
        seen.set(guestId, (seen.get(guestId) ?? new Set()).add(stage));
        const isUp = isRunning(cluster, cluster.guest(model.guest(guestId)?.vmid ?? 0));
        assert.ok(stage !== 'running' || isUp, `${guestId} is shown as running too early`);
      }
    });
    for (const [sid, { to }] of targets) {
      const guestId = model.guestId(clusterId, Number(sid.slice(3)));
      assert.deepEqual([...(seen.get(guestId) ?? [])], [...failoverStages]);
      assert.partialDeepStrictEqual(
        progress().find((guest) => guest.guestId === guestId),
        { from: lost, to },
      );
    }
  }).timeout(60_000);
});
