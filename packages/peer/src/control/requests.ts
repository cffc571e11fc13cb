/** Checks the form of a request to the control socket. The agent checks the values. */
import { quote } from '@hearsay/common/control-characters';
import { isObject } from '@hearsay/common/protocol/agent-message';
import { failure, type Result, success } from '@hearsay/common/result';
import type { Method, Methods } from './protocol.js';

export type Request = { [M in Method]: { method: M; params: Methods[M]['params'] } }[Method];

type ParameterType = 'string' | 'number' | 'object';

const parameters: { [M in Method]: Record<keyof Methods[M]['params'], ParameterType> } = {
  ping: {},
  members: {},
  publish: { text: 'string', base64: 'string', topic: 'string', timeoutMs: 'number' },
  ask: { text: 'string', tags: 'object', timeoutMs: 'number' },
  setTags: { tags: 'object' },
  monitor: {},
  leave: {},
};

/** Of these, a request has exactly one. */
const required: Partial<Record<Method, readonly string[]>> = {
  publish: ['text', 'base64'],
  ask: ['text'],
  setTags: ['tags'],
};

/** Unknown names are errors: with `tag` instead of `tags`, a query would go to all members. */
export function readRequest(fields: Readonly<Record<string, unknown>>): Result<Request, string> {
  const { id: _, method, params = {}, ...rest } = fields;
  if (typeof method !== 'string' || !Object.hasOwn(parameters, method)) {
    return failure(`"method" must be one of ${Object.keys(parameters).join(', ')}`);
  }
  const [misplaced] = Object.keys(rest);
  if (misplaced !== undefined) return failure(`move ${shown(misplaced)} into "params"`);
  if (!isObject(params)) return failure('"params" must be an object');
  const types: Record<string, ParameterType> = parameters[method as Method];
  for (const [name, value] of Object.entries(params)) {
    if (!Object.hasOwn(types, name)) {
      const known = Object.keys(types).join(', ') || 'none';
      return failure(`${method} has no parameter ${shown(name)}: it takes ${known}`);
    }
    const isValid = types[name] === 'object' ? isObject(value) : typeof value === types[name];
    if (!isValid) return failure(`"${name}" must be a JSON ${types[name]}`);
  }
  const needed = required[method as Method];
  if (needed !== undefined && needed.filter((name) => name in params).length !== 1) {
    const names = needed.map((name) => `"${name}"`).join(' or ');
    return failure(`${method} needs ${needed.length > 1 ? 'either ' : ''}${names} in "params"`);
  }
  return success({ method, params } as Request);
}

function shown(name: string): string {
  return quote(name.slice(0, 40));
}
