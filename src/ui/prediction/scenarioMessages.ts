import { defineMessages } from '../../base/messageCatalog.ts';

/** The names of the scenarios of What If. */
export const scenarioMessages = defineMessages('whatIfScenario', {
  scenario: 'Scenario',
  select: 'Select the node, storage or cluster that fails',
  failure: 'Node failure',
  maintenance: 'Maintenance of {node}',
  wholeCluster: 'Loss of the whole cluster',
  wholeNode: 'Loss of the whole node',
  node: 'Loss of {node} with its disks',
  storage: 'Loss of storage {storage}',
  server: 'Loss of backup server {server}',
});
