import assert from 'node:assert/strict';
import { FleetIdMap } from '../../../../src/domain/model/fleetIdMap.ts';

describe('a map of fleet ids', () => {
  const ids = ['guest:a.prod/100', 'guest:a.lab/100', 'storage:a.łódź/pve1/local', 'cluster:a.prod', '/', ''];

  it('finds, lists and deletes ids of any form', () => {
    const map = new FleetIdMap<number>();
    for (const [index, id] of ids.entries()) map.set(id, index);
    assert.deepEqual(
      ids.map((id) => map.get(id)),
      [...ids.keys()],
    );
    assert.deepEqual([...map].map(([id]) => id).sort(), ids.toSorted());
    for (const [id] of map) if (id !== ids[0]) map.delete(id);
    assert.deepEqual(
      ids.filter((id) => map.has(id)),
      [ids[0]],
    );
  });
});
