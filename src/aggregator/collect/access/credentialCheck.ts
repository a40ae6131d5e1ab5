import type { HealthChecks } from '../../../contract/model/healthChecks.ts';
import { expiryWarningMs } from '../../../domain/alarms/rules/backupAndCertificateAlarms.ts';
import { orNull } from '../../../http/orNull.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import type { BackgroundCheck, CheckGap, CheckInput, CheckOptions } from '../checks/check.ts';
import { missingPrivilegeCause, readGaps } from '../checks/check.ts';
import { checkMessages } from '../checks/checkMessages.ts';
import { KeyedPoller } from '../polling/keyedPoller.ts';

const clusterKey = 'cluster';
const intervalsMs = { valid: 60 * 60_000, expiring: 2 * 60_000 };

/** Reads when the aggregator's tokens expire. A token also stops working when its user expires. */
export class CredentialCheck implements BackgroundCheck {
  readonly #poller: KeyedPoller<HealthChecks['credentials']>;
  readonly #keys: readonly string[];

  /** @param users the user names and token IDs of the cluster's endpoints. */
  constructor({ get, ...options }: CheckOptions, users: readonly string[]) {
    const ids = [...new Set(users.flatMap((id) => [id, id.replace(/![^!@]*$/, '')]))];
    this.#keys = ids.length === 0 ? [] : [clusterKey];
    this.#poller = new KeyedPoller({
      ...options,
      read: async () => {
        const expirations = await pveApi.expirations.read(get, { full: 1 });
        const credentials = ids.flatMap((id) => {
          const expiresMs = expirations.get(id);
          if (expiresMs === undefined) throw new Error(checkMessages.userHidden({ id }));
          return expiresMs === 0 ? [] : { id, expiresMs };
        });
        const limit = credentials.some(isToken) ? await readExtensionLimit(get) : null;
        return credentials.map((each) =>
          limit !== null && isToken(each) ? { ...each, maxExtensionSeconds: limit } : each,
        );
      },
      intervalMs: (credentials) =>
        credentials.some(({ expiresMs }) => expiresMs - options.clock.now() <= expiryWarningMs)
          ? intervalsMs.expiring
          : intervalsMs.valid,
    });
  }

  get credentials(): HealthChecks['credentials'] {
    return this.#poller.value(clusterKey) ?? [];
  }

  update(): Promise<void> {
    return this.#poller.readDue(this.#keys);
  }

  gaps(input: CheckInput): CheckGap[] {
    const gaps = this.#keys.flatMap((key) => readGaps('credential', this.#poller.resultOf(key)?.error));
    if (input.mayHave('/access/groups', 'Sys.Audit')) return gaps;
    return gaps.map((gap) =>
      gap.cause === 'failed' ? { ...gap, cause: missingPrivilegeCause(input) } : gap,
    );
  }
}

function isToken({ id }: { readonly id: string }): boolean {
  return id.includes('!');
}

/** Returns `null` without a known policy. The expiration date is worth an alarm even if this read fails. */
async function readExtensionLimit(get: CheckOptions['get']): Promise<number | null> {
  const policy = (await orNull(pveApi.options.read(get)))?.tokens;
  return policy?.allowsExtension === false ? 0 : (policy?.maxLifetimeSeconds ?? null);
}
