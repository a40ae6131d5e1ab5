import assert from 'node:assert/strict';
import type { FleetRecords } from '../../../../src/contract/model/fleet.ts';
import { downGuests } from '../../../../src/domain/effective/downGuests.ts';
import type { FleetModel } from '../../../../src/domain/fleet/fleetModel.ts';
import { clusterState } from '../../../../src/domain/summary/clusterState.ts';
import { alarmBanners } from '../../../../src/ui/banners/alarmBanners.ts';
import { summarizeQuorum } from '../../../../src/ui/quorum/quorumSummary.ts';
import { statusBarMessages } from '../../../../src/ui/quorum/statusBarMessages.ts';
import { formatSchedule, parseSchedule } from '../../../../src/ui/silences/scheduleText.ts';
import { silenceUiMessages } from '../../../../src/ui/silences/silenceUiMessages.ts';
import { parseStartTime } from '../../../../src/ui/silences/startTime.ts';
import { suppressionRows } from '../../../../src/ui/silences/suppressionRows.ts';
import { clusterRow } from '../../../../src/ui/tree/clusterRows.ts';
import { treeBadge } from '../../../../src/ui/tree/treeHeader.ts';
import {
  buildCluster,
  buildGuest,
  buildNode,
  buildOfflineNode,
  builtAtMs,
  type ClusterOverrides,
} from '../../../support/fleetBuilders.ts';
import { downPart } from '../../../support/statusTexts.ts';
import { openModel } from '../support.ts';

/** Builds a cluster in which each of the offline nodes had the given number of guests. */
function withOutages(guestCounts: readonly number[], cluster: ClusterOverrides = {}): Partial<FleetRecords> {
  return {
    clusters: [buildCluster('prod', cluster)],
    nodes: [buildNode('pve1'), ...guestCounts.map((_, index) => buildOfflineNode(`off${index}`, builtAtMs))],
    guests: guestCounts.flatMap((count, index) =>
      Array.from({ length: count }, (_, offset) =>
        buildGuest(100 * (index + 1) + offset, { node: `off${index}` }),
      ),
    ),
  };
}

const withPausedGuest = (fleet: Partial<FleetRecords>) => ({
  ...fleet,
  guests: [...(fleet.guests ?? []), buildGuest(900, { node: 'pve1', status: 'paused' })],
});

/** Returns the colors, the counts and the order that the tree, the badge, the status bar and the pages show. */
function surfaces(model: FleetModel) {
  const { background, target } = summarizeQuorum(model, builtAtMs);
  return {
    clusters: model
      .clusters()
      .map(({ id }) => [id, clusterState(model, model.context(id) ?? assert.fail(), id).tone]),
    alarms: model.alarms.all().map(({ id }) => id),
    badge: treeBadge(model).count,
    statusBar: [background, target.argument],
    banners: alarmBanners(model, model.clusters()).map(({ id, tone }) => [id, tone]),
  };
}

describe('the surfaces that show alarms', () => {
  const twoOutages = {
    a: withOutages([3]),
    b: withOutages([2, 2], { quorum: { margin: 0 } }),
    c: withOutages([]),
  };

  it('lead with the cluster that has the most guests down', () => {
    const { model } = openModel(twoOutages);
    assert.deepEqual(
      model.clusters().map(({ connection }) => connection.id),
      ['b', 'a', 'c'],
    );
    const { target, text } = summarizeQuorum(model, builtAtMs);
    assert.equal(target.argument, 'cluster:b.prod');
    assert.ok(text.includes(downPart(downGuests(model, 'cluster:b.prod').size)), text);
  });

  it('keep every color, count and position when alarms are acknowledged one by one', () => {
    const { model } = openModel(twoOutages);
    const before = surfaces(model);
    assert.equal(before.badge, 3);
    for (const alarm of model.alarms.all()) {
      model.alarms.acknowledgements.add([alarm], 'mira', builtAtMs);
      assert.deepEqual(surfaces(model), before);
    }
    assert.ok(model.alarms.all().every(({ acknowledged }) => acknowledged !== null));
  });

  it('are neither colored nor reordered by an informational alarm', () => {
    const { model } = openModel({ a: withOutages([]), b: withPausedGuest(withOutages([])) });
    assert.partialDeepStrictEqual(surfaces(model), {
      clusters: [
        ['cluster:a.prod', 'ok'],
        ['cluster:b.prod', 'ok'],
      ],
      badge: 0,
    });
    assert.deepEqual(surfaces(model).banners, []);
    assert.equal(model.alarms.all().length, 1);
  });

  it('count no informational alarm in the row or the status bar', () => {
    const { model } = openModel({ a: withPausedGuest(withOutages([1])) });
    const row = clusterRow(model, model.clusters()[0] ?? assert.fail(), 'prod', 'none', builtAtMs)?.row;
    assert.equal(row?.alarmCount, 1);
    assert.ok(
      !summarizeQuorum(model, builtAtMs).text.includes(statusBarMessages.otherAlarmsShort({ count: 1 })),
    );
  });
});

describe('the list of acknowledgements, silences and marks', () => {
  it('shows the schedule of a repeating silence', () => {
    const repeat = { ...(parseSchedule('Sat 22:00-06:00 UTC') ?? assert.fail()), untilMs: null };
    const criteria = {
      id: 's',
      node: null,
      vmid: null,
      storage: null,
      kind: null,
      by: 'mira',
      comment: null,
    };
    const silences = [
      { ...criteria, atMs: 0, startsAtMs: builtAtMs - 1, expiresAtMs: builtAtMs + 60_000, repeat },
    ];
    const { model } = openModel({ a: withOutages([], { silences }) });
    assert.equal(
      suppressionRows(model, null, builtAtMs)[0]?.description,
      silenceUiMessages.activeRepeatingSilenceType({ schedule: formatSchedule(repeat) }),
    );
  });

  it('includes local acknowledgements until they are removed', () => {
    const mark = {
      type: 'node',
      name: 'spare',
      by: null,
      atMs: null,
      comment: null,
      expiresAtMs: null,
    } as const;
    const { model } = openModel({ a: withOutages([1], { intentionallyOff: [mark] }) });
    const types = () => suppressionRows(model, null, builtAtMs).map(({ target }) => target.type);
    const [alarm = assert.fail()] = model.alarms.all();
    model.alarms.acknowledgements.add([alarm], 'mira', builtAtMs);
    assert.deepEqual(types(), ['local', 'mark']);
    model.alarms.acknowledgements.remove(alarm.id);
    assert.deepEqual([types(), model.alarms.all()[0]?.acknowledged], [['mark'], null]);
  });
});

describe('the start time of a silence', () => {
  const at = (day: number, hours: number): number => new Date(2030, 0, day, hours).getTime();

  it('is the next occurrence of a time, or a given date', () => {
    const parsed = ['22:00', '9:00', ' 2030-01-20 03:00 '].map((text) => parseStartTime(text, at(10, 12)));
    assert.deepEqual(parsed, [at(10, 22), at(11, 9), at(20, 3)]);
  });

  it('cannot be invalid or in the past', () => {
    for (const text of ['', 'soon', '24:00', '2030-02-30 10:00', '2030-13-01 10:00', '2030-01-09 10:00'])
      assert.equal(parseStartTime(text, at(10, 12)), null, text);
  });
});
