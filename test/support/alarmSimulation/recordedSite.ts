import { readFileSync } from 'node:fs';
import { mock } from 'node:test';
import { HttpFailure } from '../../../src/http/httpFailure.ts';
import { isJsonObject } from '../../../src/pve/values.ts';
import { referenceData } from '../referenceData.ts';
import { type AlarmScenario, useAlarmScenarios } from './alarmScenario.ts';

/** Replies that Proxmox's code produced from real ZFS, LVM and SMART data. */
export const diskRecordings = referenceData('findings/0.5.0/disks/');

/** Replies by path. */
export type Replies = Record<string, unknown>;

interface Player {
  play(replies: Replies): (path: string, query: Record<string, string>) => unknown;
}

export function readRecording(name: string): Replies {
  return JSON.parse(readFileSync(new URL(`${name}.json`, diskRecordings), 'utf8'));
}

/** Returns a function that watches a recorded site. Its `overrides` may change later. Call it inside `describe`. */
export function useRecordedSites() {
  const start = useAlarmScenarios();
  return async (name: string, overrides: Replies = {}): Promise<AlarmScenario> => {
    const { play }: Player = await import(referenceData('findings/0.3.0/field/serve.mjs').href);
    const replyTo = play(readRecording(name));
    let now = (): number => 0;
    const intercept = async (target: string): Promise<unknown> => {
      const { pathname, searchParams } = new URL(target, 'http://recording.invalid');
      const systemTime = mock.method(Date, 'now', now);
      const reply = overrides[pathname] ?? replyTo(pathname, Object.fromEntries(searchParams));
      systemTime.mock.restore();
      if (isJsonObject(reply) && typeof reply.$http === 'number')
        throw new HttpFailure('httpError', name, String(reply.$reason), { httpStatus: reply.$http });
      return reply;
    };
    return start({ intercept }, ({ clock }) => {
      now = () => clock.now();
    });
  };
}
