import assert from 'node:assert/strict';
import { describe, it } from 'mocha';
import type { Quorum } from '../../../../src/contract/model/cluster.ts';
import type { StateView } from '../../../../src/contract/stateView.ts';
import { clusterContext } from '../../../../src/domain/model/clusterContext.ts';
import { failureStateMessages } from '../../../../src/domain/states/failureStateMessages.ts';
import { freshnessStateMessages } from '../../../../src/domain/states/freshnessStateMessages.ts';
import {
  connectionStateView,
  dataAge,
  freshnessState,
  tlsState,
} from '../../../../src/domain/states/freshnessStates.ts';
import { guestStateMessages } from '../../../../src/domain/states/guestStateMessages.ts';
import { guestState, haManagedState, lockState } from '../../../../src/domain/states/guestStates.ts';
import { haResourceStateMessages } from '../../../../src/domain/states/haResourceStateMessages.ts';
import {
  crmState,
  differsFromRequested,
  haResourceState,
} from '../../../../src/domain/states/haResourceStates.ts';
import { haStackStateMessages } from '../../../../src/domain/states/haStackStateMessages.ts';
import {
  fencingState,
  lrmState,
  masterState,
  watchdogState,
} from '../../../../src/domain/states/haStackStates.ts';
import { nodeStateMessages } from '../../../../src/domain/states/nodeStateMessages.ts';
import { isNodeOffline, nodeState } from '../../../../src/domain/states/nodeStates.ts';
import { placementStateMessages } from '../../../../src/domain/states/placementStateMessages.ts';
import {
  describeRule,
  groupState,
  ruleState,
  ruleViolations,
} from '../../../../src/domain/states/placementStates.ts';
import { quorumStateMessages } from '../../../../src/domain/states/quorumStateMessages.ts';
import { modeBadge, quorumDeviceState, quorumState } from '../../../../src/domain/states/quorumStates.ts';
import { stateMessages } from '../../../../src/domain/states/stateMessages.ts';
import { lastKnownState, stateText, stateView } from '../../../../src/domain/states/states.ts';
import type { ConnectionState } from '../../../../src/domain/store/fleetSource.ts';
import {
  buildCluster,
  buildError,
  buildFencing,
  buildGroup,
  buildGuest,
  buildLrm,
  buildMaster,
  buildNode,
  buildOfflineNode,
  buildQuorum,
  buildResource,
  buildRule,
  builtAtMs,
  type ClusterOverrides,
} from '../../../support/fleetBuilders.ts';

const live: ConnectionState = { kind: 'live', via: 'stream', intervalMs: 5_000 };
const view = (state: ConnectionState = live) => ({ state, clockOffsetMs: 0 });
const read = { freshness: { lastSuccessMs: builtAtMs, consecutiveFailures: 0 } };
const context = { nowMs: builtAtMs, clockOffsetMs: 0, isNodeOffline: false };
const codeAndTone = ({ code, tone }: StateView) => [code, tone];
const notReported = stateMessages.notReported.code;

