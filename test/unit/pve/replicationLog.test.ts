import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { TextRedactor } from '../../../src/aggregator/recording/redaction/textRedactor.ts';
import { findReplicationCause, findSyncTimeMs } from '../../../src/pve/replicationLog.ts';

const logOf = (name: string): string[] =>
  readFileSync(`test/support/fixtures/replicationLogs/${name}.txt`, 'utf8').split('\n');

describe('the recorded log of a replication job', () => {
  for (const [name, cause, syncMs] of [
    ['target-full', 'cannot receive incremental stream: out of space', null],
    ['target-down', 'ssh: connect to host 192.0.2.12 port 22: No route to host', null],
    ['no-common-snapshot', null, null],
    ['incremental', null, 1_798_770_131_000],
  ] as const)
    it(`gives the cause and the sync time of ${name}`, () => {
      assert.deepEqual([findReplicationCause(logOf(name)), findSyncTimeMs(logOf(name))], [cause, syncMs]);
    });

  it('gives the same results in a recording', () => {
    const redactor = new TextRedactor({ names: new Map(), vmids: new Set() }, []);
    const redacted = (name: string) => logOf(name).map((line) => redactor.log(line));
    assert.equal(findReplicationCause(redacted('target-full')), findReplicationCause(logOf('target-full')));
    assert.match(findReplicationCause(redacted('target-down')) ?? '', /^ssh: .*No route to host$/);
    assert.equal(findSyncTimeMs(redacted('incremental')), findSyncTimeMs(logOf('incremental')));
  });

  it('gives neither for a run that has not ended', () => {
    const lines = logOf('target-full').slice(0, 16);
    assert.deepEqual([findReplicationCause(lines), findSyncTimeMs(lines)], [null, null]);
  });
});
