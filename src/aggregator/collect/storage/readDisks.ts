import { forEachBounded } from '../../../base/forEachBounded.ts';
import { alarmKeyOf } from '../../../contract/model/storage/diskCondition.ts';
import {
  type DiskHealth,
  type FlaggedDisk,
  wornOutPercent,
} from '../../../contract/model/storage/diskHealth.ts';
import { orNull } from '../../../http/orNull.ts';
import { pveApi } from '../../../pve/api/pveApi.ts';
import { smartStatus } from '../../../pve/nodeDisks.ts';
import { findDefect, type SmartReport } from '../../../pve/smartReport.ts';
import { lifeLeftOf, reportedLifeLeft } from '../../../pve/ssdWear.ts';
import type { ClusterApiClient } from '../clusterApiClient.ts';
import { collectMessages } from '../collectMessages.ts';

const listTimeoutMs = 30_000;
/** Proxmox gives `smartctl` ten seconds. */
const smartTimeoutMs = 15_000;
/** How long a failed disk that has vanished is reported. Nothing shows whether it died or was removed on purpose. */
const maxMissingMs = 7 * 86_400_000;

type Row = Awaited<ReturnType<typeof pveApi.disks.readAll>>[number];

/**
 * Reads the health of a node's physical disks. Only those that need attention are listed, because a node's record is
 * sent with every update. Rejects with `HttpFailure`.
 */
export async function readDisks(
  get: ClusterApiClient['get'],
  node: string,
  isSmartOff: boolean,
  previous: readonly FlaggedDisk[],
  nowMs: number,
): Promise<NonNullable<DiskHealth['disks']>> {
  const rows = await pveApi.disks.readAll(
    get,
    { node, skipsmart: isSmartOff ? 1 : undefined },
    listTimeoutMs,
  );
  const reports = new Map<string, SmartReport | null>();
  const detailed = rows.filter(({ health }) => smartStatus(health) === 'passed');
  // Each request occupies one of the node's three privileged workers.
  await forEachBounded(detailed, 2, async ({ devpath: disk }) => {
    reports.set(disk, await orNull(pveApi.smart.read(get, { node, disk }, smartTimeoutMs)));
  });
  const flagged: FlaggedDisk[] = [];
  const percents: number[] = [];
  const correctedLife: Record<string, number | null> = {};
  let unknownCount = 0;
  for (const row of rows) {
    const report = reports.get(row.devpath);
    const last = previous.find((disk) => isSameDisk(disk, row, rows));
    const disk = judgeDisk(row, report, last);
    const { path, smartFailure, lifeLeftPercent } = disk;
    if (lifeLeftPercent !== null) percents.push(lifeLeftPercent);
    if (lifeLeftPercent !== reportedLifeLeft(row.wearout)) correctedLife[path] = lifeLeftPercent;
    if (smartFailure === null && isInconclusive(row, report)) unknownCount += 1;
    if (smartFailure === null && (lifeLeftPercent ?? 100) > wornOutPercent) continue;
    const isPathTaken = previous.some((other) => alarmKeyOf(other) === path);
    const newKey = isPathTaken ? `${path}#${row.serial?.replace(/\W/g, '')}` : path;
    const alarmKey = last === undefined ? newKey : alarmKeyOf(last);
    if (smartFailure !== null) disk.diskCount = last?.diskCount ?? rows.length;
    flagged.push(alarmKey === path ? disk : { ...disk, alarmKey });
  }
  const missing = findMissing(previous, rows, nowMs);
  return {
    count: rows.length + missing.length,
    unknownCount,
    minLifeLeftPercent: percents.length === 0 ? null : Math.min(...percents),
    ...(Object.keys(correctedLife).length > 0 && { correctedLife }),
    flagged: [...flagged, ...missing],
  };
}

/** Returns the failed disks that have left the list without a replacement. */
function findMissing(previous: readonly FlaggedDisk[], rows: readonly Row[], nowMs: number): FlaggedDisk[] {
  return previous
    .filter((disk) => rows.length < (disk.diskCount ?? 0) && !rows.some((row) => isSameDisk(disk, row, rows)))
    .map((disk) => ({ ...disk, missingSinceMs: disk.missingSinceMs ?? nowMs }))
    .filter(({ missingSinceMs }) => nowMs - missingSinceMs < maxMissingMs);
}

/** Paths can change with a reboot. Some USB enclosures report one serial number for all of their disks. */
function isSameDisk(disk: FlaggedDisk, { devpath, serial }: Row, rows: readonly Row[]): boolean {
  const areKnown = [serial, disk.serial].every((text) => text && text !== 'unknown');
  const isUnique = rows.filter((row) => row.serial === serial).length === 1;
  return areKnown && isUnique ? disk.serial === serial : disk.path === devpath;
}

function isInconclusive({ health }: Row, report: SmartReport | null | undefined): boolean {
  return smartStatus(health) === 'unknown' || report === null;
}

/** @param report `null` if it could not be read, and `undefined` if it was not requested. */
function judgeDisk(
  row: Row,
  report: SmartReport | null | undefined,
  last: FlaggedDisk | undefined,
): FlaggedDisk {
  const { devpath: path, model, serial, health } = row;
  const defect = report ? findDefect(report, row.type === 'hdd') : null;
  const defectText = defect && collectMessages[defect.kind]({ count: defect.count });
  // A dying disk often stops responding to `smartctl`, so an unknown result does not replace the last one.
  const kept = isInconclusive(row, report) ? last : undefined;
  // NVMe and SCSI define their wear figures. That of a SATA disk is credible only together with its attributes.
  const isUnconfirmed = report === null && health === 'PASSED' && !path.startsWith('/dev/nvme');
  const lifeLeft = isUnconfirmed ? null : lifeLeftOf(row, report?.attributes ?? []);
  const wasContradicted = lifeLeft === null && row.wearout !== null && kept === undefined;
  return {
    path,
    model,
    serial,
    smartFailure: smartStatus(health) === 'failed' ? health : (defectText ?? kept?.smartFailure ?? null),
    lifeLeftPercent: wasContradicted ? null : (lifeLeft ?? last?.lifeLeftPercent ?? null),
  };
}