describe('quorum state', () => {
  const messages = quorumStateMessages;
  const withVotes = (state: string, votes: number, expected: number) =>
    messages.withVotes({ state, votes: messages.votesOfExpected({ votes, expected }) });
  const quorate = (votes: number, expected: number, margin: string) =>
    messages.withMargin({ state: withVotes(messages.quorate(), votes, expected), margin });
  const rows: [string, Partial<Quorum>, string, string, string][] = [
    [
      'a margin of two votes',
      { votes: 5, expectedVotes: 5, neededVotes: 3, margin: 2 },
      quorate(5, 5, messages.margin({ count: 2 })),
      'ok',
      'pass',
    ],
    ['reported votes', { approximate: false }, quorate(3, 3, messages.margin({ count: 1 })), 'ok', 'pass'],
    [
      'no margin, votes missing',
      { votes: 3, expectedVotes: 5, neededVotes: 3, margin: 0 },
      quorate(3, 5, messages.noMargin()),
      'warn',
      'warning',
    ],
    [
      'no margin by design',
      { votes: 2, expectedVotes: 2, neededVotes: 2, margin: 0 },
      quorate(2, 2, messages.noMargin()),
      'neutral',
      'info',
    ],
    [
      'quorum with fewer votes than required',
      { votes: 2, expectedVotes: 5, neededVotes: 3, margin: -1 },
      quorate(2, 5, messages.noMargin()),
      'warn',
      'warning',
    ],
    [
      'votes not reported',
      { votes: null, expectedVotes: null, neededVotes: null, margin: null },
      messages.withMargin({ state: messages.quorate(), margin: messages.marginUnknown() }),
      'neutral',
      'info',
    ],
    [
      'no quorum',
      { state: 'notQuorate', votes: 2, expectedVotes: 5, margin: -1 },
      withVotes(messages.noQuorum(), 2, 5),
      'fail',
      'error',
    ],
    [
      'no quorum, votes not reported',
      { state: 'notQuorate', votes: null, margin: null },
      messages.noQuorum(),
      'fail',
      'error',
    ],
    ['a partition', { state: 'split' }, messages.split(), 'fail', 'error'],
    ['unknown quorum', { state: 'unknown' }, messages.unknown(), 'unknown', 'question'],
    ['a standalone node', { state: 'standalone' }, messages.standalone(), 'off', 'server'],
  ];
  for (const [title, overrides, label, tone, icon] of rows) {
    it(`describes ${title}`, () => {
      const state = quorumState(buildQuorum(overrides), read);
      assert.deepEqual([state.label, state.tone, state.icon], [label, tone, icon]);
    });
  }

  it('provides the figures as parameters and omits them from the short label', () => {
    const { code, params, shortLabel } = quorumState(buildQuorum(), read);
    assert.deepEqual(
      [code, params, shortLabel],
      [messages.quorate.code, { votes: 3, expectedVotes: 3, margin: 1 }, messages.quorate()],
    );
  });

  it('is "not loaded" only before the first attempt', () => {
    const quorum = buildQuorum({ state: 'unknown' });
    assert.equal(
      quorumState(quorum, { freshness: { lastSuccessMs: null, consecutiveFailures: 0 } }).code,
      stateMessages.notLoaded.code,
    );
    assert.equal(
      quorumState(quorum, { freshness: { lastSuccessMs: null, consecutiveFailures: 3 } }).code,
      messages.unknown.code,
    );
  });

  it('distinguishes an unknown quorum device from none', () => {
    const device = (state: Quorum['device']['state'], margin = 1) =>
      quorumDeviceState(
        buildQuorum({ margin, device: { state, votes: null, algorithm: null, host: null, rawState: null } }),
      );
    assert.deepEqual(
      [
        device('connected'),
        device('none'),
        device('unknown'),
        device('notConnected'),
        device('notConnected', 0),
      ].map(codeAndTone),
      [
        [messages.deviceConnected.code, 'neutral'],
        [messages.noDevice.code, 'off'],
        [messages.deviceUnknown.code, 'unknown'],
        [messages.deviceDisconnected.code, 'warn'],
        [messages.deviceDisconnected.code, 'fail'],
      ],
    );
  });

  it('gives each cluster mode a badge', () => {
    assert.deepEqual(
      (['cluster', 'standalone', 'undefined', 'unknown'] as const).map((mode) => modeBadge(mode)),
      [
        { label: messages.modeCluster(), tone: 'ok' },
        { label: messages.standalone(), tone: 'busy' },
        { label: messages.modeUndefined(), tone: 'off' },
        { label: messages.modeUndefined(), tone: 'off' },
      ],
    );
  });
});

