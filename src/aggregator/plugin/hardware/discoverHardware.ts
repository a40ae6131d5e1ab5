import { type AddressPolicy, findBlockingSetting } from '../../../netbox/addressPolicy.ts';
import type { NetBoxClient } from '../../netbox/netboxClient.ts';
import { isNetBoxFailure } from '../../netbox/read/listRows.ts';
import type { StageResult } from '../../serve/stream/stageStream.ts';
import { hardwareDiscoveryMessages } from './hardwareDiscoveryMessages.ts';
import { type NodeRecord, readCredential, readNodeRecords } from './nodeRecords.ts';
import { readHardware } from './readHardware.ts';
import { SshError, withSshSession } from './sshSession.ts';
import { type HardwareWriteOptions, HardwareWriter } from './writeHardware.ts';

/** Discovers the hardware of Proxmox nodes over SSH, and writes it to NetBox. */

export interface DiscoveryOptions extends HardwareWriteOptions {
  readonly client: NetBoxClient;
  /** NetBox's ID of the Proxmox endpoint whose nodes are discovered. */
  readonly endpointId: number;
  readonly addressPolicy: AddressPolicy;
  /** For NetBox's change log. */
  readonly message: string;
  readonly signal: AbortSignal;
}

const nodeTimeoutMs = 60_000;
const maxConcurrentNodes = 4;

/**
 * Reads the hardware of an endpoint's nodes over SSH and writes it to NetBox. Only nodes that have an SSH credential
 * in the plugin are contacted. Every failure becomes a warning and affects only its node.
 */
export async function discoverHardware(options: DiscoveryOptions): Promise<StageResult> {
  const result = {
    created: 0,
    updated: 0,
    deleted: 0,
    failed: [],
    hasFailed: false,
    warnings: [] as string[],
  };
  const { warnings } = result;
  try {
    const { nodes, skipped } = await readNodeRecords(options.client, options.endpointId);
    if (skipped.length > 0) warnings.push(hardwareDiscoveryMessages.skipped({ nodes: skipped.join(', ') }));
    const queue = [...nodes];
    const work = async (): Promise<void> => {
      for (let node = queue.shift(); node !== undefined; node = queue.shift()) {
        const writer = new HardwareWriter(options.client, options.message);
        const errors = await discoverNode(node, writer, options);
        for (const error of errors)
          warnings.push(hardwareDiscoveryMessages.failed({ node: node.name, reason: error }));
        warnings.push(...writer.warnings);
        result.created += writer.created;
        result.updated += writer.updated;
      }
    };
    await Promise.all(Array.from({ length: maxConcurrentNodes }, work));
  } catch (error) {
    if (!isNetBoxFailure(error)) throw error;
    warnings.push(hardwareDiscoveryMessages.nodesUnreadable({ reason: error.message }));
  }
  return result;
}

/** Discovers one node and returns its errors. */
async function discoverNode(
  node: NodeRecord,
  writer: HardwareWriter,
  options: DiscoveryOptions,
): Promise<readonly string[]> {
  const { host } = node;
  if (host === null) return [hardwareDiscoveryMessages.noAddress()];
  const setting = findBlockingSetting(options.addressPolicy, host);
  if (setting !== null) return [hardwareDiscoveryMessages.addressBlocked({ host, setting })];
  try {
    const credential = await readCredential(options.client, node);
    if (credential === null) return [hardwareDiscoveryMessages.credentialUnavailable()];
    const {
      username,
      port,
      password,
      private_key: privateKey,
      known_host_fingerprint: fingerprint,
    } = credential;
    const hardware = await withSshSession(
      { host, port, username, fingerprint, privateKey, password },
      AbortSignal.any([options.signal, AbortSignal.timeout(nodeTimeoutMs)]),
      (run) =>
        readHardware(run, {
          usesSudo: credential.sudo_required,
          nicNames: node.interfaces.map(({ name }) => name),
        }),
    );
    await writer.save(node, hardware, options);
    return hardware.errors;
  } catch (error) {
    if (error instanceof SshError)
      return [hardwareDiscoveryMessages.sshFailed({ host, reason: error.message })];
    if (isNetBoxFailure(error))
      return [hardwareDiscoveryMessages.netboxFailed({ reason: error.message.replace(/\.$/, '') })];
    throw error;
  }
}
