import { ClusterSim } from '../support/haSimulation/clusterSim.ts';
import { readScenario } from '../support/haSimulation/scenario.ts';
import type { Figure } from './figure.ts';

const nodes = 5;
const services = 50;
/** The length of one simulation run in virtual seconds. A day takes several runs. */
const runSeconds = 10_000;
const daySeconds = 24 * 3600;

/** Measures the simulation of one day of a five-node cluster with occasional node failures. */
export async function measureHaEngine(): Promise<Figure[]> {
  const names = Array.from({ length: nodes }, (_, index) => `node${index + 1}`);
  const scenario = readScenario({
    hardware_status: Object.fromEntries(names.map((name) => [name, { power: 'off', network: 'off' }])),
    manager_status: {},
    service_config: Object.fromEntries(
      Array.from({ length: services }, (_, index) => [
        `vm:${100 + index}`,
        { node: names[index % nodes], state: 'started' },
      ]),
    ),
    cmdlist: [
      names.map((name) => `power ${name} on`),
      ...Array.from({ length: 90 }, (_, index) => [
        index % 2 === 0
          ? `network ${names[(index / 2) % nodes]} off`
          : `power ${names[((index - 1) / 2) % nodes]} on`,
      ]),
    ],
  });
  const start = performance.now();
  let seconds = 0;
  while (seconds < daySeconds) {
    const sim = new ClusterSim(scenario);
    sim.run();
    if (sim.nowSeconds < runSeconds / 2) throw new Error(`the run ended after ${sim.nowSeconds} s`);
    seconds += sim.nowSeconds;
  }
  return [
    {
      name: `24 hours of ${nodes} nodes with ${services} HA services, simulated`,
      value: (performance.now() - start) / 1000,
      unit: 's',
      goal: 5,
    },
  ];
}
