import assert from 'node:assert/strict';
import { operationLab, operationRecordings, RecordingPlayer } from './support/operationLab.ts';
import { operationSequences } from './support/operationSequences.ts';

describe('simulated operations compared with recordings', () => {
  for (const [title, { guests, release, steps }] of Object.entries(operationSequences)) {
    it(title, async () => {
      const player = await RecordingPlayer.start({ ...operationLab(guests), ...(release && { release }) });
      const differences: string[] = [];
      try {
        for (const step of steps) {
          if (typeof step === 'string') differences.push(...(await player.play(step)));
          else await step(player.pve);
        }
      } finally {
        await player.close();
      }
      assert.deepEqual(differences, []);
    });
  }

  it('every recording is part of a sequence', () => {
    const played = new Set(
      Object.values(operationSequences).flatMap(({ steps }) =>
        steps.map((step) => (typeof step === 'string' ? step.replace(/^!|…$/g, '') : '')),
      ),
    );
    assert.deepEqual(
      [...operationRecordings.keys()].filter((name) => !played.has(name)),
      [],
    );
  });
});
