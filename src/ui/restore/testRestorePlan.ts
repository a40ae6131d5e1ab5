import { formatDayAndTime } from '../../base/formatTime.ts';
import { joinSentences, plainText } from '../../base/text.ts';
import { guestLabel, type NamedGuest } from '../../contract/guestName.ts';
import type { Finding } from '../../contract/operate/finding.ts';
import { about, toGuestSubject } from '../../contract/operate/findingCatalog.ts';
import type { OperationStep } from '../../contract/operate/operationRoutes.ts';
import type { PlannedTest, TestRestoreOptions } from '../../contract/operate/testRestore.ts';
import { testRestoreViewMessages as messages } from './testRestoreViewMessages.ts';

/** Turns planned test restores into sentences, findings and steps. */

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

/** Returns the findings of the tests, or `undefined` if the server has none. A test that cannot run is one of them. */
export function testFindings(
  tests: readonly PlannedTest[],
  guests: readonly NamedGuest[],
): Finding[] | undefined {
  if (tests.some(({ copy, ranked_findings: ranked }) => copy !== null && ranked === undefined))
    return undefined;
  return tests.flatMap(({ vmid, refusal, ranked_findings: ranked }) => {
    const subject = toGuestSubject({ ...guests.find((guest) => guest.vmid === vmid), vmid });
    return ranked ?? about(subject, [messages.notTested.finding({ reason: plainText(refusal ?? '', 400) })]);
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
