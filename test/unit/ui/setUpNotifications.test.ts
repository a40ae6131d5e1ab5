import assert from 'node:assert/strict';
import type { NewChannel } from '../../../src/contract/config/channelSetup.ts';
import { FleetModel } from '../../../src/domain/fleet/fleetModel.ts';
import { channelMessages as messages } from '../../../src/ui/flows/notifications/channelMessages.ts';
import { setUpNotifications } from '../../../src/ui/flows/notifications/setUpNotifications.ts';
import { FakeClock } from '../../support/fakeClock.ts';
import { type Answer, createScriptedHost } from '../../support/flows/scriptedHost.ts';

describe('Set Up Notifications', () => {
  const url = 'https://ntfy.example.net/topic';
  let channels: readonly NewChannel[];

  /** Runs the command for a direct connection, and returns whether each saved channel gets advisories. */
  async function run(...script: Answer[]): Promise<(boolean | undefined)[]> {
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
    return channels.map(({ config }) => config.advisories);
  }
  beforeEach(() => {
    channels = [];
  });

  it('offers advisories for a new channel, and can turn them off again', async () => {
    assert.deepEqual(await run('ntfy', url, messages.alarmsAndAdvisories()), [true]);
    assert.deepEqual(await run(messages.skipAdvisories({ name: 'ntfy' })), [undefined]);
  });

  it('keeps a tested channel without advisories if that question is canceled', async () => {
    assert.deepEqual(await run('ntfy', url, null), [undefined]);
  });
});