describe('missing or unrecognized data', () => {
  /** A small linear congruential generator, so that every run has the same inputs. */
  function randomSource(seed: number): () => number {
    let value = seed;
    return () => {
      value = (value * 1_664_525 + 1_013_904_223) % 2 ** 32;
      return value / 2 ** 32;
    };
  }

  it('never makes a cluster healthy without reported quorum, a spare vote and fresh data', () => {
    const random = randomSource(7);
    const pick = <T>(values: readonly T[]): T => values[Math.floor(random() * values.length)] as T;
    const connectionStates: ConnectionState[] = [
      live,
      { kind: 'idle' },
      { kind: 'connecting', sinceMs: builtAtMs },
      { kind: 'live', via: 'polling', intervalMs: 15_000 },
      { kind: 'waiting', error: buildError(), retryAtMs: builtAtMs + 5_000 },
      { kind: 'halted', error: buildError({ code: 'unauthorized' }) },
    ];
    let good = 0;
    for (let round = 0; round < 20_000; round += 1) {
      const figures = [null, -2, 0, 1, 2, 3, 5];
      const overrides: ClusterOverrides = {
        mode: pick(['cluster', 'standalone', 'undefined', 'unknown'] as const),
        freshness: {
          lastSuccessMs: pick([null, builtAtMs, builtAtMs - 30_000, builtAtMs - 120_000]),
          consecutiveFailures: pick([0, 0, 1, 2, 9]),
          intervalMs: pick([null, 5_000]),
          error: pick([null, buildError()]),
        },
        quorum: {
          state: pick(['quorate', 'notQuorate', 'split', 'standalone', 'unknown'] as const),
          votes: pick(figures),
          expectedVotes: pick(figures),
          neededVotes: pick(figures),
          margin: pick(figures),
          approximate: pick([true, false]),
        },
        master: buildMaster({
          state: pick(['active', 'idle', 'unresponsive', 'clockDrift', 'neverUsed', 'unknown'] as const),
        }),
        fencing: buildFencing({
          state: pick(['armed', 'standby', 'disarming', 'disarmed', 'unsupported', 'unknown'] as const),
          resourceMode: pick([null, 'freeze', 'ignore', 'unknown'] as const),
        }),
      };
      const cluster = buildCluster('prod', overrides);
      const context = clusterContext(cluster, {
        connection: view(pick(connectionStates)),
        resources: 2,
        nowMs: builtAtMs,
      });
      const { quorum, freshness } = cluster;
      const fresh =
        freshness.lastSuccessMs !== null &&
        builtAtMs - freshness.lastSuccessMs <= 60_000 &&
        freshness.consecutiveFailures < 2;
      if (context.quorum.tone === 'ok') {
        good += 1;
        assert.equal(quorum.state, 'quorate');
        assert.ok(quorum.margin !== null && quorum.margin >= 1);
        assert.ok(fresh);
      }
      if (context.fencing.tone === 'ok') {
        assert.equal(cluster.fencing.state, 'armed');
        assert.ok(fresh && (quorum.state === 'quorate' || quorum.state === 'standalone'));
      }
      for (const state of [context.freshness, context.master, context.device])
        assert.notEqual(state.tone, 'ok');
    }
    assert.ok(good > 100, 'too few generated clusters were healthy');
  });

  it('is shown verbatim as an unknown state', () => {
    const stateNames = [
      'started',
      'recovery',
      'error',
      'ignore',
      'brand-new',
      '',
      'constructor',
      '__proto__',
    ];
    for (const state of stateNames) {
      const resource = haResourceState(buildResource(101, { state }), context);
      const guest = guestState({ status: state, template: false }, { isNodeOffline: false });
      const node = nodeState(buildNode('pve1', { haState: state }), { resources: 1, clockOffsetMs: 0 });
      for (const shown of [resource, guest, node]) assert.notEqual(shown.tone, 'ok');
    }
    for (const raw of ['brand-new', 'constructor', '__proto__']) {
      const shown = haResourceState(buildResource(101, { state: raw }), context);
      assert.deepEqual([shown.code, shown.params], [stateMessages.unrecognized.code, { state: raw }]);
      assert.deepEqual([shown.tone, shown.icon], ['unknown', 'question']);
      assert.equal(guestState({ status: raw, template: false }, { isNodeOffline: false }).tone, 'unknown');
    }
  });

  it('is shown as not reported if it is absent', () => {
    assert.equal(haResourceState(buildResource(101, { state: null }), context).code, notReported);
    assert.equal(crmState(buildResource(101, { crmState: null }), context).code, notReported);
    assert.equal(guestState({ status: null, template: false }, { isNodeOffline: false }).code, notReported);
    assert.equal(masterState(buildMaster({ state: 'unknown' })).code, notReported);
    assert.equal(watchdogState(null).code, notReported);
    assert.equal(tlsState(null).code, notReported);
    const silent = buildNode('pve1', { online: null, status: null, haState: null, lrm: null });
    assert.equal(nodeState(silent, { resources: 0, clockOffsetMs: 0 }).code, notReported);
    assert.equal(isNodeOffline(silent), null);
  });

  it('is shown as last known if it is stale', () => {
    const { started } = haResourceStateMessages;
    const shown = lastKnownState(stateView(started, 'neutral', 'play-circle', ''));
    assert.deepEqual(
      [shown.label, shown.params.stateCode, shown.tone, shown.icon],
      [stateMessages.lastKnown({ state: started() }), started.code, 'unknown', 'history'],
    );
  });
});

