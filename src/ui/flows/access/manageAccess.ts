import { joinSentences, plainText } from '../../../base/text.ts';
import type { AccessList } from '../../../client/accessClient.ts';
import {
  type PersonLink,
  type PersonSummary,
  personLinkSchema,
} from '../../../contract/access/accessRoutes.ts';
import { hasPermissionAnywhere } from '../../../contract/access/grants.ts';
import type { Me } from '../../../contract/intent/identity.ts';
import { clusterDisplayName } from '../../../domain/fleet/clusterNames.ts';
import type { ClusterEntry } from '../../../domain/model/fleetRecordLookup.ts';
import { actorName } from '../../../domain/text/actorName.ts';
import { accessMessages as messages } from '../../access/accessMessages.ts';
import type { AccessSource } from '../../access/accessPage.ts';
import type { AccessAction } from '../../access/accessTables.ts';
import type { ClusterRights } from '../../access/clusterSections.ts';
import { describeKeys } from '../../access/describeKeys.ts';
import { approvalRuleRows } from '../../approvals/approvalRules.ts';
import { formatIntentError } from '../../changes/intentErrors.ts';
import type { Host } from '../../host/host.ts';
import { UserFacingError } from '../../host/userFacingError.ts';
import { escapeIcons } from '../../text/markdown.ts';
import type { FlowContext } from '../flowContext.ts';
import type { Server } from '../flowServices.ts';
import { callServer, pickServer } from '../pickServer.ts';
import { readProtection } from '../protection.ts';
import { createKey, rotateKey } from './issueKeys.ts';
import { requestAccess } from './obtainAccess.ts';

/** Opens the Access page of an aggregator. */
export async function showAccess(context: FlowContext): Promise<void> {
  const server = await pickServer(context, messages.selectServer());
  if (server !== undefined) await context.host.openPage('proxbox.access', server.connectionId);
}

/** Connects the Access page to its aggregator. */
export function createAccessSource(context: FlowContext, connectionId: string): AccessSource {
  const requireServer = (): Server => {
    const server = context.server(connectionId);
    if (server === undefined) throw new UserFacingError(messages.connectionDisabled());
    return server;
  };
  return {
    async read(clusterId) {
      const { model } = context;
      const server = requireServer();
      const [me, settings] = await callServer(server, (intent) =>
        Promise.all([intent.me(), intent.settings()]),
      );
      // The editor generates the keys of its own aggregator.
      const hasKeys =
        model.connection(connectionId)?.kind === 'aggregator' && hasPermissionAnywhere(me, 'admin');
      const entries = model.clustersOf(connectionId);
      const entry = entries.find(({ id }) => id === clusterId) ?? entries[0];
      const [list, cluster] = await Promise.all([
        hasKeys ? callServer(server, ({ access }) => access.list()) : null,
        entry === undefined ? null : readClusterRights(context, server, entry),
      ]);
      const clusters = entries.map((each) => ({
        value: each.id,
        label: plainText(clusterDisplayName(model, each), 60),
      }));
      const rules = approvalRuleRows(settings).map(({ label, description }) => ({
        label,
        line: description,
      }));
      return { connectionName: server.name, list, me, rules, clusters, cluster };
    },
    async run(action, id, { list, me }) {
      const { host } = context;
      switch (action) {
        case 'allow':
          await requestAccess(context, id.slice(id.indexOf(' ') + 1), id.split(' ')[0]);
          return;
        case 'enableWrites':
          return host.runCommand('proxbox.intent.turnOnWrites', id);
        case 'disableWrites':
          return host.runCommand('proxbox.intent.turnOffWrites', id);
        case 'protect':
          return host.runCommand('proxbox.cluster.setProtection', id);
        case 'changeRules':
          return host.runCommand('proxbox.intent.changeRules', { connectionId });
        case 'createKey':
          return createKey(context, requireServer(), me);
        case 'rotateKey': {
          const key = list?.keys.find((candidate) => candidate.id === id);
          return key && rotateKey(context, requireServer(), me, key);
        }
        default: {
          if (list === null) return;
          const row = [...list.keys, ...list.sessions, ...list.people].find(
            (candidate) => candidate.id === id,
          );
          return row && actions[action](host, requireServer(), { list, me, id, user: actorName(row.actor) });
        }
      }
    },
  };
}

