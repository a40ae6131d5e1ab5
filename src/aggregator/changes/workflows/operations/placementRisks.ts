import type { Finding } from '../../../../contract/operate/finding.ts';
import { type ExplainedFinding, explain } from '../../../../contract/operate/findingCatalog.ts';
import type { PlacementFinding, PlacementTopic } from '../../../../ha/localResources/placementQuery.ts';
import { checkMessages as messages } from '../../checks/findings/findingMessages.ts';

const risks: Readonly<Partial<Record<PlacementTopic, { finding(): Finding }>>> = {
  volumeUse: messages.targetData,
  replicaData: messages.targetData,
  storageSpace: messages.targetSpace,
  memory: messages.targetMemory,
  cpu: messages.targetCpu,
  qemu: messages.targetCpu,
  vcpus: messages.targetCpu,
  obstacle: messages.targetLacks,
  storage: messages.targetLacks,
  storageState: messages.targetLacks,
  storageContent: messages.targetLacks,
  localFile: messages.targetLacks,
  hostPath: messages.targetLacks,
  device: messages.targetLacks,
  mapping: messages.targetLacks,
  bridge: messages.targetLacks,
};

/** Ranks a warning or an unknown about the target of a migration. */
export function toTargetFinding({ level, topic, text }: PlacementFinding): ExplainedFinding {
  const format = level === 'unknown' ? messages.targetUnchecked : (risks[topic] ?? messages.targetRisk);
  return explain(format.finding(), text);
}
