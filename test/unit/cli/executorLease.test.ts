import assert from 'node:assert/strict';
import { withExecutorLease } from '../../../src/cli/rolling/executorLease.ts';
import { ClientError, fleetError } from '../../../src/client/clientError.ts';
import type { RouteCaller } from '../../../src/contract/http/routeCall.ts';
import { executorLeaseMs, rollingRoutes } from '../../../src/contract/rolling/rollingRoutes.ts';
import { FakeClock } from '../../support/fakeClock.ts';
import { captureOutput } from '../../support/runCommand.ts';

describe('the lease of an --exec process', () => {
  const retry = <T>(request: () => Promise<T>) => request();

  it('is renewed during a long command despite a failure, and not after its release', async () => {
    const clock = new FakeClock();
    const calls: { path: string; atMs: number }[] = [];
    const call = (async ({ path }) => {
      if (calls.push({ path, atMs: clock.now() }) === 2) throw new Error('restarting');
    }) as RouteCaller;
    await withExecutorLease({ call, retry }, 'run', clock, () => clock.advance(5 * executorLeaseMs));
    await clock.advance(executorLeaseMs);
    assert.ok(
      calls.every(({ atMs }, index) => atMs - (calls[index - 1]?.atMs ?? atMs) < executorLeaseMs / 2),
    );
    assert.equal(calls.at(-1)?.path, rollingRoutes.release.path);
  });

  it('is not required by an aggregator that lacks the route', async () => {
    const call = () => Promise.reject(new ClientError(fleetError('unsupported', 'Not Found')));
    const { stderr } = await captureOutput(() =>
      withExecutorLease({ call, retry }, 'run', new FakeClock(), (claimStep) =>
        claimStep({ node: 'pve1', step: 'update' }),
      ),
    );
    assert.match(stderr, /--exec/);
  });
});