describe('freshness', () => {
  const messages = freshnessStateMessages;
  const at = (ageMs: number, overrides: Partial<ReturnType<typeof buildCluster>['freshness']> = {}) =>
    buildCluster('prod', { freshness: { lastSuccessMs: builtAtMs - ageMs, ...overrides } });

  const rows: [string, number, ConnectionState, string, string, string][] = [
    ['15s on a stream', 15_000, live, messages.liveWithAge({ age: '15s' }), 'neutral', 'circle-filled'],
    ['16s on a stream', 16_000, live, messages.delayed({ age: '16s' }), 'neutral', 'clock'],
    ['60s on a stream', 60_000, live, messages.delayed({ age: '1m' }), 'neutral', 'clock'],
    ['61s on a stream', 61_000, live, messages.staleWithAge({ age: '1m' }), 'unknown', 'history'],
    [
      'two slow polls',
      60_000,
      { kind: 'live', via: 'polling', intervalMs: 30_000 },
      messages.polling({ interval: '30s' }),
      'neutral',
      'watch',
    ],
    [
      'four slow polls',
      120_000,
      { kind: 'live', via: 'polling', intervalMs: 30_000 },
      messages.delayed({ age: '2m' }),
      'neutral',
      'clock',
    ],
    [
      'more than four slow polls',
      121_000,
      { kind: 'live', via: 'polling', intervalMs: 30_000 },
      messages.staleWithAge({ age: '2m' }),
      'unknown',
      'history',
    ],
    ['1s on an idle connection', 1_000, { kind: 'idle' }, messages.paused(), 'off', 'debug-pause'],
  ];
  for (const [title, ageMs, state, text, tone, icon] of rows) {
    it(`classifies an age of ${title}`, () => {
      const shown = freshnessState(at(ageMs), view(state), builtAtMs);
      assert.deepEqual([stateText(shown, builtAtMs), shown.tone, shown.icon], [text, tone, icon]);
    });
  }

  it('is stale after two failed polls, regardless of the age', () => {
    assert.equal(dataAge(at(5_000, { consecutiveFailures: 1 }), view(), builtAtMs), 'live');
    assert.equal(dataAge(at(5_000, { consecutiveFailures: 2 }), view(), builtAtMs), 'stale');
  });

  it('shows since when a server has been unreachable', () => {
    const waiting: ConnectionState = { kind: 'waiting', error: buildError(), retryAtMs: builtAtMs + 1 };
    const shown = freshnessState(at(120_000), view(waiting), builtAtMs);
    assert.equal(shown.code, messages.unreachableSince.code);
    assert.match(String(shown.params.time), /^\d\d:\d\d$/);
    assert.equal(shown.tone, 'unknown');
  });

  it('shows a rejected key immediately', () => {
    const halted: ConnectionState = { kind: 'halted', error: buildError({ code: 'unauthorized' }) };
    assert.deepEqual(
      [freshnessState(at(0), view(halted), builtAtMs).code, connectionStateView(halted, builtAtMs).tone],
      [failureStateMessages.keyRejected.code, 'fail'],
    );
  });

  it('counts down a lockout', () => {
    const locked: ConnectionState = {
      kind: 'waiting',
      error: buildError({ code: 'lockedOut' }),
      retryAtMs: builtAtMs + 252_000,
    };
    const lockedFor = (duration: string) =>
      failureStateMessages.withRetryTime({ state: failureStateMessages.lockedOut(), duration });
    assert.equal(connectionStateView(locked, builtAtMs).label, lockedFor('4m 12s'));
    assert.equal(connectionStateView(locked, builtAtMs + 252_000).label, lockedFor('0s'));
  });

  it('measures ages on the local clock', () => {
    const ahead = { state: live, clockOffsetMs: -600_000 };
    const cluster = buildCluster('prod', { freshness: { lastSuccessMs: builtAtMs + 600_000 } });
    assert.equal(dataAge(cluster, ahead, builtAtMs), 'live');
  });
});

