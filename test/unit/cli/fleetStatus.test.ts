import assert from 'node:assert/strict';
import { type FleetData, toFleetStatus } from '../../../src/cli/status/fleetStatus.ts';
import { statusLines } from '../../../src/cli/status/statusLines.ts';
import type { FleetAlarm } from '../../../src/contract/model/alarms/fleetAlarm.ts';
import {
  buildError,
  buildFleet,
  buildSection,
  type ClusterOverrides,
  joinFleets,
} from '../../support/fleetBuilders.ts';

function alarm(severity: FleetAlarm['severity'], change: Partial<FleetAlarm> = {}): FleetAlarm {
  return {
    id: 'any',
    kind: 'any',
    severity,
    cluster: 'east',
    subject: 'east',
    summary: 'summary',
    explanation: '',
    nextStep: '',
    guests: [],
    sinceMs: 0,
    acknowledgement: null,
    ...change,
  };
}

function reading(alarms: readonly FleetAlarm[], west: ClusterOverrides = {}): FleetData {
  return { ...joinFleets(buildFleet('east'), buildFleet('west', west)), alarms };
}

const stateOf = (fleet: FleetData, names: readonly string[] = []) => toFleetStatus(fleet, names).state;

describe('the status for a monitoring system', () => {
  it('follows the most severe alarm, even if it is acknowledged', () => {
    const acknowledgement = { by: 'eva', atMs: 1, comment: null, expiresAtMs: null };
    assert.equal(stateOf(reading([alarm('info')])), 'ok');
    assert.equal(stateOf(reading([alarm('warning', { cluster: null })])), 'warning');
    assert.equal(stateOf(reading([alarm('warning'), alarm('critical', { acknowledgement })])), 'critical');
  });

  it('is unknown for missing data, unless an alarm is critical', () => {
    const gaps: ClusterOverrides[] = [
      { freshness: { error: buildError() } },
      { freshness: { lastSuccessMs: null } },
      { sections: { resources: buildSection({ state: 'failed', error: buildError() }) } },
      { quorum: { state: 'unknown' } },
      { missingReadPrivileges: [{ part: 'guests', extent: 'all', privilege: 'VM.Audit', path: '/vms' }] },
    ];
    for (const gap of gaps) {
      assert.equal(stateOf(reading([alarm('warning')], gap)), 'unknown');
      assert.equal(stateOf(reading([alarm('critical')], gap)), 'critical');
      assert.equal(stateOf(reading([], gap), ['east']), 'ok');
    }
    assert.equal(stateOf({ clusters: [], nodes: [], guests: [], alarms: [] }), 'unknown');
  });

  it('keeps names from adding lines or performance data', () => {
    const guests = [{ vmid: 100, name: 'a|b=1\nOK: fine' }];
    const [summary, ...details] = statusLines(toFleetStatus(reading([alarm('critical', { guests })]), []));
    assert.match(summary ?? '', /^CRITICAL: [^|]+\| critical=1 warning=0 info=0 unknown_clusters=0$/);
    for (const line of details) assert.doesNotMatch(line, /[|\n]/);
  });
});
