import { findForecastErrors } from '../support/storageHistories.ts';
import type { Figure } from './figure.ts';

const count = 2_000;
/** The forecast was developed with the seeds from 1. */
const firstSeed = 1_000_000;

/** Scores the storage forecast on generated histories. */
export function measureForecasts(): Figure[] {
  const percentWrong = (outcome: 'fills' | 'harmless'): number =>
    (100 * findForecastErrors(outcome, firstSeed, count).length) / count;
  return [
    {
      name: 'storages that fill within 14 days, not flagged',
      value: percentWrong('fills'),
      unit: '%',
      goal: 5,
    },
    { name: 'harmless storages, flagged', value: percentWrong('harmless'), unit: '%', goal: 2 },
  ];
}