describe('HA stack states', () => {
  const messages = haStackStateMessages;
  const stack = { resources: 2, nowMs: builtAtMs, clockOffsetMs: 0 };

  it('warn about standby only if there are resources', () => {
    const standby = buildFencing({ state: 'standby' });
    assert.equal(fencingState(standby, { ...stack, resources: 0 }).tone, 'off');
    assert.deepEqual(codeAndTone(fencingState(standby, stack)), [messages.unprotected.code, 'warn']);
  });

  it('become critical after 30 minutes disarmed', () => {
    const disarmed = buildFencing({
      state: 'disarmed',
      resourceMode: 'freeze',
      sinceMs: builtAtMs - 12 * 60_000,
    });
    const early = fencingState(disarmed, stack);
    assert.deepEqual(
      [stateText(early, builtAtMs), early.tone],
      [messages.disarmedInModeWithAge({ age: '12m', mode: 'freeze' }), 'warn'],
    );
    const later = { ...stack, nowMs: builtAtMs + 19 * 60_000 };
    assert.equal(fencingState(disarmed, later).tone, 'fail');
    // It was already disarmed at startup, so no elapsed time is shown.
    const found = { ...disarmed, lastArmedMs: null };
    assert.equal(
      stateText(fencingState(found, stack), builtAtMs),
      messages.disarmedInMode({ mode: 'freeze' }),
    );
    assert.equal(fencingState(found, later).tone, 'fail');
  });

  it('distinguish an unsupported armed status from disarmed', () => {
    const shown = fencingState(buildFencing({ state: 'unsupported' }), stack);
    assert.deepEqual(codeAndTone(shown), [messages.armStateUnsupported.code, 'off']);
  });

  it("include the master's scheduler and the time of its last report", () => {
    assert.equal(
      masterState(buildMaster({ scheduler: 'static' })).label,
      messages.masterWithScheduler({ master: messages.master({ node: 'pve1' }), scheduler: 'static' }),
    );
    assert.equal(
      masterState(buildMaster({ state: 'unresponsive', timestampSeconds: builtAtMs / 1000 - 45 })).sinceMs,
      builtAtMs - 45_000,
    );
  });

  it('distinguish a node that was powered off in maintenance mode from a failed one', () => {
    const lrmFacts = {
      latestReportSeconds: builtAtMs / 1000,
      clockOffsetMs: 0,
      pendingResources: 0,
      isHaInUse: true,
    };
    const maintained = (ageSeconds: number) =>
      lrmState(buildLrm({ state: 'maintenance', timestampSeconds: builtAtMs / 1000 - ageSeconds }), lrmFacts);
    assert.equal(maintained(30).code, messages.lrmMaintenance.code);
    assert.deepEqual(codeAndTone(maintained(31)), [messages.maintenancePoweredOff.code, 'notice']);
    assert.equal(lrmState(buildLrm({ state: 'unresponsive' }), lrmFacts).tone, 'fail');
    const silent = (context: object) =>
      lrmState(buildLrm({ state: 'maintenance', timestampSeconds: builtAtMs / 1000 - 31 }), {
        ...lrmFacts,
        ...context,
      });
    assert.deepEqual(
      [silent({ pendingResources: 2 }), silent({ isOnline: true }), silent({ isOnline: false })].map(
        ({ label, tone }) => [label, tone],
      ),
      [
        [messages.lrmUnresponsiveWhileDraining({ count: 2 }), 'fail'],
        [messages.lrmUnresponsiveInMaintenance(), 'warn'],
        [messages.maintenancePoweredOff(), 'notice'],
      ],
    );
  });

  it('expect no LRM status if HA was never used', () => {
    const missing = { latestReportSeconds: builtAtMs / 1000, clockOffsetMs: 0, pendingResources: 0 };
    assert.equal(lrmState(null, { ...missing, isHaInUse: true }).tone, 'unknown');
    assert.equal(lrmState(null, { ...missing, isHaInUse: false }).tone, 'off');
  });
});

