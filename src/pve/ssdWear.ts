import { rawCount, type SmartAttribute } from './smartReport.ts';

/*
 * For a SATA SSD, Proxmox reports the normalized value of the first wear attribute that it finds. Depending on the
 * firmware, that value counts down, counts up, wraps around or never changes, so it is compared with the other figures.
 */

/** The attributes that state a percentage of the disk's life. */
const lifePattern =
  /SSD_Life_Left|Lifetime_(?:Left|Remain|Used)|Life_Remain|Remaining_Lifetime_Perc|Perc_Rated_Life_Used/;
/** The attributes whose names `smartctl` also assigns to unrelated counters of disks that it does not know. */
const indicatorPattern = /Media_Wearout_Indicator|Wear_Leveling_Count|Perc_Write\/Erase_Ct_BC/;
const eraseCountPattern =
  /^(?:Average_Erase_Count|Avg_Erase_Count|Ave_Block-Erase_Count|Wear_Leveling_Count)$/;
/** Flash memory is rated for at least this many erase cycles. */
const minRatedCycles = 300;

/** Returns Proxmox's figure for the remaining endurance from 0 to 100, or `null` if it is not a percentage. */
export function reportedLifeLeft(wearout: number | null): number | null {
  return wearout === null || wearout > 100 ? null : Math.max(0, wearout);
}

/** Returns the remaining write endurance from 0 to 100, or `null` if no figure is credible. */
export function lifeLeftOf(
  { wearout, size }: Readonly<Record<'wearout' | 'size', number | null>>,
  attributes: readonly SmartAttribute[],
): number | null {
  const candidates = attributes.filter(({ name }) => lifePattern.test(name) || indicatorPattern.test(name));
  if (candidates.length === 0) return reportedLifeLeft(wearout);
  const cycles = eraseCycles(attributes, size);
  const percents = candidates.flatMap((attribute) => readLifeLeft(attribute, cycles) ?? []);
  return percents.length === 0 ? null : Math.max(0, Math.min(...percents));
}

/** Returns how often the whole disk has been overwritten, or `null` if it does not report that. */
function eraseCycles(attributes: readonly SmartAttribute[], sizeBytes: number | null): number | null {
  const counts = attributes.filter(({ name }) => eraseCountPattern.test(name)).map(rawCount);
  const written = attributes.find(({ name }) => /^(?:Lifetime|Host)_Writes_GiB$/.test(name));
  if (sizeBytes) counts.push((rawCount(written) * 1024 ** 3) / sizeBytes);
  const known = counts.filter(Number.isFinite);
  return known.length === 0 ? null : Math.max(...known);
}

function readLifeLeft(attribute: SmartAttribute, cycles: number | null): number | null {
  const { name, value, threshold } = attribute;
  const raw = rawCount(attribute);
  const isPlausible = (percentLeft: number): boolean =>
    cycles !== null && cycles >= minRatedCycles * (1 - percentLeft / 100);
  if (value === null) return null;
  // In this format, the first byte is the percentage used, whichever way the normalized value counts.
  if (name === 'Media_Wearout_Indicator' && /^0x[\da-f]{12}$/.test(attribute.raw ?? ''))
    return 100 - Math.floor(raw / 2 ** 40);
  if (hasWrapped(name, value, raw)) return 0;
  if (value > 100 || (value === 0 && !threshold && indicatorPattern.test(name))) return null;
  if (value === 0 && raw === 0 && !threshold && cycles !== null && !isPlausible(0)) return null;
  if (name === 'Remaining_Lifetime_Perc' && value === 100 && raw <= 100) return isPlausible(raw) ? raw : null;
  // One value is the life left and the other the life used. A threshold shows that the normalized one counts down.
  const isAmbiguous = !threshold && value < raw && Math.abs(value + raw - 100) <= 1;
  if (!isAmbiguous || isPlausible(value)) return value;
  return cycles === null ? null : Math.min(100, raw);
}

/** Beyond the rated endurance, the life left is negative, and wraps around in its one byte. The raw value confirms that. */
function hasWrapped(name: string, value: number, raw: number): boolean {
  const isRawUsed = lifePattern.test(name) && raw > 100 && raw < 1_000 && (value + raw) % 256 === 100;
  // A field that is not implemented can have all bits set, so -1 needs a name that is certain.
  const isRawLeft =
    value > 100 &&
    (value < 255 || lifePattern.test(name)) &&
    [16, 32, 48].some((bits) => raw - 2 ** bits === value - 256);
  return (isRawUsed && value !== 100) || isRawLeft;
}
