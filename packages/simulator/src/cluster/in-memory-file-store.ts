/** An in-memory folder for the files that a simulated node shares and fetches. */
import { hash } from 'node:crypto';
import type {
  DownloadTarget,
  FileList,
  FileStore,
  PartialFile,
  RemoteFile,
  SharedFile,
} from '@hearsay/common/node/file-store';
import { failure, type Result, success } from '@hearsay/common/result';

interface StoredFile extends SharedFile {
  readonly contents: Buffer;
}

/** Maximum file size, above that of any simulated file. */
const capacityBytes = 2 ** 40;

/** The content outlives the process of its node. */
export class InMemoryFileStore implements FileStore, DownloadTarget {
  private readonly files = new Map<string, StoredFile>();
  /** Incomplete files, by their SHA-256. */
  private readonly partialFiles = new Map<string, Uint8Array[]>();

  /** Adds or replaces a file. */
  put(name: string, contents: Uint8Array): void {
    const sha256 = hash('sha256', contents, 'hex');
    this.files.set(name, { contents: Buffer.from(contents), size: contents.length, sha256 });
  }

  contentsOf(name: string): Buffer | undefined {
    return this.files.get(name)?.contents;
  }

  find(name: string): SharedFile | undefined {
    const file = this.files.get(name);
    return file && { size: file.size, sha256: file.sha256 };
  }

  read(name: string, offset: number, length: number): Uint8Array | undefined {
    return this.files.get(name)?.contents.subarray(offset, offset + length);
  }

  list(): FileList {
    const files = [...this.files].map(([name, { size }]) => ({ name, size }));
    return { files, isComplete: true };
  }

  open({ name, size, sha256 }: RemoteFile): Result<PartialFile, string> {
    if (size > capacityBytes) return failure(`there is no room for ${name}`);
    const pieces = this.partialFiles.getOrInsert(sha256, []);
    return success({
      resumeOffset: pieces.reduce((sum, { length }) => sum + length, 0),
      append: (bytes) => {
        pieces.push(bytes);
        return undefined;
      },
      check: () => {
        this.partialFiles.delete(sha256);
        const contents = Buffer.concat(pieces);
        if (hash('sha256', contents, 'hex') !== sha256) return 'wrong';
        this.put(name, contents);
        return 'whole';
      },
      close: () => {},
    });
  }
}
