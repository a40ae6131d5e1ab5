import { machineVersionOf } from '../../../../base/machineVersion.ts';
import { explain } from '../../../../contract/operate/findingCatalog.ts';
import { checkPlacement } from '../../../../ha/localResources/checkPlacement.ts';
import type { ClusterProbe } from '../../facts/cluster/clusterProbe.ts';
import { blocked, type CheckResult, warning } from '../findings/checkResult.ts';
import { checkMessages } from '../findings/findingMessages.ts';
import { preflightMessages } from './preflightMessages.ts';

/** Checks that a node can start a VM that inherits the setting `machine` from a template or a backup. */
export async function machineFindings(
  probe: ClusterProbe,
  node: string,
  machine: string | undefined,
): Promise<CheckResult[]> {
  const machineVersion = machineVersionOf(machine);
  if (machineVersion === undefined) return [];
  const target = { name: node, newestMachineVersion: await probe.newestMachineVersion(node) };
  const guest = { kind: 'qemu', requirements: { machineVersion } } as const;
  return checkPlacement({ mode: 'create', guest, source: null, target, nodes: [target] }).map(
    ({ level, text }) =>
      level === 'blocker'
        ? blocked('qemu_too_old', preflightMessages.vmCannotStart({ node, reason: text }), 'node')
        : warning('qemu_unknown', explain(checkMessages.machineUnchecked.finding(), text), 'node'),
  );
}
