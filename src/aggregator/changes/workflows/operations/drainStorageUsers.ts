import { joinSentences } from '../../../../base/text.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import { serversFirst, serversOfUser } from '../../../../contract/model/storage/storageNeeds.ts';
import type { DrainStep } from '../../../../contract/operate/drain.ts';
import { type ExplainedFinding, explain } from '../../../../contract/operate/findingCatalog.ts';
import { storageUserMessages as messages } from '../../checks/feasibility/storageUserMessages.ts';
import { readStorageServer, toUserFinding } from '../../checks/feasibility/storageUsers.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';

/**
 * Adapts a drain to the guests that serve storages. One that cannot migrate is shut down after its users, and only if the
 * drain shuts all of them down anyway. Otherwise, the user decides. Rejects with `HttpFailure`.
 */
export async function withStorageUsers(
  probe: ClusterProbe,
  planned: readonly DrainStep[],
): Promise<{ readonly steps: DrainStep[]; readonly findings: ExplainedFinding[] }> {
  const served = await probe.servedStorages();
  // Users come first, so that each server sees what was decided about them.
  const steps = serversFirst([...planned].reverse(), ({ vmid }) => serversOfUser(served, vmid)).reverse();
  const findings: ExplainedFinding[] = [];
  for (const [index, step] of steps.entries()) {
    const server = await readStorageServer(probe, step.vmid);
    if (server === null) continue;
    const isShutDown = (vmid: number): boolean =>
      steps.some((other) => other.vmid === vmid && other.action === 'shutdown');
    const users = server.users.filter(({ vmid }) => !isShutDown(vmid));
    const listed = {
      ...step,
      storage_users: server.users.map(({ vmid, name, kind, node }) => ({ vmid, name, kind, node })),
    };
    steps[index] = listed;
    if (step.action !== 'shutdown' && step.action !== 'undecided') {
      if (step.kind === 'lxc') findings.push(toUserFinding(server, messages.freezeBriefly));
    } else if (users.length > 0) {
      const finding = toUserFinding({ ...server, users });
      const advice = messages.stopUsersFirst({ count: users.length, guest: guestLabel(step) });
      findings.push(explain(finding, joinSentences(finding.explanation, advice)));
      steps[index] = {
        ...listed,
        action: 'undecided',
        reason: joinSentences(messages.servesStorage({ count: users.length }), step.reason),
      };
    }
  }
  return { steps, findings };
}
