/**
 * What differs between Linux, macOS and Windows. Only this folder asks which system it runs on. All
 * other code calls its functions, or asks this table for an ability.
 */

export const isWindows = process.platform === 'win32';
export const isMacOs = process.platform === 'darwin';
const isLinux = process.platform === 'linux';
const locale = isMacOs ? 'en_US.UTF-8' : 'C.UTF-8';

export const system = {
  name: isWindows ? 'Windows' : isMacOs ? 'macOS' : isLinux ? 'Linux' : process.platform,
  /** What to do about a feature that needs Linux, as the end of a sentence. */
  linuxAdvice: isWindows ? 'run this command in WSL' : 'run this command on Linux',
  /** Whether /proc describes processes and sockets, with their use of processors and memory. */
  hasProc: isLinux,
  hasNamespaces: isLinux,
  /** Whether LD_PRELOAD loads a library into a program. */
  canPreload: isLinux,
  /** Whether there are /bin/sh and tools such as `cat`, `du` and `mkfifo`. */
  hasUnixTools: !isWindows,
  /** Whether a process can be frozen and continued, with SIGSTOP and SIGCONT. */
  canSuspend: !isWindows,
  /** Other names of Python. On Windows, `python3` is often only a link to the Microsoft Store. */
  otherPythons: isWindows ? ['python', 'py'] : [],
  /** Without them, Python would write a legacy encoding to pipes and files on Windows. */
  pythonVariables: isWindows ? { PYTHONUTF8: '1' } : undefined,
  /** They make programs read and write UTF-8, and speak English. */
  localeVariables: isWindows ? undefined : { LANG: locale, LC_ALL: locale, LANGUAGE: 'en' },
  /** What a C compiler has to link, so that a program can use sockets. */
  socketLibraries: isWindows ? ['-lws2_32'] : [],
  /** Whether the mode of a file says who may read or run it. */
  hasFileModes: !isWindows,
  /** Whether `statfs` may count in other blocks than those whose size it reports. */
  hasTwoBlockSizes: isLinux,
  /** Whether the variables of the locale tell the encoding of the terminal. */
  hasLocaleVariables: !isWindows,
  /** Whether /etc/resolv.conf describes how the system resolves names. */
  usesResolvConf: isLinux,
  /** Whether a connection to any address of 127.0.0.0/8 comes from 127.0.0.1 by default. */
  hasOneLoopbackSource: isLinux,
  /** Whether local sockets are named pipes instead of files. */
  usesPipes: isWindows,
  /** `sun_path` without its final zero. Node would cut a longer path off. */
  socketPathBytesMax: isLinux ? 107 : 103,
  /**
   * The nodes that the lab may run at once. It listens on a port for each pair of nodes in a
   * network, and on Windows, Node keeps 32 sockets ready for each port.
   */
  labNodesMax: isWindows ? 40 : Number.POSITIVE_INFINITY,
  /** Windows repeats a dial that another machine has refused four times, half a second apart. */
  refusalMs: isWindows ? 2_000 : 0,
} as const;