describe('node state', () => {
  const messages = nodeStateMessages;
  const node = { resources: 3, clockOffsetMs: 0 };

  it('is critical for an offline node, even without HA guests', () => {
    const lost = buildOfflineNode('pve4', builtAtMs - 42_000);
    const shown = nodeState(lost, node);
    assert.deepEqual(
      [stateText(shown, builtAtMs, 'duration'), shown.tone],
      [messages.offlineWithAge({ age: '42s' }), 'fail'],
    );
    assert.equal(nodeState(lost, { ...node, resources: 0 }).tone, 'fail');
  });

  it('mentions the non-HA guests of an offline node', () => {
    const lost = buildOfflineNode('pve4', builtAtMs - 42_000);
    assert.equal(
      nodeState(lost, { ...node, unmanaged: 2 }).explanation,
      messages.offlineWithUnmanagedExplanation({ count: 2 }),
    );
    assert.equal(
      nodeState(lost, { ...node, resources: 0, unmanaged: 1 }).label,
      messages.offlineWithDetail({
        state: messages.offline(),
        detail: messages.unmanagedGuests({ count: 1 }),
      }),
    );
  });

  it('is offline as soon as membership says so, before the HA manager does', () => {
    assert.equal(
      nodeState(buildNode('pve4', { online: false, haState: 'online' }), node).code,
      messages.offline.code,
    );
  });

  it('is a warning for a node that is back until the HA manager has detected it', () => {
    const back = buildNode('pve4', { haState: 'unknown' });
    const shown = nodeState(back, node);
    assert.deepEqual(codeAndTone(shown), [messages.rejoining.code, 'warn']);
    assert.equal(isNodeOffline(back), false);
    assert.equal(isNodeOffline(buildNode('pve4', { haState: 'unknown', online: null })), false);
    for (const status of ['offline', 'unknown', null])
      assert.equal(isNodeOffline(buildNode('pve4', { haState: 'unknown', online: null, status })), true);
    assert.equal(isNodeOffline(buildNode('pve4', { haState: 'unknown', online: false })), true);
  });

  it('covers fencing, maintenance and removal', () => {
    const stateOf = (haState: string, online = true) =>
      nodeState(buildNode('pve4', { haState, online }), { ...node, shutdown: 'freeze' });
    assert.deepEqual(
      [
        stateOf('fence', false),
        stateOf('maintenance'),
        stateOf('maintenance', false),
        stateOf('gone', false),
      ].map(codeAndTone),
      [
        [messages.beingFenced.code, 'fail'],
        [messages.maintenance.code, 'notice'],
        [haStackStateMessages.maintenancePoweredOff.code, 'notice'],
        [messages.removed.code, 'off'],
      ],
    );
  });
});

describe('state of a draining node', () => {
  const stateOf = (pendingResources: number | null, online: boolean) =>
    nodeState(buildNode('pve4', { haState: 'maintenance', online }), {
      resources: 3,
      pendingResources,
      shutdown: 'freeze',
      clockOffsetMs: 0,
    });

  it('counts the remaining resources, and is critical if the node goes offline too early', () => {
    assert.deepEqual(
      [stateOf(2, true), stateOf(0, true), stateOf(null, true), stateOf(0, false), stateOf(2, false)].map(
        ({ code, params, tone }) => [code, params, tone],
      ),
      [
        [nodeStateMessages.draining.code, { count: 2 }, 'notice'],
        [nodeStateMessages.drained.code, {}, 'notice'],
        [nodeStateMessages.maintenance.code, {}, 'notice'],
        [haStackStateMessages.maintenancePoweredOff.code, {}, 'notice'],
        [nodeStateMessages.offlineWhileDraining.code, { count: 2 }, 'fail'],
      ],
    );
  });
});

