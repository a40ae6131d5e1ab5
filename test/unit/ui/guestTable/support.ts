import assert from 'node:assert/strict';
import type { GridBlock, ToolbarBlock } from '../../../../src/contract/pages/page.ts';
import type { GuestScope } from '../../../../src/ui/guestTable/guestIndex.ts';
import { GuestTable } from '../../../../src/ui/guestTable/guestTable.ts';
import type { ModelFixture } from '../support.ts';

/** A visible guest table that is rebuilt after each change, as in a page. */
export class TableFixture {
  readonly table: GuestTable;
  /** The arguments of the commands that the table has run. */
  readonly commandArguments: unknown[] = [];
  readonly #fixture: ModelFixture;

  constructor(fixture: ModelFixture, scope: GuestScope = {}) {
    const { model, clock } = fixture;
    this.#fixture = fixture;
    const run = async (_command: string, argument: unknown) => void this.commandArguments.push(argument);
    this.table = new GuestTable({ model, clock, run, copy: async () => {} }, scope, () => this.grid);
    this.table.setVisible(true);
  }

  get grid(): GridBlock {
    const block = this.table.blocks(this.#fixture.clock.now())[1];
    assert.ok(block?.kind === 'grid');
    return block;
  }

  get toolbar(): ToolbarBlock {
    const [block] = this.table.blocks(this.#fixture.clock.now());
    assert.ok(block?.kind === 'toolbar');
    return block;
  }

  /** The VMIDs of the rows in view. */
  get vmids(): number[] {
    return this.grid.rows.map(({ id }) => Number(id.split('/')[1]));
  }

  /** Returns a cell's content as JSON. */
  cell(vmid: number, columnId: string): string {
    const { rows, columns } = this.grid;
    const row = rows.find(({ id }) => id.endsWith(`/${vmid}`));
    return JSON.stringify(row?.cells[columns.findIndex(({ id }) => id === columnId)]?.line);
  }

  send(control: string, value = ''): Promise<void> {
    return this.table.handle({ kind: 'input', name: `guests.${control}`, value });
  }

  /** Lets the pending changes and responses arrive. */
  async settle(forMs = 1_000): Promise<this> {
    this.table.blocks(this.#fixture.clock.now());
    await this.#fixture.clock.advance(forMs);
    return this;
  }
}
