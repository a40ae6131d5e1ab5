import { defineMessages } from '../../base/messageCatalog.ts';

/** Diagnostics, hovers and template comments for intent documents. */
export const intentEditorMessages = defineMessages('intentEditor', {
  emptyDocument: 'The document is empty. It must contain "version: 1", "cluster" and "guests".',
  duplicateVmid: 'VMID {vmid} is already used in this document. Each guest can have only one entry.',
  duplicateName: '{name} appears twice. Remove one entry.',
  groupsAndRules: 'A cluster has either HA groups (Proxmox VE 8) or HA rules (9). Remove one list.',
  resourceNotManaged:
    '{sid} is in this rule, but its own entry deletes it, removes it from HA or has the other guest type.',
  secondNodeRule: '{sid} is already in the node affinity rule {rule}. A guest can be in only one.',
  togetherAndApart: '{sids} cannot be kept both together and apart. Change this rule or {rule}.',
  tooManyInTotal: 'A document can have {max} guests, groups and rules in total. Split it.',
  firstEntry: 'First entry with this VMID',

  theDocument: 'The document',
  theGuest: 'The guest entry',
  missing: '{field} is required.',
  missingChoice: '{field} is required and must be {values}.',
  emptyValue: '{field} is empty. Enter a value or remove the line.',
  invalidChoice: '{field} must be {values}.',
  alternatives: '{values} or {last}',
  expectedString: '{field} must be a string. Put numbers in quotes.',
  expectedNumber: '{field} must be a number.',
  expectedInteger: '{field} must be an integer.',
  expectedBoolean: '{field} must be true or false.',
  quotedNumber: '{field} must be a number. Remove the quotes around it.',
  quotedBoolean: '{field} must be true or false. Remove the quotes around it.',
  expectedList: '{field} must be a list.',
  expectedMapping: '{field} must be a mapping of keys to values.',
  expectedType: '{field} must be of type {type}.',
  invalid: '{field} is not valid.',
  invalidWithReason: '{field} is not valid: {reason}.',
  tooSmall: '{field} must be at least {limit}.',
  tooFewCharacters: '{field} must have at least {limit} {limit:character|characters}.',
  tooFewEntries: '{field} must have at least {limit} {limit:entry|entries}.',
  tooBig: '{field} must be at most {limit}.',
  tooManyCharacters: '{field} must have at most {limit} {limit:character|characters}.',
  tooManyEntries: '{field} must have at most {limit} {limit:entry|entries}.',
  looksLikeBytes: 'The value appears to be in bytes, but the unit is {unit}. Did you mean {value}?',
  passwordKey:
    '"{key}" is not allowed because documents are shared and stored. Name a secret in the password_secret field of the entry, or use cloud_init.ssh_keys.',
  rootOnlyKey: '"{key}" is not allowed because only root@pam can set it. Run "{command}" on the node.',
  rawContainerKey:
    '"{key}" is not allowed because the API cannot set it. Add it to /etc/pve/lxc/VMID.conf on the node.',
  excludedKey: '"{key}" is not a field of documents. {reason}',
  useMakeTemplate:
    '"template" names the template to clone. To turn a new guest into a template, use "make_template: true".',
  inlineUserData:
    'Proxmox accepts no inline user data. Specify a snippet, such as vendor=local:snippets/x.yaml.',
  vmidOrName: 'The entry needs "vmid" or "name".',
  resourceUnknown:
    '"{name}" must be the name of exactly one guest in this document, or a resource such as vm:101.',
  proxmoxKey: '"{key}" is the name in Proxmox. In a document, use {fields}.',
  useReset: 'To return {field} to its default, write "reset: [{field}]" instead.',
  unknownKeyForOperation: 'Unknown key "{key}" for op "{op}".',
  unknownKey: 'Unknown key "{key}".',

  requiredType: 'required, {type}',
  typeInteger: 'integer',
  typeNumber: 'number',
  typeString: 'string',
  typeBoolean: 'boolean',
  typeList: 'list',
  typeMapping: 'mapping',
  typeUnion: 'multiple types',
  typeWithRange: '{type}, {min} to {max}',
  typeWithLength: '{type}, {min} to {max} characters',
  operationDescription: 'The operation to perform on the guest.',

  newDocumentComment:
    'Guests to create, update or delete on one cluster. Nothing changes until you apply the plan.',
  updateComment: 'Update a guest. Omitted settings are left unchanged.',
  deleteComment: 'Request a deletion. The guest is not deleted until the request is approved.',
  editGuestComment:
    'Edit or uncomment the settings to change, then create a plan. Nothing changes until you apply it.',
  coresComment: 'per socket',
  disksComment: 'disks can be enlarged, even while the guest is running',
});
