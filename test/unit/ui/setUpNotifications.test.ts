import assert from 'node:assert/strict';
import type { NewChannel } from '../../../src/contract/config/channelSetup.ts';
import { FleetModel } from '../../../src/domain/fleet/fleetModel.ts';
import { setUpNotifications } from '../../../src/ui/flows/notifications/setUpNotifications.ts';
import { FakeClock } from '../../support/fakeClock.ts';
import { type Answer, createScriptedHost } from '../../support/flows/scriptedHost.ts';

describe('Set Up Notifications', () => {
  const url = 'https://ntfy.example.net/topic';
  let channels: readonly NewChannel[];

  /** Runs the command for a direct connection, and returns the names of the saved channels. */
  async function run(...script: Answer[]): Promise<string[]> {
    const unused = (): never => assert.fail();
    const { host, answers } = createScriptedHost(new FleetModel(new FakeClock()), unused, unused);
    answers.push(...script);
    await setUpNotifications(host, {
      name: 'home',
      suggestedTopic: 'topic',
      testChannels: unused,
      testDraft: async () => [{ name: 'ntfy', error: null }],
      direct: {
        channels,
        async save(next) {
          channels = next;
        },
        notifyWhenUnreachable: true,
        setNotifyWhenUnreachable: unused,
        readConfig: unused,
      },
    });
    return channels.map(({ config }) => config.name);
  }
  beforeEach(() => {
    channels = [];
  });

  it('saves a tested channel without a further question', async () => {
    assert.deepEqual(await run('ntfy', url), ['ntfy']);
  });
});
