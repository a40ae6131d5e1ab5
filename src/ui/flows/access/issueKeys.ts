import { joinSentences } from '../../../base/text.ts';
import { dayMs } from '../../../base/units.ts';
import type { IssuedKey } from '../../../client/accessClient.ts';
import { hasPermission } from '../../../contract/access/grants.ts';
import { ownerPermissions } from '../../../contract/access/rolePermissions.ts';
import { roles } from '../../../contract/access/roles.ts';
import type { KeyRow, Me } from '../../../contract/intent/identity.ts';
import { actorSchema } from '../../../contract/intent/permissions.ts';
import { actorName } from '../../../domain/text/actorName.ts';
import { accessMessages as messages } from '../../access/accessMessages.ts';
import type { Host } from '../../host/host.ts';
import type { FlowContext } from '../flowContext.ts';
import type { Server } from '../flowServices.ts';
import { callServer } from '../pickServer.ts';

/** Creates and rotates API keys, and shows each secret once. */

const lifetimesInDays = [undefined, 30, 90, 365];

/** Asks for a key's user, roles, clusters and lifetime, and creates it. */
export async function createKey({ host, model }: FlowContext, server: Server, me: Me): Promise<void> {
  const title = messages.createKeyTitle();
  const actor = await host.input({
    title,
    prompt: messages.actorPrompt(),
    validateInput: (text) => (actorSchema.safeParse(text).success ? null : messages.invalidActor()),
  });
  if (actor === undefined) return;
  const chosenRoles = await host.pickMany(
    roles.map((role) => ({
      label: role,
      description: messages[`${role}Role`](),
      picked: role === 'viewer',
    })),
    { title, placeHolder: messages.selectRoles() },
  );
  if (!chosenRoles?.length) return;
  const all = model
    .clustersOf(server.id)
    .flatMap(({ record: { key } }) => (hasPermission(me, 'admin', key) ? { label: key, picked: true } : []));
  const chosen =
    all.length < 2 ? all : await host.pickMany(all, { title, placeHolder: messages.selectClusters() });
  if (chosen === undefined || (chosen.length === 0 && all.length > 0)) return;
  const lifetime = await host.pick(
    lifetimesInDays.map((days) => ({
      label: days === undefined ? messages.never() : messages.afterDays({ days }),
      days,
    })),
    { title, placeHolder: messages.selectLifetime() },
  );
  if (lifetime === undefined) return;
  const key = await callServer(server, ({ access }) =>
    access.createKey({
      actor: actor.trim(),
      roles: chosenRoles.map(({ label }) => label),
      clusters: chosen.length === all.length ? undefined : chosen.map(({ label }) => label),
      expires_in_days: lifetime.days,
    }),
  );
  await showKey(host, key, approvalLimit(key, me));
}

/** Replaces a key's secret. If it is the caller's own key, this window continues with the new one. */
export async function rotateKey({ host }: FlowContext, server: Server, me: Me, key: KeyRow): Promise<void> {
  const isOwn = key.id === me.key_id;
  const isConfirmed = await host.confirm({
    kind: 'modal',
    title: messages.rotateKeyQuestion({ id: key.id, user: actorName(key.actor) }),
    detail: joinSentences(messages.rotateKeyDetail(), approvalLimit(key, me)),
    button: messages.rotateButton(),
  });
  if (!isConfirmed) return;
  const issue = async (): Promise<string> => {
    const rotated = await callServer(server, ({ access }) => access.rotateKey(key.id));
    await showKey(host, rotated, isOwn ? messages.windowUsesKey() : null);
    return rotated.raw_key;
  };
  await (isOwn ? host.replaceKey(server.id, issue) : issue());
}

/** Switches an administrator to a new key with all roles, because a stored key never gains a permission. */
export function replaceOwnKey({ host, clock }: FlowContext, server: Server, me: Me): Promise<void> {
  return host.replaceKey(server.id, async () => {
    const key = await callServer(server, async ({ access }) => {
      const expiresAt = (await access.list()).keys.find(({ id }) => id === me.key_id)?.expires_at;
      return access.createKey({
        actor: me.actor ?? '',
        permissions: [...ownerPermissions],
        expires_in_days:
          expiresAt == null ? undefined : Math.max(1, Math.floor((expiresAt * 1000 - clock.now()) / dayMs)),
      });
    });
    await showKey(
      host,
      key,
      joinSentences(messages.windowUsesKey(), messages.earlierKeyStays(), approvalLimit(key, me)),
    );
    return key.raw_key;
  });
}

/** Says that another user's key counts as the caller, who has seen its secret. A key that only views needs no note. */
function approvalLimit({ permissions, actor }: KeyRow, me: Me): string | null {
  return actor === me.actor || permissions.every((permission) => permission === 'view')
    ? null
    : messages.countsAsIssuer();
}

/** A dialog shows the secret, because the state of a page can be stored. */
async function showKey(
  host: Host,
  { actor, raw_key: secret }: IssuedKey,
  note: string | null,
): Promise<void> {
  const detail = `${secret}\n\n${joinSentences(messages.saveKey(), note)}`;
  if (await host.ask(messages.newKey({ user: actorName(actor) }), detail, { copy: messages.copyKey() }))
    await host.copy(secret);
}
