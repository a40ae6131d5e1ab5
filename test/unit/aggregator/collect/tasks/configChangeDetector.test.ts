import assert from 'node:assert/strict';
import { ConfigChangeDetector } from '../../../../../src/aggregator/collect/tasks/configChangeDetector.ts';

const task = (type: string, vmid: number | '', endtime?: number, start = 1_700_000_000) => ({
  upid: `UPID:pve1:0000AAAA:0BBBBBBB:${start.toString(16).toUpperCase()}:${type}:${vmid}:root@pam:`,
  type,
  starttime: start,
  ...(endtime === undefined ? {} : { endtime, status: 'OK' }),
});

describe('configuration change detection', () => {
  it('reports each finished task once, except those in the first list', () => {
    const tasks = new ConfigChangeDetector();
    const old = task('qmconfig', 101, 1_700_000_001);
    const started = task('qmmove', 102);
    assert.deepEqual(tasks.detect([old, started]), []);
    const ended = task('qmmove', 102, 1_700_000_009);
    assert.deepEqual(tasks.detect([old, ended]), [102]);
    assert.deepEqual(tasks.detect([old, ended]), []);
  });

  it('reports configuration, disk and restore tasks, but not power tasks', () => {
    const tasks = new ConfigChangeDetector();
    tasks.detect([]);
    const types = ['qmconfig', 'resize', 'move_volume', 'qmrestore', 'vzrestore', 'qmrollback', 'qmsuspend'];
    const others = ['qmstart', 'qmstop', 'vzdump', 'hastart', 'vncproxy', 'qmigrate'];
    const rows = [...types, ...others].map((type, index) => task(type, 200 + index, 1_700_000_001));
    assert.deepEqual(
      tasks.detect([...rows, task('qmconfig', '', 1_700_000_001), { upid: 7 }, null]),
      types.map((_, index) => 200 + index),
    );
  });
});
