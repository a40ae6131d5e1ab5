import assert from 'node:assert/strict';
import { formatTime } from '../../../../src/base/formatTime.ts';
import type { GuestDetail } from '../../../../src/contract/model/guests/guestDetail.ts';
import type { LoadTimeframe } from '../../../../src/contract/model/loadTimeframe.ts';
import { GuestDetailCache } from '../../../../src/ui/guest/guestDetailCache.ts';
import type { GuestDetailResult } from '../../../../src/ui/guest/guestPageInput.ts';
import { guestPageMessages } from '../../../../src/ui/guest/guestPageMessages.ts';
import { GuestView } from '../../../../src/ui/guest/guestView.ts';
import { buildDetail, buildError, buildFleet, builtAtMs } from '../../../support/fleetBuilders.ts';
import { messagePattern } from '../../../support/messagePattern.ts';
import { openModel } from '../support.ts';

const point = (timeSeconds: number) => ({ timeSeconds, cpuRatio: 0.1, memoryBytes: 1, maxMemoryBytes: 2 });
const task = {
  upid: 'UPID:x',
  node: 'pve1',
  type: 'qmstart',
  user: null,
  startSeconds: 1,
  endSeconds: 2,
  status: 'OK',
};
const complete = buildDetail({ tasks: [task], load: [point(1), point(2)] });
const error = buildError({ code: 'httpError', message: 'boom' });
const broken: Partial<GuestDetail> = {
  config: null,
  configError: error,
  status: null,
  statusError: error,
  tasks: [],
  tasksError: error,
  load: [],
  loadError: error,
};
const laterMs = builtAtMs + 30_000;

function show(reading: GuestDetailResult, timeframe: LoadTimeframe = 'hour') {
  const { model } = openModel({ server: buildFleet() });
  const { config, tasks, load, guest } = new GuestView(model, 'guest:server.prod/101').build(
    reading,
    timeframe,
    laterMs,
  );
  return {
    counts: [config.sections.length > 0, tasks.list?.rows.length, load.points.length],
    notices: [config.notice, tasks.notice, load.notice],
    uptime: guest.uptime,
  };
}

const time = /\d\d:\d\d/;

describe("the cache of a guest's details", () => {
  it('keeps a part that later fails, with the time it was loaded', () => {
    const cache = new GuestDetailCache();
    const good = show(cache.update(complete, builtAtMs));
    assert.deepEqual(good.counts, [true, 1, 2]);
    assert.deepEqual(good.notices, [null, null, null]);
    const failing = show(cache.update(buildDetail(broken), laterMs));
    assert.deepEqual(failing.counts, [true, 1, 2]);
    for (const notice of failing.notices)
      assert.match(notice ?? '', messagePattern(guestPageMessages.cachedAt, { time }));
    assert.match(
      failing.uptime ?? '',
      messagePattern(guestPageMessages.lastKnownUptime, { uptime: '1h', time }),
    );
  });

  it('keeps all parts and their load times when the request fails', () => {
    const cache = new GuestDetailCache();
    cache.update(complete, builtAtMs);
    cache.update(buildDetail({ ...broken, config: complete.config, configError: null }), laterMs);
    const reading = cache.recordFailure(error);
    assert.deepEqual(show(reading).counts, [true, 1, 2]);
    assert.equal(show(reading).notices[0], guestPageMessages.cachedAt({ time: formatTime(laterMs) }));
    assert.ok(reading.state === 'failed');
    assert.deepEqual([reading.cachedAtMs?.config, reading.cachedAtMs?.tasks], [laterMs, builtAtMs]);
  });

  it('replaces a cached part once it loads again', () => {
    const cache = new GuestDetailCache();
    cache.update(complete, builtAtMs);
    cache.update(buildDetail(broken), builtAtMs + 10_000);
    const reported = cache.update(buildDetail({ tasks: [], load: [point(3)] }), laterMs);
    assert.deepEqual(show(reported).counts, [true, 0, 1]);
    assert.deepEqual(show(reported).notices, [null, guestPageMessages.noTasks(), null]);
  });

  it('does not reuse data from another timeframe or guest', () => {
    const cache = new GuestDetailCache();
    cache.update(complete, builtAtMs);
    const day = cache.update(buildDetail({ ...broken, loadTimeframe: 'day' }), laterMs);
    assert.deepEqual(show(day, 'day').counts, [true, 1, 0]);
    const other = new GuestDetailCache();
    other.update({ ...complete, vmid: 999 }, builtAtMs);
    assert.deepEqual(show(other.update(buildDetail(broken), laterMs)).counts, [false, 0, 0]);
  });

  it('is empty before the first response', () => {
    const reading = new GuestDetailCache().recordFailure(error);
    assert.ok(reading.state === 'failed');
    assert.deepEqual([reading.detail, reading.cachedAtMs], [null, {}]);
  });
});