async function readClusterRights(
  context: FlowContext,
  server: Server,
  entry: ClusterEntry,
): Promise<ClusterRights> {
  const { id, record } = entry;
  const [checks, protection] = await Promise.all([
    server.intent.access.check(record.key).catch((error: unknown) => formatIntentError(error, server.name)),
    readProtection(context, id),
  ]);
  const name = plainText(clusterDisplayName(context.model, entry), 60);
  return { id, key: record.key, name, protection, checks: checks ?? messages.featuresUnsupported() };
}

type RowAction = (
  host: Host,
  server: Server,
  row: { list: AccessList; me: Me; id: string; user: string },
) => Promise<void>;

const actions: Readonly<Record<Exclude<AccessAction, 'rotateKey'>, RowAction>> = {
  async revokeKey(host, server, { id, user, me }) {
    const title = messages.revokeKeyQuestion({ id, user });
    if (await confirmRevocation(host, title, messages.revokeKeyDetail(), id === me.key_id))
      await callServer(server, ({ access }) => access.revokeKey(id));
  },
  async revokeSession(host, server, { id, user, me }) {
    const title = messages.revokeSessionQuestion({ user });
    if (await confirmRevocation(host, title, messages.revokeSessionDetail(), id === me.session_id))
      await callServer(server, ({ access }) => access.revokeSession(id));
  },
  async revokePerson(host, server, { id, user, me }) {
    // The page can be seconds old, and the dialog must name every key that will be revoked.
    const { people } = await callServer(server, ({ access }) => access.list());
    const person = people.find((candidate) => candidate.id === id);
    if (person === undefined) return;
    const title = messages.revokePersonQuestion({ user });
    if (!(await confirmRevocation(host, title, describeRevocation(person), user === me.actor))) return;
    const { remainingKeys, openRequests } = await callServer(server, ({ access }) => access.revokePerson(id));
    const toReview = joinSentences(
      remainingKeys.length === 0
        ? null
        : messages.keysRemain({ user, keys: plainText(remainingKeys.join(', '), 500) }),
      openRequests.length === 0 ? null : messages.requestsRemain({ user, ids: openRequests.join(', ') }),
    );
    if (toReview !== '') void host.notify('warning', toReview);
  },
  async link(host, server, { id, user, list }) {
    const link = await promptForLink(host, messages.linkTitle({ user }), list);
    if (link === undefined) return;
    const isConfirmed = await host.confirm({
      kind: 'modal',
      title: messages.linkQuestion({ name: plainText(link.name, 80), user }),
      detail: messages.linkDetail(),
      button: messages.linkButton(),
    });
    if (isConfirmed) await callServer(server, ({ access }) => access.link(id, link));
  },
};

function describeRevocation({ personalKeys, otherKeys, approvals }: PersonSummary): string {
  return joinSentences(
    messages.revokePersonDetail(),
    personalKeys.length === 0 ? null : messages.keysWillBeRevoked({ keys: describeKeys(personalKeys) }),
    otherKeys.length === 0 ? null : messages.keysWillRemain({ keys: describeKeys(otherKeys) }),
    approvals.length === 0 ? null : messages.approvalsWillBeWithdrawn({ ids: approvals.join(', ') }),
  );
}

function confirmRevocation(host: Host, title: string, effect: string, isOwn: boolean): Promise<boolean> {
  const detail = joinSentences(isOwn ? messages.revokesOwn() : null, effect);
  return host.confirm({ kind: 'modal', title, detail, button: messages.revokeButton() });
}

async function promptForLink(host: Host, title: string, list: AccessList): Promise<PersonLink | undefined> {
  const names = new Set([...list.keys, ...list.configured_keys].flatMap(({ actor }) => actor ?? []));
  const items = [
    ...[...names]
      .sort()
      .map((name) => ({ label: messages.keyLink({ name: escapeIcons(actorName(name)) }), name })),
    { label: messages.netboxUser(), name: null },
  ];
  const chosen = await host.pick(items, { title, placeHolder: messages.selectLink() });
  if (chosen === undefined) return undefined;
  if (chosen.name !== null) return { type: 'key', name: chosen.name };
  const name = await host.input({
    title,
    prompt: messages.netboxUserPrompt(),
    validateInput: (text) =>
      personLinkSchema.shape.name.safeParse(text).success ? null : messages.invalidName(),
  });
  return name === undefined ? undefined : { type: 'netbox', name: name.trim() };
}
