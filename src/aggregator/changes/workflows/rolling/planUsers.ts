import type { Message } from '../../../../base/messageCatalog.ts';
import { joinSentences } from '../../../../base/text.ts';
import { guestLabel } from '../../../../contract/guestName.ts';
import {
  explain,
  type RankedMessage,
  toGuestSubject,
  toRankedMessage,
} from '../../../../contract/operate/findingCatalog.ts';
import { stopWarnings } from '../../checks/feasibility/stopWarnings.ts';
import { storageUserMessages as messages } from '../../checks/feasibility/storageUserMessages.ts';
import { readStorageServer, toUserFinding } from '../../checks/feasibility/storageUsers.ts';
import { asStayingDown } from '../../checks/guards/effectOutages.ts';
import { guardEffects } from '../../checks/guards/guardEffects.ts';
import type { GuestFacts } from '../../facts/cluster/clusterFacts.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { previewMessages } from './rollingMessages.ts';
import type { GuestState, UserState } from './rollingState.ts';

/** What the reboot of one node does to the users of the storages that its guests serve. */
export interface UserPlan {
  /** Those whose server will be shut down, and that would otherwise keep running. */
  readonly vmids: number[];
  /** Those that the run will shut down. */
  readonly users: UserState[];
  readonly warnings: RankedMessage[];
  readonly blockers: Message[];
}

/** Names the guests that would freeze, or with `stopsUsers` plans their shutdowns. Rejects with `HttpFailure`. */
export async function planUsers(
  probe: ClusterProbe,
  guests: readonly GuestState[],
  stopsUsers: boolean,
): Promise<UserPlan> {
  const plan: UserPlan = { vmids: [], users: [], warnings: [], blockers: [] };
  const stopped = new Set(guests.flatMap(({ vmid, action }) => (action === 'shutdown' ? vmid : [])));
  for (const { vmid, downtime } of guests) {
    const server = downtime === 'none' ? null : await readStorageServer(probe, vmid);
    if (server === null) continue;
    if (!stopped.has(vmid)) {
      plan.warnings.push(toRankedMessage(toUserFinding(server, messages.freezeBriefly)));
      continue;
    }
    const users = server.users.filter((user) => !stopped.has(user.vmid) && !plan.vmids.includes(user.vmid));
    if (users.length === 0) continue;
    plan.vmids.push(...users.map((user) => user.vmid));
    const guest = guestLabel(server.guest);
    if (stopsUsers) {
      for (const user of users) await addUser(plan, probe, user, server.guest);
      continue;
    }
    const finding = toUserFinding({ ...server, users });
    const advice = messages.stopUsersFirst({ count: users.length, guest });
    plan.warnings.push(toRankedMessage(explain(finding, joinSentences(finding.explanation, advice))));
  }
  return plan;
}

async function addUser(
  plan: UserPlan,
  probe: ClusterProbe,
  user: GuestFacts,
  server: GuestFacts,
): Promise<void> {
  const { vmid, kind, name } = user;
  const guest = guestLabel(user);
  plan.users.push({ vmid, kind, name, server: server.vmid, isStopped: false });
  const finding = messages.stopWithServer.finding({ user: guest, guest: guestLabel(server) });
  const unstartable = (await stopWarnings(probe, [{ ...user, node: user.node ?? '' }])).map(asStayingDown);
  plan.warnings.push(...[{ ...finding, subject: toGuestSubject(user) }, ...unstartable].map(toRankedMessage));
  const reason =
    (await guardEffects([{ kind: 'stopGuest' }, { kind: 'runGuest' }], user, probe))?.message ??
    unstartable.find(({ rank }) => rank === 'loses_data')?.explanation;
  if (reason !== undefined) plan.blockers.push(previewMessages.guestRefused.message({ guest, reason }));
}
