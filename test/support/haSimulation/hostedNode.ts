import type { Crm } from '../../../src/ha/crm.ts';
import type { Lrm, ShutdownKind } from '../../../src/ha/lrm.ts';
import type { DaemonEnvironment, SimulatedNode } from './daemonEnvironment.ts';

/** A simulated node with its daemons and its pending shutdown or restart. */
export interface HostedNode extends SimulatedNode {
  crm: Crm | null;
  lrm: Lrm | null;
  crmEnv: DaemonEnvironment | null;
  lrmEnv: DaemonEnvironment | null;
  crmClockSeconds: number;
  lrmClockSeconds: number;
  shutdown: ShutdownKind | null;
  isLrmRestarting: boolean;
  isCrmStopRequested: boolean;
}
