import { defineMessages } from '../base/messageCatalog.ts';

/** Help texts of the aggregator's command line. */
export const cliHelpMessages = defineMessages('cliHelp', {
  help: 'show this help',
  config: 'configuration file (YAML or JSON)',

  serve:
    'Polls Proxmox VE clusters and serves their quorum and high availability state. With a store configured, it also plans and applies changes, and records approval requests and the audit journal.',
  port: 'port to listen on, or 0 for a free port (default: listen.port, or {port})',
  host: 'address to listen on (default: listen.host, or {host}); without tls, any other address exposes plain HTTP to the network',
  publicUrl: 'URL of the TLS reverse proxy, such as https://aggregator.example.net',
  allowedHost: 'additional host name to accept (repeatable)',
  logLevel: 'one of {levels} (default: info)',
  embedded:
    'read one JSON line with "config" and "apiKey" from standard input, listen on a free loopback port, and exit once standard input closes and active runs have finished',
  version: 'print the version',
  manual: 'Manual: {file}\nA running aggregator also serves it at /ui/manual/.',
  commandsHeading: 'Commands (each has its own --help):',
  keysSummary: 'manage API keys',
  syncSummary: 'sync Proxmox to NetBox once',
  serveOutput:
    'When the server is ready, it prints one JSON line to standard output:\n{example}\nLogs are written to standard error as JSON lines. SIGHUP reloads the configuration.',

  keys: 'Manages the API keys in the store. You do not need to stop the aggregator.',
  action: 'one of the actions below',
  actor: 'owner of the new key (bootstrap, create)',
  roles: 'comma-separated roles for the new key: {roles} (bootstrap, create)',
  permissions: 'comma-separated permissions for the new key (bootstrap, create)',
  clusters: 'comma-separated clusters that the new key is limited to (create; default: all)',
  label: 'label for the new key (bootstrap, create)',
  expiresInDays: 'lifetime of the new key (create)',
  id: 'ID of the key (rotate, revoke, confirm)',
  allSuspendedKeys: 'select all suspended keys (confirm)',
  allowLastAdminKey: 'allow revoking the last admin key (revoke)',
  actionsHeading: 'Actions:',
  list: 'list all keys',
  bootstrap: 'create the first key (default permissions: view,admin); works only once',
  create: 'create another key; the secret is shown only once',
  rotate: "replace a key's secret; the old one stops working immediately",
  revoke: 'revoke a key permanently',
  confirm: 'accept a key again that a restore of the store has suspended',
  permissionList:
    'Permissions: {permissions}\nEvery key needs "view", because the other permissions do not work without it.',

  sync: 'Compares Proxmox with the configured NetBox and writes the differences to NetBox.',
  dryRun: 'show the differences without writing them',
  cluster: 'sync only this cluster (repeatable)',
  adopt:
    'link this guest, node, cluster or address to the matching object that was entered manually in NetBox (repeatable); use NAME=ID to choose the object, NAME=new to create a new one, or "all" to accept every match',
  sweep:
    'mark guests that no longer exist in Proxmox as decommissioning; CODE is printed by a dry run and applies only to the guests listed there',
  delete: 'with --sweep, delete the guests that were already marked',
  branch: 'write to this netbox-branching branch, creating it if necessary',
  wait: 'if another sync to this NetBox instance is running, wait for it',
  timeout: 'stop after this time (default: {seconds}); the next run continues from there',
  json: 'print the result as one JSON document',
  jsonLines: 'print one JSON document per line',
  exitCodes:
    'Exit codes:\n  0  NetBox is up to date, or the dry run succeeded\n  1  the sync failed\n  2  invalid arguments or configuration\n  3  incomplete: data could not be read, NetBox rejected objects, or a match needs --adopt\n  4  timed out\n  5  another sync is running',
});
