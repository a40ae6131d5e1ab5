import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { type AccessRecording, readAccessStore, signIn, startAccess } from './accessStore.ts';
import { extendRequests, openedVersions, restoreApprovedGuest, useStoreCopies } from './recordedRelease.ts';
import { findMissingValues, type RunningStore } from './runningStore.ts';

/** Sessions expire, and a new provider does not know their refresh tokens, so they are dated from now. */
function renewSessions(): string {
  const nowMs = Date.now();
  return `update sessions set created_at_ms = ${nowMs}, last_used_at_ms = ${nowMs}, confirmed_at_ms = ${nowMs}`;
}

for (const version of openedVersions) {
  const folder = path.join(import.meta.dirname, version, 'access');
  if (!existsSync(folder)) continue;

  describe(`the people and clients of release ${version}`, () => {
    for (const [kind, locate] of Object.entries(useStoreCopies(folder)))
      describe(`its ${kind} store`, () => {
        const { keys, sessions, request, contents }: AccessRecording = JSON.parse(
          readFileSync(path.join(folder, `${kind}.json`), 'utf8'),
        );
        let running: RunningStore;

        before(async () => {
          running = await startAccess(await locate(`${extendRequests}; ${renewSessions()}`), (simulator) =>
            restoreApprovedGuest(simulator, contents['deletion requests'][request.id]),
          );
        });
        after(() => running.stop());

        it('opens with all its data, and accepts only the sessions that had not ended', async () => {
          assert.deepEqual(findMissingValues(contents, await readAccessStore(running, keys, sessions)), []);
        });

        it("lets only a second person approve a person's request", async () => {
          const approve = async (headers: Record<string, string>): Promise<string> => {
            const response = await fetch(`${running.url}/intent/deletion-requests/${request.id}/approve`, {
              method: 'POST',
              headers,
              body: JSON.stringify(request.target),
            });
            const { state, reason } = JSON.parse(await response.text());
            return response.ok ? state : reason;
          };
          for (const headers of [
            sessions.requester,
            sessions.editor,
            { 'x-proxbox-api-key': keys.linked ?? '' },
          ])
            assert.equal(await approve(headers), 'self_approval_not_allowed');
          assert.equal(await approve(sessions.namesake), 'approved');
        });

        it('recognizes a person who signs in again, with their clusters', async () => {
          const browser = await signIn(running, 'namesake');
          const { actor, clusters } = (await browser.request('GET', '/me')).json();
          assert.equal(actor, contents.people.namesake?.actor);
          assert.deepEqual(clusters, ['lab']);
        });
      });
  });
}
