import { formatNameList } from '../../../../base/format.ts';
import { joinSentences } from '../../../../base/text.ts';
import { grantCommands } from '../../../../contract/config/pveumCommands.ts';
import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';
import { operations } from '../../../../contract/operate/operations.ts';
import type { RecoveryPlan } from '../../../../contract/operate/recovery.ts';
import { missingPrivilegeFindings } from '../../checks/feasibility/privilegeFindings.ts';
import type { CheckResult } from '../../checks/findings/checkResult.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { IntentActor } from '../../facts/intentActor.ts';
import { stepPrivilegeFindings } from '../operations/accessFindings.ts';
import { operationByName } from '../operations/operationRegistry.ts';
import { guestRecoveryMessages as messages } from './guestRecoveryMessages.ts';

const maxPaths = 2;

/** Collects the rights that the steps of one preview lack, so that the user can grant them all at once. */
export class MissingRights {
  readonly #actor: IntentActor;
  readonly #probe: ClusterProbe;
  readonly #permissions = new Set<string>();
  readonly #pathsByPrivilege = new Map<string, Set<string>>();

  constructor(actor: IntentActor, probe: ClusterProbe) {
    this.#actor = actor;
    this.#probe = probe;
  }

  /** Records and returns the permissions and privileges that these steps of one guest lack. */
  async check(
    steps: readonly Pick<OperationStep, 'operation' | 'options'>[],
    guest: { readonly vmid: number; readonly node: string | null; readonly kind: 'qemu' | 'lxc' },
  ): Promise<string[]> {
    const names: string[] = [];
    for (const { operation, options } of steps) {
      const extra = operationByName(operation).extraPermission?.(guest);
      for (const permission of [operations[operation].permission, extra]) {
        if (permission === undefined || this.#actor.has(permission)) continue;
        this.#permissions.add(permission);
        names.push(permission);
      }
      names.push(...this.add(await stepPrivilegeFindings(operation, guest, options, this.#probe)));
    }
    return [...new Set(names)];
  }

  /** Records and returns those of the privileges that the token lacks on a path. */
  async checkPath(path: string, ...names: readonly string[]): Promise<string[]> {
    const requirements = names.map((name) => ({ privileges: [name], paths: [path] as const, purpose: '' }));
    return this.add(await missingPrivilegeFindings(requirements, this.#probe));
  }

  /** Records and returns the privileges that findings name. */
  add(findings: readonly CheckResult[]): string[] {
    const privileges = findings.flatMap(({ privilege }) => privilege ?? []);
    for (const { name, path } of privileges)
      this.#pathsByPrivilege.set(name, (this.#pathsByPrivilege.get(name) ?? new Set<string>()).add(path));
    return [...new Set(privileges.map(({ name }) => name))];
  }

  /** Names all that was recorded, with the commands that grant the privileges to these tokens. */
  describe(tokenIds: readonly string[]): RecoveryPlan['missing_rights'] {
    const privileges = [...this.#pathsByPrivilege.keys()].sort();
    const permissions = [...this.#permissions].sort();
    if (privileges.length + permissions.length === 0) return undefined;
    const commands =
      grantCommands([...new Set(tokenIds)], privileges)
        ?.trimEnd()
        .split('\n') ?? [];
    const withPaths = [...this.#pathsByPrivilege].map(
      ([name, paths]) => `${name} (${formatNameList([...paths], maxPaths)})`,
    );
    const grant =
      commands.length > 0
        ? messages.grantWithCommands({ privileges: privileges.join(', ') })
        : messages.grantManually({ privileges: withPaths.join(', ') });
    const text = joinSentences(
      permissions.length > 0 ? messages.permissionsMissing({ permissions: permissions.join(', ') }) : null,
      privileges.length > 0 ? grant : null,
    );
    return { text, commands, privileges, permissions };
  }
}
