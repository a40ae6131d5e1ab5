import { DatabaseSync } from 'node:sqlite';
import { AuditJournal } from '../../../../src/aggregator/store/audit/auditJournal.ts';
import { approvalRequestRepository } from '../../../../src/aggregator/store/repositories/approvalRequestRepository.ts';
import type { IntentStore } from '../../../../src/aggregator/store/repositories/intentStore.ts';
import { planRepository } from '../../../../src/aggregator/store/repositories/planRepository.ts';
import { restoreTestRepository } from '../../../../src/aggregator/store/repositories/restoreTestRepository.ts';
import { rollingRepository } from '../../../../src/aggregator/store/repositories/rollingRepository.ts';
import { runRepository } from '../../../../src/aggregator/store/repositories/runRepository.ts';
import { migrate } from '../../../../src/aggregator/store/schema/migrations.ts';
import { createQueryBuilder } from '../../../../src/aggregator/store/sqliteStore.ts';
import type { Clock } from '../../../../src/base/clock.ts';
import { FakeClock } from '../../../support/fakeClock.ts';

/** An empty, migrated database. Tests need hundreds, and copying is faster than migrating. */
const empty = await (async () => {
  const database = new DatabaseSync(':memory:');
  await migrate(createQueryBuilder(database), 'sqlite');
  return database.serialize();
})();

function openEmpty(): DatabaseSync {
  const database = new DatabaseSync(':memory:');
  database.deserialize(empty);
  return database;
}

/** The intent store on in-memory SQLite. It outlives the processes of a test. */
export class MemoryStore implements IntentStore {
  readonly #leaseOwners = new Map<string, string>();
  readonly leases: IntentStore['leases'] = {
    isHeld: async (name) => this.#leaseOwners.has(name),
    release: async (name) => void this.#leaseOwners.delete(name),
    claim: async (name, owner) => {
      if (!this.#leaseOwners.has(name)) this.#leaseOwners.set(name, owner);
      return this.#leaseOwners.get(name) === owner;
    },
  };
  readonly #db = createQueryBuilder(openEmpty());
  readonly plans = planRepository(this.#db);
  readonly runs = runRepository(this.#db, (text) => text);
  readonly rolling = rollingRepository(this.#db);
  readonly restoreTests = restoreTestRepository(this.#db);
  readonly approvalRequests = approvalRequestRepository(this.#db, (text) => text);
}

interface Entry {
  readonly actor: string;
  readonly action: string;
  readonly target: string;
  /** `null` while the entry is open. */
  readonly result: string | null;
}

/** The audit log on in-memory SQLite, with access to its entries. */
export class MemoryJournal extends AuditJournal {
  readonly #database: DatabaseSync;

  constructor(clock: Clock = new FakeClock()) {
    const database = openEmpty();
    super({ db: createQueryBuilder(database), dialect: 'sqlite', clock, secrets: [] });
    this.#database = database;
  }

  /** Makes all further writes fail. */
  fail(): void {
    this.#database.exec(
      "create trigger full before insert on audit begin select raise(abort, 'disk full'); end",
    );
  }

  get entries(): Entry[] {
    const rows = this.#database.prepare(`
      select a.actor, a.action, a.target, e.result from audit a
      left join audit e on e.entry_id = a.entry_id and e.phase = 'end' where a.phase = 'begin' order by a.seq`);
    return rows.all() as unknown as Entry[];
  }

  /** Actor, action, target and result of each entry. */
  get lines(): string[] {
    return this.entries.map(({ actor, action, target, result }) => `${actor} ${action} ${target} ${result}`);
  }
}
