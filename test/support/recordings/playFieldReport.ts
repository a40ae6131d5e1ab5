import { readFileSync } from 'node:fs';
import { mock } from 'node:test';
import { HttpFailure } from '../../../src/http/httpFailure.ts';
import { referenceData } from '../referenceData.ts';
import { RecordedCluster } from './recordedCluster.ts';
import { recordingOf } from './recordingOf.ts';
import { type ReplayResult, replay } from './replay.ts';

/** Descriptions of publicly reported failures, with a stand-in for Proxmox that is independent of our simulator. */
export const fieldReports = referenceData('findings/0.6.0/field/');

/** The storages of a report, by name. */
export interface FieldDescription {
  readonly storages: Record<string, Record<string, unknown>>;
  readonly guests: Record<string, Record<string, unknown>>;
}

/**
 * Runs a whole aggregator against the first seven minutes of one report.
 *
 * @param vary changes the report first.
 */
export async function playFieldReport(
  name: string,
  onStep?: Parameters<typeof replay>[1],
  folder = fieldReports,
  vary: (description: FieldDescription) => unknown = () => undefined,
): Promise<ReplayResult> {
  const standIn = await import(new URL('serve.mjs', folder).href);
  const description = JSON.parse(readFileSync(new URL(`${name}.json`, folder), 'utf8'));
  vary(description);
  const hosts: string[] = description.endpoints ?? ['pve1'];
  const endpoints = hosts.map((host) => ({ host, user: 'monitor@pve!api' }));
  return replay({ ...recordingOf([]), durationMs: 420_000, endpoints }, onStep, (recording, clock) => {
    mock.method(Date, 'now', () => clock.now());
    const answer = standIn.cluster(recording.cluster, description);
    return Object.assign(new RecordedCluster(recording, clock), {
      async get(index: number, address: string, target: string) {
        const { pathname, searchParams } = new URL(target, 'http://node.invalid');
        const reply = answer(
          hosts[index],
          'GET',
          decodeURIComponent(pathname),
          Object.fromEntries(searchParams),
        );
        if (reply === undefined) throw new HttpFailure('connectionReset', address, 'socket hang up');
        if (reply.$http)
          throw new HttpFailure('httpError', address, reply.$reason, { httpStatus: reply.$http });
        return JSON.parse(JSON.stringify(reply.$data ?? reply));
      },
    });
  }).finally(() => mock.reset());
}
