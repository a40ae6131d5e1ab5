import { joinSentences } from '../../../../base/text.ts';
import { permissionParams } from '../../../../contract/access/permissionMessages.ts';
import { privilegeNames, rightsOfOperation } from '../../../../contract/config/accessLevels.ts';
import { noPool } from '../../../../contract/operate/guest/setPool.ts';
import type { OperationStep } from '../../../../contract/operate/operationRoutes.ts';
import { type OperationName, operations } from '../../../../contract/operate/operations.ts';
import { requiredPrivileges } from '../../../../contract/operate/privileges.ts';
import { preflightMessages } from '../../checks/feasibility/preflightMessages.ts';
import { missingPrivilegeFindings } from '../../checks/feasibility/privilegeFindings.ts';
import { blocked, type CheckResult } from '../../checks/findings/checkResult.ts';
import { readTokenFacts } from '../../facts/access/checkAccess.ts';
import { findUnmetPrivileges } from '../../facts/access/tokenPrivileges.ts';
import { changeServiceMessages } from '../../facts/changeServiceMessages.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import type { IntentActor } from '../../facts/intentActor.ts';
import { operationByName } from './operationRegistry.ts';
import { operationStepMessages } from './operationStepMessages.ts';

/** Checks the permissions, privileges and pools of steps whose guests may not exist yet. Privileges on a guest need its VMID. */
export async function accessFindings(
  steps: readonly OperationStep[],
  probe: ClusterProbe,
  {
    actor,
    kind,
    creationPool,
  }: {
    readonly actor: IntentActor;
    readonly kind?: 'qemu' | 'lxc';
    /** The pool that the guest of these steps is created in, and whose privileges it will have. */
    readonly creationPool?: string | undefined;
  },
): Promise<CheckResult[]> {
  const findings = new Map<string, CheckResult>();
  for (const { operation, vmid = null, node = null, options } of steps) {
    const permission = findMissingPermission(operation, actor, kind);
    const requirements = requiredPrivileges(operation, { vmid, node }, options)
      .filter(({ path }) => path !== '/vms' && (operation !== 'set_pool' || creationPool === undefined))
      .map(({ privileges, path }) => ({
        privileges,
        paths: [
          path,
          ...(creationPool !== undefined && path === `/vms/${vmid}` ? [`/pool/${creationPool}`] : []),
        ] as const,
        purpose: preflightMessages.forOperation(),
      }));
    const found =
      permission === undefined
        ? await missingPrivilegeFindings(requirements, probe)
        : [
            blocked(
              'permission_missing',
              changeServiceMessages.permissionMissing(permissionParams(permission)),
            ),
          ];
    for (const finding of found) findings.set(finding.message, finding);
    const pool = options?.pool;
    if (typeof pool === 'string' && pool !== noPool && (await probe.pools())?.includes(pool) === false)
      findings.set(pool, blocked('pool_unknown', operationStepMessages.poolUnknown({ pool }), 'pool'));
  }
  return [...findings.values()];
}

/** Returns a permission that an operation needs and the caller lacks. */
export function findMissingPermission(
  name: OperationName,
  actor: IntentActor,
  kind?: 'qemu' | 'lxc' | null,
): string | undefined {
  const extra = kind ? operationByName(name).extraPermission?.({ kind }) : undefined;
  return [operations[name].permission, extra].find((needed) => needed && !actor.has(needed));
}

/** Checks the token's privileges for one step. */
export function stepPrivilegeFindings(
  name: OperationName,
  subject: Parameters<typeof requiredPrivileges>[1],
  options: unknown,
  probe: ClusterProbe,
): Promise<CheckResult[]> {
  const requirements = requiredPrivileges(name, subject, options).map(
    ({ privileges, path, otherPath = path }) => ({
      privileges,
      paths: [path, otherPath] as const,
      purpose: preflightMessages.forOperation(),
    }),
  );
  return missingPrivilegeFindings(requirements, probe);
}

/** Refuses a step for which the token lacks a privilege. It also names those that only later checks would find. */
export async function findPrivilegeBlocker(
  ...[name, subject, options, probe]: Parameters<typeof stepPrivilegeFindings>
): Promise<CheckResult | null> {
  const [first, ...others] = await stepPrivilegeFindings(name, subject, options, probe);
  if (first === undefined) return null;
  const checked = requiredPrivileges(name, subject, options).flatMap(({ privileges }) => privileges);
  const token = await readTokenFacts(probe);
  const later = privilegeNames(
    token === null ? [] : findUnmetPrivileges(rightsOfOperation(name).privileges, token),
  )
    .filter((privilege) => !checked.includes(privilege))
    .join(', ');
  const sentences = [first, ...others].map(({ message }) => message);
  return {
    ...first,
    message: joinSentences(
      ...sentences,
      later === '' ? null : preflightMessages.alsoLacks({ privileges: later }),
    ),
  };
}
