import type { Guest } from '../../../contract/model/guests/guest.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import { isDisconnected, parseGuestConfig } from '../../../pve/guestConfig.ts';
import { toGuestIdentity } from '../../../pve/guestIdentity.ts';
import type { RecoveredGuest } from '../../store/repositories/recoveryRepository.ts';
import type { BackgroundCheck, CheckGap, CheckInput, CheckOptions } from '../checks/check.ts';
import { KeyedPoller } from '../polling/keyedPoller.ts';
import { isOriginalIn } from '../vmids/recoveredGuests.ts';
import type { FleetIdentities } from './fleetIdentities.ts';

const intervalMs = 30_000;
const retiredIntervalMs = 10 * 60_000;

/** `harmless`: another guest has the VMID, or the original has no connected network device left. */
type Settings = 'harmless' | 'startsAtBoot' | 'staysOff';

/** Finds the guests that run or will start by themselves, although their recovered copy is running. */
export class OriginalCheck implements BackgroundCheck {
  vmids: number[] = [];
  /** Those of {@link vmids} whose copy may be down. A retirement leaves them alone. */
  withUnknownCopy: number[] = [];
  /** All originals whose copy is running, or was to stay stopped. The set is replaced when it changes. */
  replaced: ReadonlySet<number> = new Set();
  /** Those of {@link replaced} that were last read without Start at boot. */
  stayingOff: number[] = [];
  /** The copies that were last seen stopped or deleted. After a failback, their host is usually powered off. */
  idleCopies = new Set<string>();
  /** Reads the cluster's guests that were recovered elsewhere. */
  readRecovered: () => Promise<readonly RecoveredGuest[]> = async () => [];
  readonly #options: CheckOptions;
  readonly #fleet: FleetIdentities;
  readonly #recovered: KeyedPoller<readonly RecoveredGuest[]>;
  /** By recovery, because a guest that is harmless for one can become the original of the next. */
  readonly #settings: KeyedPoller<Settings>;
  readonly #suspects = new Map<string, readonly [Guest, RecoveredGuest]>();

  constructor(options: CheckOptions, fleet: FleetIdentities) {
    this.#options = options;
    this.#fleet = fleet;
    const polling = { clock: options.clock, changed: () => undefined, maxRetryMs: intervalMs };
    this.#recovered = new KeyedPoller({
      ...polling,
      intervalMs: () => intervalMs,
      read: () => this.readRecovered(),
    });
    this.#settings = new KeyedPoller({
      ...polling,
      intervalMs: (_settings, key) =>
        this.vmids.includes(this.#suspects.get(key)?.[0].vmid ?? 0) ? intervalMs : retiredIntervalMs,
      read: (key) => this.#read(key),
    });
  }

  update({ records }: CheckInput): Promise<void> {
    // A slow store must not delay the other checks.
    void this.#recovered.readDue(['']);
    const recovered = this.#recovered.value('');
    this.#suspects.clear();
    if (recovered === null) return Promise.resolve();
    this.idleCopies = new Set(recovered.filter((original) => this.#isCopyIdle(original)).map(copyKeyOf));
    const replaced = recovered.filter(
      (original) => this.#isReplaced(original, records.guests) ?? this.replaced.has(original.vmid),
    );
    if (replaced.length !== this.replaced.size || replaced.some(({ vmid }) => !this.replaced.has(vmid)))
      this.replaced = new Set(replaced.map(({ vmid }) => vmid));
    this.stayingOff = replaced
      .filter((original) => {
        const settings = this.#settings.value(copyKeyOf(original));
        return settings === null ? this.stayingOff.includes(original.vmid) : settings === 'staysOff';
      })
      .map(({ vmid }) => vmid);
    const returned = replaced
      .filter((original) => !this.idleCopies.has(copyKeyOf(original)))
      .filter((original) => this.#isActive(original, records) ?? this.vmids.includes(original.vmid));
    this.vmids = returned.map(({ vmid }) => vmid);
    this.withUnknownCopy = returned
      .filter(
        ({ recovery, newVmid }) =>
          this.#fleet.isRunning({ cluster: recovery.target, vmid: newVmid }) !== true,
      )
      .map(({ vmid }) => vmid);
    return this.#settings.readDue([...this.#suspects.keys()]);
  }

  /** Returns none, because a finding stays until it is disproved. */
  gaps(): CheckGap[] {
    return [];
  }

  #isCopyIdle(original: RecoveredGuest): boolean {
    const copy = { cluster: original.recovery.target, vmid: original.newVmid };
    const isRunning = this.#fleet.isRunning(copy) ?? this.#fleet.wasLastRunning(copy);
    // A copy that its node has taken down was not stopped on purpose, and may be about to start.
    const isUnknown =
      isRunning === null || (!isRunning && this.#fleet.isInOutage(copy, this.#options.clock.now()));
    return isUnknown ? this.idleCopies.has(copyKeyOf(original)) : !isRunning;
  }

  /** Returns `null` if that is not known. */
  #isReplaced(original: RecoveredGuest, guests: readonly Guest[]): boolean | null {
    const { vmid, newVmid, recovery, identity } = original;
    const copy = { cluster: recovery.target, vmid: newVmid };
    const guest = guests.find((other) => other.vmid === vmid);
    const areBothIdle = !original.start && guest?.status === 'stopped' && this.#fleet.isListed(copy);
    if (
      (this.idleCopies.has(copyKeyOf(original)) && !areBothIdle) ||
      this.#fleet.isOtherGuest(copy, identity)
    )
      return false;
    const own = { cluster: recovery.source, vmid };
    if (this.#fleet.isRunning(own) === null) {
      // The configuration of a guest on a lost node cannot be read.
      const isOriginal =
        guest?.kind === original.kind &&
        original.hasVanished !== true &&
        this.#settings.value(copyKeyOf(original)) !== 'harmless' &&
        !this.#fleet.isOtherGuest(own, original.originalIdentity);
      return isOriginal && this.#fleet.isRunning(copy) === true ? true : null;
    }
    if (guest?.kind !== original.kind) return false;
    this.#suspects.set(copyKeyOf(original), [guest, original]);
    const settings = this.#settings.value(copyKeyOf(original));
    return settings && settings !== 'harmless';
  }

  /** Whether an original runs or will start; `null` if that is not known. */
  #isActive(original: RecoveredGuest, { resources }: CheckInput['records']): boolean | null {
    const [guest] = this.#suspects.get(copyKeyOf(original)) ?? [];
    const settings = this.#settings.value(copyKeyOf(original));
    if (guest === undefined || settings === null) return null;
    if (guest.status === 'running' || settings === 'startsAtBoot') return true;
    if (resources.some((row) => row.vmid === original.vmid && row.requestState === 'started')) return true;
    return guest.haManaged === 'unknown' ? null : false;
  }

  async #read(key: string): Promise<Settings | null> {
    const [guest, original] = this.#suspects.get(key) ?? [];
    if (guest?.node == null || original === undefined) return null;
    const { kind, vmid } = original;
    const config = parseGuestConfig(
      await pveApi.guestConfig.read(this.#options.get, { node: guest.node, kind, vmid }),
    );
    if (config.digest === null) return null;
    if (isDisconnected(config.nics) || !isOriginalIn(original, { identity: toGuestIdentity(config) }))
      return 'harmless';
    return config.values.onboot === '1' ? 'startsAtBoot' : 'staysOff';
  }
}

function copyKeyOf({ recovery, newVmid }: RecoveredGuest): string {
  return `${recovery.runUuid} ${newVmid}`;
}
