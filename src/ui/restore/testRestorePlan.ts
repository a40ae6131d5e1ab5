import { formatDayAndTime } from '../../base/formatTime.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import { guestLabel, type NamedGuest } from '../../contract/guestName.ts';
import type { OperationStep } from '../../contract/operate/operationRoutes.ts';
import type { PlannedTest, TestRestoreOptions } from '../../contract/operate/testRestore.ts';
import { testRestoreViewMessages as messages } from './testRestoreViewMessages.ts';

/** Turns planned test restores into sentences and steps. */

/** Describes each test, those that cannot run first. */
export function describeTests(tests: readonly PlannedTest[], guests: readonly NamedGuest[]): string[] {
  return tests
    .toSorted((a, b) => Number(a.copy !== null) - Number(b.copy !== null))
    .map(({ vmid, copy, refusal }) => {
      const original = guests.find((candidate) => candidate.vmid === vmid) ?? { vmid };
      const guest = guestLabel(original);
      if (copy === null) return messages.refused({ guest, reason: plainText(refusal ?? '', 400) });
      const { takenAtSeconds, storage, notStartedReason } = copy;
      const params = {
        guest,
        time: takenAtSeconds === null ? messages.unknownTime() : formatDayAndTime(takenAtSeconds * 1000),
        copy: guestLabel({ ...original, vmid: copy.vmid, name: null }),
        node: plainText(copy.node, 63),
      };
      return joinSentences(
        storage === null
          ? messages.plannedOnSavedStorages(params)
          : messages.planned({ ...params, storage: plainText(storage, 100) }),
        notStartedReason && plainText(notStartedReason),
        ...(copy.omissions ?? []).map((sentence) => plainText(sentence)),
      );
    });
}

/** Returns the steps of the tests that can run. */
export function toTestSteps(
  tests: readonly PlannedTest[],
  choices: Pick<TestRestoreOptions, 'agent_timeout_seconds' | 'delete_copy'> = {},
): OperationStep[] {
  return tests.flatMap(({ copy }) => {
    if (copy === null) return [];
    const { vmid, node, backup, storage } = copy;
    const options = { backup, storage: storage ?? undefined, ...choices };
    return { operation: 'test_restore', vmid, node, options };
  });
}
