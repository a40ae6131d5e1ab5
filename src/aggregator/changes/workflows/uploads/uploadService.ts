import { createScopedClock } from '../../../../base/clock.ts';
import { uploadValidationMessages } from '../../../../contract/operate/optionValidationMessages.ts';
import { type UploadRequest, uploadKindOf } from '../../../../contract/operate/uploads.ts';
import { ChangeRejectedError } from '../../facts/changeRejectedError.ts';
import type { IntentCluster } from '../../facts/clusterAccess.ts';
import type { IntentActor } from '../../facts/intentActor.ts';
import { requireWrites } from '../../facts/intentSettings.ts';
import { requirePermission } from '../approvals/requestGuards.ts';
import { planUpload, requireSpace, requireWritableTarget } from './checkUpload.ts';
import { uploadMessages as messages } from './uploadMessages.ts';
import { toRejection, type UploadDependencies, UploadSession } from './uploadSession.ts';

/** The maximum number of simultaneous uploads of one aggregator. */
export const maxUploads = 8;

/** How long the result of an upload can be read. The journal keeps it afterward. */
const resultRetentionMs = 10 * 60_000;

/** Starts uploads, and keeps those of this process. They are not stored, because Proxmox cannot resume one. */
export class UploadService {
  readonly #dependencies: UploadDependencies;
  readonly #clock: ReturnType<typeof createScopedClock>;
  readonly #sessions = new Map<string, UploadSession>();

  constructor(dependencies: UploadDependencies) {
    this.#clock = createScopedClock(dependencies.clock);
    this.#dependencies = { ...dependencies, clock: this.#clock };
  }

  /** Whether an upload is in progress. */
  get hasActive(): boolean {
    return [...this.#sessions.values()].some(({ isActive }) => isActive);
  }

  /** Checks and journals an upload, which then waits for its parts. Rejects with {@link ChangeRejectedError}. */
  async start(cluster: IntentCluster, actor: IntentActor, request: UploadRequest): Promise<UploadSession> {
    const kind = uploadKindOf(request.filename);
    if (kind === null)
      throw new ChangeRejectedError(422, 'invalid_name', uploadValidationMessages.invalidName());
    requirePermission(actor, kind.permission);
    requireWrites(await this.#dependencies.settings(), cluster);
    try {
      const session: UploadSession = new UploadSession({
        ...this.#dependencies,
        cluster,
        actor,
        permission: kind.permission,
        plan: await planUpload(cluster.api, request, kind),
        checksum: request.checksum,
        onEnd: () => this.#clock.setTimeout(() => this.#sessions.delete(session.id), resultRetentionMs),
      });
      await requireWritableTarget(cluster.api, session.plan);
      await this.#admit(cluster, session);
      return session;
    } catch (error) {
      throw toRejection(error) ?? error;
    }
  }

  /** Returns an upload of this key or person. Throws a 404 {@link ChangeRejectedError}. */
  find(id: string, ownerId: string): UploadSession {
    const session = this.#sessions.get(id);
    if (session?.ownerId !== ownerId)
      throw new ChangeRejectedError(404, 'upload_unknown', messages.notFound());
    return session;
  }

  /** Ends all uploads, and resolves when that has been journaled. */
  async dispose(): Promise<void> {
    this.#clock.dispose();
    await Promise.all([...this.#sessions.values()].map((session) => session.interrupt()));
  }

  /** Registers a session before its space is checked, so that simultaneous uploads count each other. */
  async #admit({ api, key }: IntentCluster, session: UploadSession): Promise<void> {
    const active = [...this.#sessions.values()].filter(({ isActive }) => isActive);
    if (active.length >= maxUploads)
      throw new ChangeRejectedError(503, 'too_many_uploads', messages.tooMany({ count: active.length }));
    this.#sessions.set(session.id, session);
    try {
      await requireSpace(api, session.plan, [
        session,
        ...active.filter(({ clusterKey }) => clusterKey === key),
      ]);
      await session.begin();
    } catch (error) {
      this.#sessions.delete(session.id);
      throw error;
    }
  }
}
