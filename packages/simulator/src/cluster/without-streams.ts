/**
 * Makes a simulated peer act like a node of 0.1.1, which floods each message as a line without a
 * number. The tests in test/released run the real program of that commit.
 */
import { Bridge } from '@hearsay/service/compat/bridge';
import { Links } from '@hearsay/service/link/links';
import type { Carriers } from '@hearsay/service/service';
import { NumberedLines, type Placement } from '@hearsay/service/topics/numbered-lines';

export const withoutStreams: Carriers = {
  Links: class extends Links {
    override activate(others: readonly string[] = []): void {
      for (const neighbor of this.context.neighbors.list())
        if (neighbor.connection !== undefined && others.length > 0) neighbor.offer(others);
    }
  },

  NumberedLines: class extends NumberedLines {
    override get prefersGossip() {
      return true;
    }

    override nextPlace() {
      return undefined;
    }

    override place(): Placement {
      return 'unordered';
    }
  },

  Bridge: class extends Bridge {
    override get isNeeded() {
      return true;
    }
  },
};
