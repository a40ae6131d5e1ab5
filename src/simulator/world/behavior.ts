import type { ServiceState } from '../../ha/haRecords.ts';
import type { ShutdownKind } from '../../ha/lrm.ts';
import type { DisarmMode, QdeviceState, RequestState } from './model.ts';

/** The interface through which the simulator advances and controls a cluster. */

/** A command that the simulation rejects. The message gives the reason. */
export class WorldCommandError extends Error {
  override readonly name = 'WorldCommandError';
}

/** Changes a simulated cluster over time and on command. Read routes never change it. */
export interface WorldBehavior {
  /** Advances the cluster to the given time. Called at least once per `timings.stepMs`. */
  step(nowMs: number): void;
  /** Cuts or restores the power of a node. */
  setNodePower(node: string, on: boolean, nowMs: number): void;
  /** Shuts a node down cleanly, stopping its HA daemons first. */
  shutDownNode(node: string, kind: ShutdownKind, nowMs: number): void;
  /** Isolates a node from the others, or reconnects it. */
  setNodeIsolated(node: string, isolated: boolean, nowMs: number): void;
  /** Enables or disables HA maintenance mode for a node. */
  setNodeMaintenance(node: string, enabled: boolean, nowMs: number): void;
  /** Sets the average CPU usage of a node's guests, as a fraction of their cores. */
  setNodeLoad(node: string, cpuRatio: number, nowMs: number): void;
  setQdevice(state: QdeviceState, nowMs: number): void;
  /** Moves a guest; HA-managed guests go through the HA stack as on a real cluster. */
  migrateGuest(vmid: number, target: string, nowMs: number): void;
  /** Ends a VM's process as the kernel does when its node is out of memory. No task records that. */
  killForMemory(vmid: number, nowMs: number): void;
  /** Starts a guest with a task, if it is stopped. */
  startStoppedGuest(vmid: number, nowMs: number): void;
  /** Whether HA or the simulation itself is starting, stopping or moving a guest. Tasks of API calls do not count. */
  isBusy(vmid: number): boolean;
  /** Cancels the guest job that runs as this task. Returns false if there is none. */
  cancelTask(upid: string, nowMs: number): boolean;
  /** Queues a move for the HA manager, which performs it later or drops it. */
  queueHaMove(command: 'migrate' | 'relocate', sid: string, target: string): void;
  /** Queues a command for the HA manager to stop a resource; it drops the command for a frozen one. */
  queueHaStop(sid: string, timeoutSeconds: number): void;
  /** Changes a resource's requested state, or forces its CRM state. */
  setHaResource(sid: string, change: { state?: RequestState; crmState?: ServiceState }, nowMs: number): void;
  /** Disarms the HA stack, on versions that support it. */
  disarm(mode: DisarmMode, nowMs: number): void;
  arm(nowMs: number): void;
}
