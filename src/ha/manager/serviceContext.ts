import type { JobResult, ServiceConfig, ServiceRecord } from '../haRecords.ts';
import type { Round } from './round.ts';

/** The context for processing one service in a manager round. */
export interface ServiceContext {
  readonly round: Round;
  readonly sid: string;
  readonly record: ServiceRecord;
  readonly config: ServiceConfig;
  readonly result: JobResult | undefined;
}
