import type { AlarmKind } from '../../../src/domain/alarms/alarmKinds.ts';
import type { backupServerKinds, serverKinds } from '../../../src/domain/alarms/kinds/serverKinds.ts';
import type { Scenario } from './scenario.ts';
import { attentionScenarios } from './scenarios/attentionScenarios.ts';
import { backupScenarios } from './scenarios/backupScenarios.ts';
import { backupServerScenarios } from './scenarios/backupServerScenarios.ts';
import { cephScenarios } from './scenarios/cephScenarios.ts';
import { guestScenarios } from './scenarios/guestScenarios.ts';
import { haScenarios } from './scenarios/haScenarios.ts';
import { monitoringScenarios } from './scenarios/monitoringScenarios.ts';
import { nodeScenarios } from './scenarios/nodeScenarios.ts';
import { replicationScenarios } from './scenarios/replicationScenarios.ts';
import { serverScenarios } from './scenarios/serverScenarios.ts';
import { storageScenarios } from './scenarios/storageScenarios.ts';

type Kind = AlarmKind | keyof typeof serverKinds | keyof typeof backupServerKinds;

/** The scenario of every kind of alarm. A kind without one does not compile. */
export const scenarioTable: Readonly<Record<Kind, Scenario>> = {
  ...haScenarios,
  ...nodeScenarios,
  ...guestScenarios,
  ...storageScenarios,
  ...cephScenarios,
  ...replicationScenarios,
  ...backupScenarios,
  ...monitoringScenarios,
  ...backupServerScenarios,
  ...serverScenarios,
  ...attentionScenarios,
};
