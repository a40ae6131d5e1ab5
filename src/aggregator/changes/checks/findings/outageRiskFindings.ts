import type { OutageRisk } from '../../../../contract/model/nodeOutage.ts';
import { type ExplainedFinding, explain } from '../../../../contract/operate/findingCatalog.ts';
import { checkMessages as messages } from './findingMessages.ts';

const formats = {
  quorum: { certain: messages.losesQuorum, possible: messages.quorumUnchecked },
  ceph_io: { certain: messages.blocksCeph, possible: messages.cephUnchecked },
  ceph_health: { certain: messages.cephUnhealthy, possible: messages.cephUnhealthy },
  migration: { certain: messages.breaksMigration, possible: messages.migrationsUnchecked },
  unknown: { certain: messages.unsafePowerOff, possible: messages.unsafePowerOff },
} as const satisfies Record<OutageRisk['kind'], unknown>;

/** Ranks a risk of powering off a node by the kind that a caller must accept. */
export function toRiskFinding({ kind, certain, text }: OutageRisk): ExplainedFinding {
  return { ...explain(formats[kind][certain ? 'certain' : 'possible'].finding(), text), risk: kind };
}