describe('HA resource state', () => {
  const messages = haResourceStateMessages;
  const stateOf = (state: string, overrides = {}) =>
    haResourceState(buildResource(101, { state, ...overrides }), context);

  it('is "last seen" on an offline node, except for states that the HA manager sets', () => {
    const lost = (state: string) =>
      haResourceState(buildResource(101, { state }), { ...context, isNodeOffline: true });
    assert.deepEqual(
      [lost('started').label, lost('started').tone],
      [stateMessages.lastSeen({ state: messages.started() }), 'unknown'],
    );
    assert.equal(lost('migrate').tone, 'unknown');
    for (const state of ['fence', 'recovery', 'error', 'freeze', 'disabled'])
      assert.deepEqual(lost(state), haResourceState(buildResource(101, { state }), context));
  });

  const rows: [string, { readonly code: string }, string][] = [
    ['started', messages.started, 'neutral'],
    ['request_start', messages.starting, 'busy'],
    ['starting', messages.starting, 'busy'],
    ['queued', messages.queued, 'busy'],
    ['request_start_balance', messages.rebalancing, 'busy'],
    ['request_stop', messages.stopping, 'busy'],
    ['stopping', messages.stopping, 'busy'],
    ['stopped', messages.stopped, 'off'],
    ['disabled', messages.disabled, 'off'],
    ['ignored', messages.ignored, 'off'],
    ['migrate', messages.migratingFromNode, 'busy'],
    ['relocate', messages.relocatingFromNode, 'busy'],
    ['fence', messages.awaitingFencing, 'fail'],
    ['recovery', messages.recovering, 'busy'],
    ['freeze', messages.frozen, 'notice'],
    ['error', messages.error, 'fail'],
    ['clearing error flag', messages.clearingError, 'busy'],
    ['deleting', messages.removing, 'busy'],
    ['not found', messages.guestMissing, 'warn'],
    ['ignore', messages.unmonitored, 'warn'],
  ];
  for (const [raw, { code }, tone] of rows) {
    it(`maps "${raw}"`, () => {
      assert.deepEqual(codeAndTone(stateOf(raw)), [code, tone]);
    });
  }

  it('names the source node of a migration or relocation', () => {
    for (const raw of ['migrate', 'relocate']) assert.deepEqual(stateOf(raw).params, { node: 'pve1' });
  });

  it('is critical once recovery takes more than 3 minutes', () => {
    assert.equal(stateOf('recovery', { stateSinceMs: builtAtMs - 180_000 }).tone, 'busy');
    const stuck = stateOf('recovery', { stateSinceMs: builtAtMs - 181_000 });
    assert.deepEqual(codeAndTone(stuck), [messages.noEligibleNode.code, 'fail']);
  });

  it('is compared with the requested state only if both were reported', () => {
    const differs = (requestState: string | null, state: string | null) =>
      differsFromRequested(buildResource(101, { requestState, state }));
    assert.equal(differs('enabled', 'started'), false);
    assert.equal(differs('started', 'error'), true);
    assert.equal(differs('disabled', 'disabled'), false);
    assert.equal(differs(null, 'started'), null);
    assert.equal(differs('started', null), null);
  });
});

describe('guest state', () => {
  const messages = guestStateMessages;
  it('has different icons for VMs and containers', () => {
    const icon = (kind: 'qemu' | 'lxc', status: string) =>
      guestState({ kind, status, template: false }, { isNodeOffline: false }).icon;
    const icons = [icon('qemu', 'running'), icon('qemu', 'stopped'), icon('lxc', 'running')];
    assert.equal(new Set([...icons, icon('lxc', 'stopped')]).size, 4);
    assert.equal(icon('lxc', 'io-error'), icon('qemu', 'io-error'));
  });

  const stateOf = (status: string, isNodeOffline = false) =>
    guestState({ status, template: false }, { isNodeOffline });

  it('is "last seen" on an offline node', () => {
    assert.deepEqual(
      [stateOf('running', true).label, stateOf('running', true).tone],
      [stateMessages.lastSeen({ state: messages.running() }), 'unknown'],
    );
    assert.equal(stateOf('unknown').code, messages.unknown.code);
  });

  it('distinguishes errors from a stopped or paused guest', () => {
    assert.deepEqual(
      ['running', 'stopped', 'paused', 'suspended', 'prelaunch', 'io-error', 'internal-error'].map((status) =>
        codeAndTone(stateOf(status)),
      ),
      [
        [messages.running.code, 'neutral'],
        [messages.stopped.code, 'off'],
        [messages.paused.code, 'warn'],
        [messages.suspended.code, 'notice'],
        [messages.prelaunch.code, 'busy'],
        [messages.ioError.code, 'fail'],
        [messages.internalError.code, 'fail'],
      ],
    );
  });

  it('distinguishes managed, unmanaged and unknown HA status', () => {
    const codes = (['managed', 'notManaged', 'unknown'] as const).map(
      (haManaged) => haManagedState(buildGuest(1, { haManaged })).code,
    );
    assert.deepEqual(codes, [messages.haManaged.code, messages.notHaManaged.code, messages.haUnknown.code]);
  });

  it('names the lock of a locked guest', () => {
    assert.equal(lockState('backup')?.label, messages.locked({ lock: 'backup' }));
    assert.equal(lockState(null), null);
  });
});

