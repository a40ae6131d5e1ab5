import { formatAge, formatBytes, formatDuration, formatPercent } from '../../../base/format.ts';
import { joinSentences } from '../../../base/text.ts';
import { longTimeoutMs } from '../../../client/apiCaller.ts';
import { queryRoutes } from '../../../contract/fleet/queryRoutes.ts';
import { routes } from '../../../contract/fleet/routes.ts';
import { guestLabel } from '../../../contract/guestName.ts';
import { guestStateSchema } from '../../../contract/model/fleetQueries.ts';
import { type GuestFacts, guestReplicationSchema } from '../../../contract/model/guests/guestFacts.ts';
import { toWire } from '../../../contract/wireNames.ts';
import { guestBackupState } from '../../../domain/states/backupStates.ts';
import { replicationStates } from '../../../ui/guest/guestFactsPart.ts';
import { commonMessages } from '../../../ui/text/commonMessages.ts';
import { defineCommand, withCluster } from '../common/operatorCommand.ts';
import { operatorMessages as messages } from '../common/operatorMessages.ts';
import { printResult, reportGaps } from '../common/output.ts';
import { tableLines } from '../common/table.ts';
import { resolveGuest } from '../common/targets.ts';

/** Shows the state, addresses, backups, snapshots and configuration of one guest. */
export const showCommand = defineCommand(
  (command) => withCluster(command).argument('<GUEST>', messages.guestArgument()),
  async (server, [name = ''], options) => {
    const guest = await resolveGuest(server, name, options.cluster);
    const { cluster, vmid } = guest;
    const request = { params: { cluster, vmid }, timeoutMs: longTimeoutMs };
    const [detail, facts, { guests }, { clusters }] = await Promise.all([
      server.call(routes.guestDetail, request),
      server.call(routes.guestFacts, request),
      server.call(routes.fleetBackups, { query: { cluster, vmid }, timeoutMs: longTimeoutMs }),
      server.call(queryRoutes.summary, { query: { cluster } }),
    ]);
    const { config, status } = detail;
    const backup = guests[0]?.backup ?? guest.backup;
    const addresses = facts.nics.flatMap((nic) => nic.addresses ?? []);
    const snapshots = detail.snapshots?.map((snapshot) => snapshot.name) ?? null;
    const json = {
      ...(toWire(guestStateSchema, { ...guest, backup }) as object),
      addresses,
      snapshots,
      config,
      replications: facts.replications?.map((job) => toWire(guestReplicationSchema, job)) ?? null,
      performance: detail.performance ?? null,
    };
    printResult(options, json, () => {
      const backupState = guestBackupState({ backup, intended: guests[0]?.intended });
      const usage = guest.state === 'running' ? status : null;
      const values = [
        joinSentences(`${guest.label}.`, guest.explanation, guest.nextStep),
        cluster,
        guest.node,
        detail.resource?.state,
        guest.pool,
        guest.tags.join(' '),
        addresses.join(' '),
        usage?.uptimeSeconds == null ? null : formatDuration(usage.uptimeSeconds * 1000),
        usage?.cpuRatio == null ? null : formatPercent(usage.cpuRatio),
        usage?.memoryBytes == null ? null : formatBytes(usage.memoryBytes),
        detail.performance?.summary,
        joinSentences(`${backupState.label}.`, backupState.explanation),
        describeReplication(facts),
        snapshots?.join(' '),
      ];
      const rows = messages
        .guestFacts()
        .split(',')
        .flatMap((label, index) => (values[index] ? [[label, values[index]]] : []));
      return [
        guestLabel(guest),
        ...tableLines(',', rows).slice(1),
        '',
        ...tableLines(messages.configColumns(), Object.entries(config ?? {})),
      ];
    });
    return reportGaps(
      clusters,
      guest.state === 'unknown' && messages.unknownGuests({ count: 1 }),
      ...new Set([detail.configError, detail.snapshotsError].map((error) => error?.message ?? false)),
    );
  },
);

function describeReplication(facts: GuestFacts): string | undefined {
  const { replicationError, serverTimeMs } = facts;
  const formatAgo = (seconds: number): string =>
    commonMessages.ago({ age: formatAge(serverTimeMs - seconds * 1000) });
  const jobs = replicationStates(facts, formatAgo)?.map(({ job, state: { label, tone, explanation } }) => {
    return joinSentences(
      messages.replicationJob({ id: job.id, target: job.target, state: label }),
      tone === 'ok' ? null : explanation,
    );
  });
  return jobs?.join(' ') ?? replicationError?.message;
}
