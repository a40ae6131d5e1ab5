import assert from 'node:assert/strict';
import { forecastStorage } from '../../../src/domain/alarms/advisories/forecastStorage.ts';
import { findForecastErrors } from '../../support/storageHistories.ts';

const gib = 1024 ** 3;
const nowMs = Date.UTC(2026, 5, 30, 15);

interface Options {
  readonly days?: number;
  readonly stepHours?: number;
  readonly hasBackups?: boolean;
  readonly reservedGib?: number;
}

/** Forecasts a storage of 1,000 GiB. `usedGib` takes the day, which runs from 0 to `days`. */
function forecast(usedGib: (day: number) => number | null, options: Options = {}) {
  const { days = 30, stepHours = 0.5, hasBackups = false, reservedGib = 0 } = options;
  const points = Array.from({ length: (days * 24) / stepHours + 1 }, (_, index) => {
    const day = (index * stepHours) / 24;
    const used = usedGib(day);
    return {
      timeSeconds: nowMs / 1000 - (days - day) * 86_400,
      usedBytes: used === null ? null : used * gib,
      totalBytes: 1_000 * gib,
    };
  });
  return forecastStorage(points, { nowMs, hasBackups, reservedBytes: reservedGib * gib });
}

describe('the forecast of a storage', () => {
  it('extends steady growth, at the resolutions of Proxmox VE 8 and 9', () => {
    for (const stepHours of [0.5, 12])
      assert.deepEqual(
        forecast((day) => 500 + 10 * day, { stepHours }),
        {
          trend: 'growing',
          bytesPerDay: 10 * gib,
          daysLeft: 20,
          reason: null,
        },
      );
  });

  it('does not count reserved space as free', () => {
    assert.equal(forecast((day) => 500 + 10 * day, { reservedGib: 50 }).daysLeft, 15);
  });

  for (const period of [1, 7, 10, 14])
    it(`is stable for backups that are pruned every ${period} days, whatever the phase`, () => {
      for (let phase = 0; phase < period; phase += 1) {
        const sawtooth = (day: number) => 600 + (350 * Math.floor(((day + phase) % period) * 2)) / 2 / period;
        assert.equal(forecast(sawtooth, { hasBackups: true }).daysLeft, null, `phase ${phase}`);
      }
    });

  it('finds the growth beneath a weekly sawtooth, and counts from its peak', () => {
    const { bytesPerDay, daysLeft } = forecast((day) => 400 + 10 * day + 20 * (Math.floor(day) % 7), {
      hasBackups: true,
    });
    assert.equal(bytesPerDay, 10 * gib);
    assert.equal(daysLeft, 20);
  });

  it('ignores a single import, on whichever day it happened', () => {
    for (let importDay = 1; importDay <= 30; importDay += 1)
      assert.equal(forecast((day) => (day >= importDay ? 900 : 300)).trend, 'stable', `day ${importDay}`);
  });

  it('does not extend growth that has ended', () => {
    assert.equal(forecast((day) => Math.min(900, 100 + 40 * day)).trend, 'stable');
  });

  it('follows a cleanup at once', () => {
    assert.ok((forecast((day) => 650 + 10 * day - (day > 29.5 ? 450 : 0)).daysLeft ?? 0) >= 50);
  });

  it('counts the space that was just freed on a backup storage, apart from its weekly cycle', () => {
    const used = (day: number) => 500 + 10 * day + 10 * (day % 7);
    const daysAfterFreeing = (size: number) =>
      forecast((day) => used(day) - (day > 29.9 ? size : 0), { hasBackups: true }).daysLeft ?? 0;
    assert.ok(daysAfterFreeing(0) < 20);
    assert.ok(daysAfterFreeing(300) > 35 && daysAfterFreeing(300) < 45);
  });

  it('keeps warning about backups after a cleanup that freed only part of their growth', () => {
    for (let cleanupDay = 20; cleanupDay < 30; cleanupDay += 1) {
      const { daysLeft } = forecast((day) => 550 + 15 * day - (day > cleanupDay ? 150 : 0), {
        hasBackups: true,
      });
      assert.ok(daysLeft !== null && daysLeft <= 30, `day ${cleanupDay}: ${daysLeft}`);
    }
  });

  it('extends the growth since a cleanup that was weeks ago, however much it freed', () => {
    for (const hasBackups of [true, false])
      for (const rate of [5, 20])
        for (let cleanupDay = 2; cleanupDay <= 21; cleanupDay += 1) {
          const used = (day: number) => (day > cleanupDay ? 1_000 - rate * (40 - day) : 990);
          const { daysLeft } = forecast(used, { hasBackups });
          assert.equal(daysLeft, 10, JSON.stringify({ hasBackups, rate, cleanupDay }));
        }
  });

  it('keeps warning after a second cleanup', () => {
    assert.equal(forecast((day) => 480 + 20 * day - (day > 20 ? 100 : 0) - (day > 26 ? 100 : 0)).daysLeft, 6);
  });

  it('notices growth on every second day, also on the days between', () => {
    for (const start of [19, 20]) {
      const { daysLeft } = forecast((day) => 460 + 60 * Math.max(0, Math.floor((day - start) / 2)));
      assert.ok(daysLeft !== null && daysLeft <= 8, `day ${start}: ${daysLeft}`);
    }
  });

  it('is stable for backups that are pruned once a month', () => {
    assert.equal(forecast((day) => 450 + 15 * ((day + 8) % 30), { hasBackups: true }).daysLeft, null);
  });

  it('reports a decline, and no date that is more than a year away', () => {
    assert.equal(forecast((day) => 900 - 10 * day).trend, 'shrinking');
    assert.partialDeepStrictEqual(
      forecast((day) => 100 + day),
      { trend: 'growing', daysLeft: null },
    );
  });

  it('notices five days of growth, also on a new storage', () => {
    assert.equal(forecast((day) => 460 + 60 * Math.max(0, day - 25)).daysLeft, 4);
    assert.equal(forecast((day) => 460 + 60 * day, { days: 5 }).daysLeft, 4);
  });

  it('flags at least 95% of generated storages that fill, and at most 2% of harmless ones', () => {
    assert.ok(findForecastErrors('fills', 1_000_000, 400).length <= 20);
    assert.ok(findForecastErrors('harmless', 1_000_000, 400).length <= 8);
  });

  it('needs three weeks of history that reaches the present for slow growth', () => {
    const growth = (day: number) => 500 + day;
    assert.equal(forecast(growth, { days: 14 }).trend, 'tooLittleHistory');
    assert.equal(forecast((day) => (day < 16 ? null : growth(day))).trend, 'tooLittleHistory');
    assert.equal(forecast((day) => (day > 26 ? null : growth(day))).trend, 'tooLittleHistory');
    assert.equal(forecast(growth, { days: 21 }).trend, 'growing');
  });
});
