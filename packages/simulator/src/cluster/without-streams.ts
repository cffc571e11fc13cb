/**
 * Makes a simulated peer act like a node of 0.1.1, which floods each message as a line without a
 * number. The tests in test/released run the real program of that commit.
 */
import { Bridge } from '@hearsay/service/compat/bridge';
import type { Carriers } from '@hearsay/service/service';
import { Streams } from '@hearsay/service/streams/streams';
import { NumberedLines, type Placement } from '@hearsay/service/topics/numbered-lines';

export const withoutStreams: Carriers = {
  Streams: class extends Streams {
    override activate(others: readonly string[] = []): void {
      for (const neighbor of this.service.neighbors.list())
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
