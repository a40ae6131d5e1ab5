import { clone as declared } from '../../../../contract/operate/guest/clone.ts';
import { HttpFailure } from '../../../../http/httpFailure.ts';
import { guestPath } from '../../intentCluster.ts';
import { rightsFindings } from '../../preflight/rightsFindings.ts';
import { ClusterProbe, readGuestConfig } from '../../probe/clusterProbe.ts';
import { isNumberFree } from '../../probe/guestNumber.ts';
import { identifyCloneTask } from '../../tasks/cloneTask.ts';
import { guestVerb, misfit } from '../guestVerb.ts';

export const clone = guestVerb(declared, {
  afterCancel: 'Check its storages for disks of the unfinished clone.',

  async isSo({ node, kind }, { name }, api, sent) {
    if (sent === null) return false;
    // Steps of release 0.2.0 did not store the new VMID.
    if (sent.newVmid === null) return sent.isConfirmed;
    if (await isNumberFree(api, sent.newVmid)) return false;
    try {
      const { values } = await readGuestConfig(api, node, kind, sent.newVmid);
      return sent.isConfirmed || (values.lock === undefined && (values.name ?? values.hostname) === name);
    } catch (error) {
      // The token may be allowed to create a guest that it cannot read, or the VMID belongs to a guest on another node.
      if (error instanceof HttpFailure && (error.code === 'forbidden' || error.code === 'httpError'))
        return sent.isConfirmed;
      throw error;
    }
  },

  identify: async (upids, { node, kind }, _options, api, { newVmid }) =>
    newVmid === null ? null : identifyCloneTask(api, { node, kind, vmid: newVmid }, upids),

  async obstacle(guest, { linked }, api) {
    const { node, kind, vmid } = guest;
    const unfit = misfit(declared, guest);
    if (unfit !== null) return unfit;
    if (linked === true && !guest.isTemplate)
      return {
        code: 'guest_is_no_template',
        message: `Only templates have linked clones; guest ${vmid} is none.`,
      };
    if (kind === 'lxc' && guest.status === 'running')
      return {
        code: 'guest_running',
        message: `Container ${vmid} is running, and Proxmox cannot clone a running container. Shut it down first.`,
      };
    const [{ values: standing }, newid] = await Promise.all([
      readGuestConfig(api, node, kind, vmid),
      api.get('/cluster/nextid'),
    ]);
    const path = `${guestPath(node, kind, vmid)}/clone`;
    const call = { method: 'POST', path, params: { newid: String(newid) }, standing } as const;
    const [lacking = null] = await rightsFindings(kind, [call], new ClusterProbe(api));
    return lacking;
  },

  more: async (_guest, _options, { reserveVmid }) => ({ newid: await reserveVmid() }),
});
