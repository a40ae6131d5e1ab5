import { type Kysely, sql } from 'kysely';

/**
 * Adds the issuers of an approver's key and the suspension of keys, and applies the stricter two-person rule to the
 * approvals that are still open.
 *
 * @param hadStrictApprovals whether `approvals.strict` has overridden a stored permission for self-approval.
 */
export async function twoPeople(db: Kysely<unknown>, hadStrictApprovals: boolean): Promise<void> {
  await db.schema.alterTable('keys').addColumn('suspended_at_ms', 'bigint').execute();
  await db.schema.alterTable('deletion_requests').addColumn('approver_issuers_json', 'text').execute();
  const { rows } = await sql<{ id: number; issuer: string | null }>`
    select id, key_made_by as issuer from deletion_requests join deletion_history on request_id = id
    where state in ('approved', 'executing') and from_state = 'pending' and to_state = 'approved'
    order by seq`.execute(db);
  for (const { id, issuer } of rows) {
    const issuers = JSON.stringify(issuer === null ? [] : [issuer]);
    await sql`update deletion_requests set approver_issuers_json = ${issuers} where id = ${id}`.execute(db);
  }
  // These approvals were never read from NetBox. Without their credential, the execution withdraws them.
  await sql`
    update deletion_requests set approved_material = null
    where state = 'approved' and authorizer like '% - approved there'`.execute(db);
  if (hadStrictApprovals)
    await sql`
      update settings set value_json = 'false'
      where name = 'intent_apply_authorization_self_approve_allowed'`.execute(db);
}
