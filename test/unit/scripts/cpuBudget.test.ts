import assert from 'node:assert/strict';
import { CpuBudget } from '../../../scripts/lib/cpuBudget.ts';
import { settle } from '../../support/fakeClock.ts';

describe('the CPU budget of a test run', () => {
  let budget: CpuBudget;
  const running = new Map<string, () => void>();
  const submit = (name: string, cores: number, rank = 0): void =>
    void budget.run({ cores, rank }, () => new Promise<void>((resolve) => running.set(name, resolve)));
  const runningNames = async (): Promise<string[]> => {
    await settle();
    return [...running.keys()];
  };
  const finish = (name: string): void => {
    running.get(name)?.();
    running.delete(name);
  };

  beforeEach(() => {
    budget = new CpuBudget(2);
    running.clear();
  });

  it('starts a job only when its cores are free', async () => {
    for (const name of ['a', 'b', 'c']) submit(name, 0.75);
    assert.deepEqual(await runningNames(), ['a', 'b']);
    finish('a');
    assert.deepEqual(await runningNames(), ['b', 'c']);
  });

  it('starts jobs by rank, even if a later one would fit', async () => {
    submit('small', 0.5, 3);
    submit('first', 1, 1);
    submit('large', 2, 2);
    assert.deepEqual(await runningNames(), ['first']);
    finish('first');
    assert.deepEqual(await runningNames(), ['large']);
  });

  it('runs a job alone if it exceeds the budget', async () => {
    submit('huge', 5);
    submit('next', 1);
    assert.deepEqual(await runningNames(), ['huge']);
  });

  it('frees the cores of a job that fails', async () => {
    await assert.rejects(budget.run({ cores: 2, rank: 0 }, () => Promise.reject(new Error('failed'))));
    submit('next', 2);
    assert.deepEqual(await runningNames(), ['next']);
  });
});
