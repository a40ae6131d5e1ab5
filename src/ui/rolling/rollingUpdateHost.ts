import type { RollingPreview } from '../../contract/rolling/rollingPreview.ts';
import type { RollingUpdate } from '../../contract/rolling/rollingUpdate.ts';
import type { ChangesPoller } from '../changes/changesPoller.ts';

/** The editor services that the pages of a rolling update need. */

/** A shell command for a node. */
export interface ShellRequest {
  readonly clusterId: string;
  readonly node: string;
  readonly command: string;
  /** `ssh` uses a local terminal, and `console` the node's shell through Proxmox. */
  readonly via: 'ssh' | 'console';
}

/** What the pages of a rolling update need from the editor. Promises reject with errors that can be shown to the user. */
export interface RollingUpdateHost {
  readonly poller: Pick<ChangesPoller, 'snapshot' | 'connection' | 'refresh'>;
  /** Whether a terminal can be opened on the user's machine. */
  readonly hasTerminal: boolean;
  /** Asks for confirmation and starts the run. Resolves to `null` if the user declines. */
  start(clusterId: string, preview: RollingPreview): Promise<RollingUpdate | null>;
  /** Asks whether to cancel a run or to skip its current step. */
  confirm(action: 'cancel' | 'skip', run: RollingUpdate, clusterName: string): Promise<boolean>;
  /** Offers to enable write access to a read-only cluster. Resolves to whether the user may now operate its nodes. */
  checkAccess(clusterId: string): Promise<boolean>;
  /** Opens a terminal with the command typed but not run. */
  openShell(request: ShellRequest): Promise<void>;
}
