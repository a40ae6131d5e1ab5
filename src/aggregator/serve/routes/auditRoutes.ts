import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { auditRoutes } from '../../../contract/intent/audit.ts';
import { authorize, wholeFleet } from '../../identity/authorize.ts';
import { exportCsv, exportJson, withoutCommands } from '../../store/audit/auditExport.ts';
import type { AuditJournal } from '../../store/audit/auditJournal.ts';
import type { AuditRow } from '../../store/database/schema.ts';
import type { RouteRegistrar } from '../routeRegistrar.ts';
import { identityOf } from './identityRoutes.ts';

/** Registers the routes for listing, verifying and exporting the audit journal. */
export function registerAuditRoutes(registrar: RouteRegistrar, audit: AuditJournal): void {
  registrar.route(auditRoutes.audit, async ({ query }, request) => {
    const { entries, nextBefore } = await audit.list({ ...query, clusters: identityOf(request).clusters });
    return { entries, next_before: nextBefore };
  });

  registrar.route(auditRoutes.auditVerify, () => audit.verify());

  registrar.route(auditRoutes.auditExport, async ({ query }, request, reply) => {
    const { format, ...filter } = query;
    const pages = audit.pages({ ...filter, clusters: identityOf(request).clusters });
    // Read the first page before sending anything, so that a store failure becomes a proper error response.
    const first = await pages.next();
    // Only unchanged rows can be verified outside the store.
    const toShown = authorize(identityOf(request), 'admin', wholeFleet)
      ? (rows: readonly AuditRow[]) => rows
      : withoutCommands;
    const all = async function* () {
      if (first.done === true) return;
      yield toShown(first.value);
      for await (const rows of pages) yield toShown(rows);
    };
    reply.hijack();
    reply.raw.writeHead(200, {
      'content-type': format === 'csv' ? 'text/csv; charset=utf-8' : 'application/json; charset=utf-8',
      'content-disposition': `attachment; filename="audit.${format}"`,
      'cache-control': 'no-store',
      'x-content-type-options': 'nosniff',
    });
    // A client disconnect needs no handling. A store failure truncates the response, which the client can detect.
    await pipeline(Readable.from(format === 'csv' ? exportCsv(all()) : exportJson(all())), reply.raw).catch(
      () => undefined,
    );
  });
}
