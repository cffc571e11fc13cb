/** Lets the lab and its process in a namespace call each other's functions. */
import type { ChildProcess } from 'node:child_process';

type Request = { readonly name: string; readonly values: readonly unknown[] };
/** A message would carry an `Error` without its own fields, such as `code`. */
type Reply = { readonly value: unknown } | { readonly error: object };
type Message = { readonly id: number } & (Request | Reply);

/**
 * Carries out the calls of the other process, and returns a function that calls one of its
 * functions by name. That call never settles if the other process dies.
 */
export function connectTo(other: ChildProcess | NodeJS.Process, offered: object) {
  const waiting = new Map<number, (reply: Reply) => void>();
  let callCount = 0;
  // Sending fails if the other process has died, which its own events report.
  const send = (message: Message): void => void (other as ChildProcess).send(message, () => {});
  other.on('message', async (message: Message) => {
    const { id } = message;
    if (!('name' in message)) return waiting.get(id)?.(message);
    try {
      send({ id, value: await Reflect.get(offered, message.name)(...message.values) });
    } catch (error) {
      const { message, stack, code } = error as NodeJS.ErrnoException;
      send({ id, error: { message, stack, code } });
    }
  });
  return async <Value>(name: string, ...values: unknown[]): Promise<Value> => {
    const id = callCount++;
    send({ id, name, values });
    const reply = await new Promise<Reply>((resolve) => waiting.set(id, resolve));
    waiting.delete(id);
    if ('error' in reply) throw Object.assign(new Error(), reply.error);
    return reply.value as Value;
  };
}