describe('rule and group states', () => {
  const messages = placementStateMessages;

  it('describe the constraint of a rule', () => {
    const nodes = [
      { name: 'pve2', priority: 1 },
      { name: 'pve1', priority: 2 },
    ];
    const node = { kind: 'nodeAffinity', nodes } as const;
    const order = { nodes: messages.priorityOrder({ higher: 'pve1', lower: 'pve2' }) };
    assert.equal(describeRule(buildRule()), messages.keepSeparate());
    assert.equal(describeRule(buildRule('r', { affinity: 'positive' })), messages.keepTogether());
    assert.equal(
      describeRule(buildRule('r', { ...node, affinity: 'positive', strict: false })),
      messages.preferNodes(order),
    );
    assert.equal(describeRule(buildRule('r', { ...node, affinity: 'positive' })), messages.onlyNodes(order));
    assert.equal(describeRule(buildRule('r', { ...node, affinity: 'negative' })), messages.neverNodes(order));
    assert.equal(
      describeRule(buildRule('r', { kind: 'unknown', rawType: 'colour-affinity' })),
      'colour-affinity',
    );
  });

  it('cover infeasible, disabled, migrated and unknown rules', () => {
    const stateOf = (overrides: Parameters<typeof buildRule>[1]) => ruleState(buildRule('r', overrides));
    assert.equal(stateOf({ disabled: true }).tone, 'off');
    assert.deepEqual(
      [stateOf({ errors: { resources: ['too few'] } }).code, stateOf({ errors: { resources: [] } }).tone],
      [messages.ignored.code, 'warn'],
    );
    assert.equal(stateOf({ fromGroup: 'db' }).label, messages.fromGroup({ group: 'db' }));
    assert.equal(stateOf({ kind: 'unknown' }).tone, 'unknown');
    assert.equal(stateOf({ disabled: null }).code, messages.statusUnknown.code);
    assert.equal(stateOf({}).code, messages.active.code);
    assert.equal(groupState(buildGroup(), true).code, messages.groupMigrated.code);
  });

  it('find violations only among started resources whose node is known', () => {
    const apart = buildRule();
    const on = (sid: string, node: string | null, started = true) => ({ sid, node, started });
    assert.equal(ruleViolations(apart, [on('vm:101', 'pve1'), on('vm:102', 'pve1')]).length, 1);
    assert.equal(ruleViolations(apart, [on('vm:101', 'pve1'), on('vm:102', 'pve2')]).length, 0);
    assert.equal(ruleViolations(apart, [on('vm:101', null), on('vm:102', null)]).length, 0);
    assert.equal(ruleViolations(apart, [on('vm:101', 'pve1', false), on('vm:102', 'pve1')]).length, 0);
    const avoid = buildRule('r', {
      kind: 'nodeAffinity',
      affinity: 'negative',
      nodes: [{ name: 'pve4', priority: null }],
    });
    assert.deepEqual(ruleViolations(avoid, [on('vm:101', 'pve4')]), [
      messages.resourceOnNode({ resources: 'vm:101', count: 1, node: 'pve4' }),
    ]);
    assert.deepEqual(ruleViolations({ ...avoid, strict: false }, [on('vm:101', 'pve4')]), []);
  });
});
