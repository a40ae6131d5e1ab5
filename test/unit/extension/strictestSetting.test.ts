import assert from 'node:assert/strict';
import { ownAndMerged } from '../../../src/extension/settings/settingSources.ts';
import { strictestLevel } from '../../../src/extension/settings/strictestLevel.ts';
import {
  isOnInEither,
  lowestSeverity,
  shortestDelay,
} from '../../../src/extension/settings/strictestSetting.ts';

const withRemote = (own: unknown, remote: unknown) =>
  ownAndMerged(
    { globalValue: remote ?? own, globalLocalValue: own, globalRemoteValue: remote },
    'remoteWindow',
  );

describe('remote settings', () => {
  const level = (own?: string, remote?: string) =>
    strictestLevel(withRemote(own && { lab: own }, remote && { lab: remote }), 'lab');
  const delay = (own?: number, remote?: number) =>
    shortestDelay(withRemote(own, remote), { min: 1, max: 100, fallback: 3 });

  it('cannot lower a protection level, not even the default', () => {
    assert.deepEqual(
      [level('protected', 'open'), level(undefined, 'open'), level(undefined, 'guarded')],
      ['protected', null, null],
    );
  });

  it('can raise a protection level', () => {
    assert.deepEqual([level('open', 'guarded'), level(undefined, 'protected')], ['guarded', 'protected']);
  });

  it('cannot mute or delay a notification', () => {
    assert.equal(isOnInEither(withRemote(undefined, false), true), true);
    assert.equal(lowestSeverity(withRemote(undefined, 'off')), 'info');
    assert.equal(lowestSeverity(withRemote('warning', 'critical')), 'warning');
    assert.equal(delay(undefined, 90), 3);
  });

  it('can add a notification, or bring it forward', () => {
    assert.equal(isOnInEither(withRemote(false, true), true), true);
    assert.equal(lowestSeverity(withRemote('off', 'critical')), 'critical');
    assert.equal(delay(90, 10), 10);
  });

  it("leave the user's own choices in effect if they are absent", () => {
    assert.deepEqual(
      [
        level('open'),
        isOnInEither(withRemote(false, undefined), true),
        lowestSeverity(withRemote('off', undefined)),
        delay(90),
      ],
      ['open', false, 'off', 90],
    );
  });
});
