import { type SimulatorOptions, startSimulator } from '../../../src/simulator/simulator.ts';
import { access, eventually, setConnections } from './access.ts';

export type SimulatorConnection = Awaited<ReturnType<typeof connectSimulator>>;

/**
 * Starts a simulator in this process, stores its secret, and returns a connection setting for it. It runs at five
 * times real speed, because nodes otherwise report guest status every 10s and detect a failure after 8s. It also
 * skips the 3s delay for a rejected token.
 */
export async function connectSimulator(id: string, options: SimulatorOptions = {}) {
  const simulator = await startSimulator({
    noActivity: true,
    clusters: ['lab'],
    speed: 5,
    unauthorizedDelayMs: 0,
    ...options,
  });
  const { services } = await access();
  const setting = {
    id,
    name: id,
    kind: 'proxmox',
    enabled: true,
    clusters: simulator.clusters.map((cluster) => {
      const url = new URL(cluster.url);
      return {
        name: cluster.name,
        endpoints: [
          { host: url.hostname, port: Number(url.port), verifySsl: true, fingerprint: cluster.fingerprint },
        ],
      };
    }),
  };
  const tokens = Object.fromEntries(simulator.clusters.map(({ name, token }) => [name, token]));
  await services.secrets.store(id, { kind: 'proxmox', tokens });
  return { simulator, setting, tokens };
}

/** Makes a simulator the only connection and waits until its clusters are loaded. */
export async function showSimulator(simulated: SimulatorConnection): Promise<void> {
  const { services } = await access();
  await setConnections([simulated.setting]);
  for (const { name } of simulated.simulator.clusters) {
    const id = `cluster:${simulated.setting.id}.${name}`;
    await eventually(
      `${id} to be loaded`,
      // The guest list can arrive after the quorum, and the tree is updated in batches, after the model.
      () =>
        services.model.cluster(id)?.quorum.state === 'quorate' &&
        services.model.cluster(id)?.sections.resources.state !== 'notLoaded' &&
        services.tree.children(null).includes(id) &&
        services.tree.children(id).length > (services.model.index(id).ids.ha.size > 0 ? 2 : 1)
          ? true
          : undefined,
      () => ({
        cluster: services.model.cluster(id)?.quorum.state,
        states: services.model.connections.map(({ connection }) => connection.state),
      }),
    );
  }
}
