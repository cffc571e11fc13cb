/**
 * Timers and promises inherit the `AsyncLocalStorage` context of the code that creates them. A peer
 * does the work of many callers in one batch, so its callbacks must not inherit any caller's.
 */
import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks';
import { attempt } from '@hearsay/common/result';

/** The leak checks of Jest and Vitest report each resource that does not deny being active. */
export class Scope extends AsyncResource {
  hasRef(): boolean {
    return false;
  }
}

let neutral = new Scope('hearsay');
let isNeutral = false;

/**
 * Whether a scope forgets the context that a call enters in it, so that it can serve many calls.
 * That is much faster than a new scope for each. Node without its context frames keeps the context.
 */
export const areScopesReusable =
  attempt(() => {
    const [scope, storage] = [new Scope('hearsay'), new AsyncLocalStorage<true>()];
    scope.runInAsyncScope(() => storage.enterWith(true));
    const isForgotten = scope.runInAsyncScope(() => storage.getStore()) === undefined;
    storage.disable();
    return isForgotten;
  }) === true;

/**
 * Even the library may be loaded during a request, and no runtime has a public way to leave all
 * contexts. So each start of a node calls this first, and awaits the result if there is one.
 */
export function findNeutralContext(): Promise<unknown> | undefined {
  if (isNeutral) return undefined;
  if (process.versions.bun !== undefined) return findInBun();
  isNeutral = true;
  return process.versions.deno === undefined ? void findInNode() : void findInDeno();
}

/** These are Node's names for the inherited stores, without and with its context frames. */
function findInNode(): void {
  for (const key of Object.getOwnPropertySymbols(neutral)) {
    if (/^(kResourceStore|context_frame)$/.test(`${key.description}`))
      Reflect.set(neutral, key, undefined);
  }
}

function findInDeno(): void {
  const deno = Reflect.get(globalThis, 'Deno');
  new Scope('hearsay').runInAsyncScope(() => {
    deno?.[deno.internal]?.core?.setAsyncContext?.(undefined);
    neutral = new Scope('hearsay');
  });
}

/** Bun hides its contexts, but reads the imports of a WebAssembly module outside all of them. */
function findInBun(): Promise<unknown> {
  const header = [0x00, 0x61, 0x73, 0x6d, 1, 0, 0, 0];
  // The module has nothing but an import of the number `a.b`.
  const importSection = [2, 8, 1, 1, 0x61, 1, 0x62, 3, 0x7f, 0];
  const imports = {
    get a() {
      neutral = new Scope('hearsay');
      isNeutral = true;
      return { b: 0 };
    },
  };
  const webAssembly = Reflect.get(globalThis, 'WebAssembly');
  return webAssembly.instantiate(Uint8Array.of(...header, ...importSection), imports);
}

/** Calls a function that schedules work, so that the work has no caller's context. */
export function withoutContext<T>(schedule: (given: T) => unknown, given?: T): void {
  neutral.runInAsyncScope(schedule, undefined, given as T);
}

/** Calls code of the program, so that a context which it enters does not outlast the call. */
export function inOwnContext<T>(call: () => T): T {
  return (areScopesReusable ? neutral : new Scope('hearsay')).runInAsyncScope(call);
}
