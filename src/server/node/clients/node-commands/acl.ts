/** ACL WHOAMI | USERS: the only user is `default`, who may do everything. */
import { upperCase } from '../../../../base/resp/upper-case.js';
import { immediately, type NodeBehaviour } from '../context/node-command.js';

export const acl: NodeBehaviour = {
  inTransaction: true,
  run: immediately((_client, [, subcommand = '']) =>
    upperCase(subcommand) === 'WHOAMI' ? 'default' : ['default'],
  ),
};
