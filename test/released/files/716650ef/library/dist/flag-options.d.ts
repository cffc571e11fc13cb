// The flags of the commands. types.d.ts replaces those that differ in the library.
import type { Duration } from './types.js';
export interface PeerFlags {
    /** port to listen on (default: any free port) */
    port: number;
    /** set of defaults: course for the assignment, or lan for services (see below) (default: course) */
    profile: 'course' | 'lan';
    /** IP to listen on and to connect from (default: 127.0.0.1) */
    host: string;
    /** address that other nodes connect to (default: the listening address) */
    advertise: string;
    /** file with the seeds, one IP:port per line (default: config.txt) */
    config: string;
    /** name of the network; peers with another name or without one are refused (default: none) */
    network: string;
    /** ports: messages name nodes by IP and port; literal: the assignment's, with IPs only (default: ports) */
    format: 'ports' | 'literal';
    /** tcp; tls: encrypted, with signed messages; udp: datagrams, without seeds (default: tcp) */
    transport: 'tcp' | 'tls' | 'udp';
    /** private key of this node (create it with: peer keygen) (default: a temporary one) */
    key: string;
    /** certificate of that key, unless the `key` file holds it (default: a temporary one) */
    cert: string;
    /** admit only nodes that have a secret of this file (create one with: hearsay secret) (default: HEARSAY_SECRET, or none) */
    secretFile: string;
    /** admit only nodes whose `cert` was issued by a certificate authority in this file (default: none) */
    ca: string;
    /** file that keeps the known peers and their keys for the next run (default: none) */
    knownPeers: string;
    /** ranked: a few neighbors, older peers first; mesh: all peers, without seeds (default: ranked) */
    overlay: 'ranked' | 'mesh';
    /** fixed neighbors instead of seeds: local ports or HOST:PORT, like 5010,5020 (default: chosen automatically) */
    neighbors: readonly string[];
    /** peers to join through instead of seeds; a host name stands for all its addresses (default: none) */
    connect: readonly string[];
    /** start without seeds: alone, or through `connect` (default: false) */
    noSeeds: boolean;
    /** name in the member list (default: the address) */
    name: string;
    /** tag in the member list, like role=web; repeatable (default: none) */
    tags: readonly string[];
    /** topic to subscribe to; with limits per second and message: builds,rate=5,size=1MB; repeatable (default: none) */
    topics: readonly string[];
    /** subscription to all topics that match, like 'user:*'; repeatable (default: none) */
    patterns: readonly string[];
    /** folder that keeps the shared maps across restarts (default: none) */
    dataDir: string;
    /** memory for published messages, from which other peers catch up (default: 128MB) */
    retentionSize: string;
    /** time for which published messages are kept (default: 5m) */
    retentionTime: Duration;
    /** longest wait at the end to finish requests, and to hand over messages and maps (default: 20s) */
    closeTimeout: Duration;
    /** messages per second to accept from a neighbor, and to publish; no limit if closed (default: 1000) */
    messageRate: number;
    /** socket file for hearsay members, publish, ask and the like (default: on) */
    control: 'on' | 'off';
    /** let Redis clients publish and subscribe; on 127.0.0.1 unless a host is given (default: off) */
    redis: string;
    /** file with the password for Redis clients, which any host but loopback needs (default: none) */
    redisPasswordFile: string;
    /** folder of files that other nodes can fetch (default: none) */
    share: string;
    /** UDP port for requests for files (default: same as `port`) */
    sharePort: number;
    /** average random delay in ms before each message is sent: hides the sender (default: no delay) */
    diffusion: number;
    /** folder of the log file; old logs are kept as .1, .2 etc. (default: logs) */
    logDir: string;
    /** text, or json (one object per line) (default: text) */
    logFormat: 'text' | 'json';
    /** write each liveness request and reply to the log file (default: on) */
    logLiveness: 'on' | 'off';
    /** all; operator: only changes of members, results of handlers, and problems (default: all) */
    logEvents: 'all' | 'operator';
    /** time between automatic messages: 500ms, 5s, 2m (a bare number is seconds); off = none (default: 5s) */
    gossipInterval: string;
    /** number of automatic messages; 0 = unlimited; default in udp and mesh: none (default: 10) */
    gossipCount: number;
    /** fetch the messages of the last minutes from the neighbors when joining (default: false) */
    history: boolean;
    /** the same as `livenessInterval`, and shows each answer as a ping; without a config.txt, the peer then starts without seeds (default: off) */
    period: Duration;
    /** time between liveness requests to each neighbor (default: 13s) */
    livenessInterval: Duration;
    /** unanswered requests in a row before a neighbor counts as dead (default: 3) */
    strikes: number;
    /** interval: only regular requests; fast: also probe a neighbor whose connection closes (default: interval) */
    detect: 'interval' | 'fast';
    /** ask other neighbors before one counts as dead: on; off; auto: with udp, or if the seeds decide by majority (default: auto) */
    indirectProbes: 'auto' | 'on' | 'off';
    /** neighbors to connect to; with fewer, the peer looks for more (default: 4) */
    neighborsMin: number;
    /** maximum number of neighbors; further requests are refused (default: 64, or 512 in a mesh) */
    neighborsMax: number;
    /** preference for older peers as neighbors; 0 = none (default: 0.5) */
    alpha: number;
    /** random seed (default: random) */
    rng: number;
    /** interval between status records in the log file (default: 10s) */
    statusInterval: Duration;
    /** serve /metrics, /healthz and /readyz; on 127.0.0.1 unless a host is given (default: off) */
    http: string;
}
export interface SeedFlags {
    /** port to listen on (default: the first entry of the config that is free here) */
    port: number;
    /** IP to listen on (default: the one in the config, else 127.0.0.1) */
    host: string;
    /** file with the seeds, one IP:port per line (default: config.txt) */
    config: string;
    /** name of the network; peers with another name or without one are refused (default: none) */
    network: string;
    /** ports: messages name nodes by IP and port; literal: the assignment's, with IPs only (default: ports) */
    format: 'ports' | 'literal';
    /** tcp, or tls: encrypted; all nodes must use the same (default: tcp) */
    transport: 'tcp' | 'tls';
    /** private key of this node (create it with: peer keygen) (default: a temporary one) */
    key: string;
    /** certificate of that key, unless the `key` file holds it (default: a temporary one) */
    cert: string;
    /** admit only nodes that have a secret of this file (create one with: hearsay secret) (default: HEARSAY_SECRET, or none) */
    secretFile: string;
    /** admit only nodes whose `cert` was issued by a certificate authority in this file (default: none) */
    ca: string;
    /** alone, or majority: list or remove a peer only if most seeds agree (default: alone) */
    decide: 'alone' | 'majority';
    /** folder in which the seed keeps its key and its list for the next start (default: none) */
    dataDir: string;
    /** remove reported peers without probing them, as older editions of the assignment require (default: false) */
    trustReports: boolean;
    /** time without an answer before a listed peer is probed (default: 1m) */
    probeInterval: Duration;
    /** folder of the log file; old logs are kept as .1, .2 etc. (default: logs) */
    logDir: string;
    /** text, or json (one object per line) (default: text) */
    logFormat: 'text' | 'json';
    /** interval between status records in the log file (default: 10s) */
    statusInterval: Duration;
    /** serve /metrics, /healthz and /readyz; on 127.0.0.1 unless a host is given (default: off) */
    http: string;
}
