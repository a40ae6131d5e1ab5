import { taskFromPath } from '../routes/tasks.ts';
import { requirePrivileges, type WriteRoute } from './writeContext.ts';

/** `DELETE /nodes/{node}/tasks/{upid}`: stops a task. Callers need no privilege for their own tasks. */
export const stopTaskRoute: WriteRoute = {
  method: 'DELETE',
  template: '/nodes/{node}/tasks/{upid}',
  rules: {},
  handle(context) {
    const task = taskFromPath(context);
    if (task.user !== context.user)
      requirePrivileges(context, { path: '/nodes/{node}', privileges: ['Sys.Modify'] });
    const { live, view } = context;
    if (!live.workers.stop(task.upid, view.nowMs)) live.behavior.cancelTask(task.upid, view.nowMs);
    return null;
  },
};
