import { joinSentences } from '../../../base/text.ts';
import { longTimeoutMs, readServerFeature } from '../../../client/apiCaller.ts';
import { operationRoutes } from '../../../contract/operate/operationRoutes.ts';
import { defaultAgentTimeoutSeconds, maxTestedGuests } from '../../../contract/operate/testRestore.ts';
import { describeTests, testFindings, toTestSteps } from '../../../ui/restore/testRestorePlan.ts';
import { testRestoreViewMessages } from '../../../ui/restore/testRestoreViewMessages.ts';
import { CommandError, printNotes, UsageError } from '../../commandLine.ts';
import { showsPreviews } from '../../confirm.ts';
import { exitCodes } from '../../exitCodes.ts';
import { requireSelfApproval } from '../approvals/selfApproval.ts';
import { confirmOnCluster } from '../common/confirmOnCluster.ts';
import { executeRun } from '../common/executeRun.ts';
import { defineCommand, parseId, withRunOptions } from '../common/operatorCommand.ts';
import { operatorMessages as messages } from '../common/operatorMessages.ts';
import { printResult } from '../common/output.ts';
import { resolveGuests } from '../operations/guestCommands.ts';

interface Options {
  readonly node?: string;
  readonly storage?: string;
  readonly agentTimeout?: string;
  readonly deleteCopy?: true;
}

/** Tests the newest backup of each guest. It exits with 0 only if every guest got as far as it can. */
export const testRestoreCommand = defineCommand<Options>(
  (command) =>
    withRunOptions(command)
      .argument('<GUEST...>', messages.guestArgument())
      .option('--node <NAME>', messages.copyNodeOption())
      .option('--storage <NAME>', messages.copyStorageOption())
      .option('--delete-copy', messages.deleteCopyOption())
      .option(
        '--agent-timeout <SECONDS>',
        messages.agentTimeoutOption({ seconds: defaultAgentTimeoutSeconds }),
      ),
  async (server, names, options) => {
    if (names.length > maxTestedGuests)
      throw new UsageError(testRestoreViewMessages.tooMany({ count: maxTestedGuests }));
    const timeoutSeconds = options.agentTimeout === undefined ? undefined : parseId(options.agentTimeout);
    const { cluster, guests } = await resolveGuests(server, names, options.cluster);
    const { deleteCopy } = options;
    if (deleteCopy) {
      if (!(await readServerFeature(server.call, 'deleteTestCopy')))
        throw new CommandError(messages.deleteCopyUnsupported({ origin: server.origin }));
      requireSelfApproval(await server.me(), cluster);
    }
    const body = {
      cluster,
      vmids: guests.map(({ vmid }) => vmid),
      node: options.node,
      storage: options.storage,
    };
    const timeoutMs = longTimeoutMs * Math.ceil(guests.length / 10);
    const { tests } = await server.call(operationRoutes.testRestorePlan, { body, timeoutMs });
    const lines = describeTests(tests, guests);
    const steps = toTestSteps(tests, { agent_timeout_seconds: timeoutSeconds, delete_copy: deleteCopy });
    if (options.dryRun) {
      printResult(options, { tests }, () => lines);
      return steps.length === tests.length ? exitCodes.ok : exitCodes.blocked;
    }
    if (steps.length === 0) throw new CommandError(joinSentences(...lines));
    const action = testRestoreViewMessages.action({ count: steps.length });
    const findings = showsPreviews() ? testFindings(tests, guests) : undefined;
    if (findings === undefined) printNotes(...lines);
    const explanation = deleteCopy
      ? testRestoreViewMessages.explanationWithDeletion()
      : testRestoreViewMessages.explanation();
    await confirmOnCluster(server, cluster, action, [explanation], options, findings, lines);
    const requestIds: (number | null)[] = [];
    let isComplete = steps.length === tests.length;
    const code = await executeRun(server, options, (runUuid) => server.operate(cluster, { runUuid, steps }), {
      onEnd({ results }) {
        isComplete &&= results.every(({ reason }) => reason === null);
        requestIds.push(...results.map((item) => item.deletion_request_id));
      },
    });
    for (const id of deleteCopy ? requestIds : [])
      isComplete &&= id !== null && (await server.approvalRequest(id)).state === 'succeeded';
    return code === exitCodes.ok && !isComplete ? exitCodes.incomplete : code;
  },
);
