import { HttpFailure } from '../../../src/http/httpFailure.ts';
import { isJsonObject } from '../../../src/pve/values.ts';
import { readCompressedFixture } from '../fixtureFiles.ts';
import { type AlarmScenario, useAlarmScenarios } from './alarmScenario.ts';
import { playSite, type Replies } from './playSite.ts';

export type { Replies };

/** Returns replies that Proxmox's code produced from real ZFS, LVM and SMART data. */
export function readRecording(name: string): Replies {
  return readCompressedFixture(`diskSites/${name}`);
}

/** Returns a function that watches a recorded site. Its `overrides` may change later. Call it inside `describe`. */
export function useRecordedSites() {
  const start = useAlarmScenarios();
  return (name: string, overrides: Replies = {}): Promise<AlarmScenario> => {
    const replyTo = playSite(readRecording(name));
    let now = (): number => 0;
    const intercept = async (target: string): Promise<unknown> => {
      const { pathname, searchParams } = new URL(target, 'http://recording.invalid');
      const reply = overrides[pathname] ?? replyTo(pathname, Object.fromEntries(searchParams), now());
      if (isJsonObject(reply) && typeof reply.$http === 'number')
        throw new HttpFailure('httpError', name, String(reply.$reason), { httpStatus: reply.$http });
      return reply;
    };
    return start({ intercept }, ({ clock }) => {
      now = () => clock.now();
    });
  };
}
