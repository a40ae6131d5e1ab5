import { longTimeoutMs } from '../../../client/apiCaller.ts';
import { attentionRoutes } from '../../../contract/alarms/attentionRoutes.ts';
import { printNotes } from '../../commandLine.ts';
import { exitCodes } from '../../exitCodes.ts';
import { defineCommand, withCluster } from '../common/operatorCommand.ts';
import { operatorMessages as messages } from '../common/operatorMessages.ts';
import { printResult } from '../common/output.ts';
import { printRemedies } from '../common/remedyNotes.ts';
import { tableLines } from '../common/table.ts';

/** The server waits a few seconds for Proxmox in each request. */
const maxRequests = 10;

/** Lists what needs attention. It exits with "unknown" if something could not be checked. */
export const attentionCommand = defineCommand(withCluster, async ({ call }, _args, options) => {
  const read = () =>
    call(attentionRoutes.attention, { query: { cluster: options.cluster }, timeoutMs: longTimeoutMs });
  let result = await read();
  for (let count = 1; result.isLoading && count < maxRequests; count += 1) result = await read();
  const rows = result.items.flatMap(({ cluster, severity, text, dismissed }) =>
    dismissed === null ? [[cluster, severity, text]] : [],
  );
  const gaps = result.notChecked.map(({ cluster, reason }) => `${cluster}: ${reason}`);
  printResult(options, result, () => tableLines(messages.attentionColumns(), rows));
  printRemedies(
    options,
    result.items.filter(({ dismissed }) => dismissed === null),
  );
  printNotes(...gaps);
  return gaps.length === 0 ? exitCodes.ok : exitCodes.unknown;
});
