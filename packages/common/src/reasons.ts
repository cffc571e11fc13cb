/**
 * The reasons that one part of the code gives and another part compares. Each is a union of texts,
 * so a changed word fails to compile. The texts appear in logs and on the wire, where scripts and
 * other versions read them.
 *
 * A union lists what this version writes. Log lines and refusals of other versions may hold any
 * other text and are read all the same, so a reader must always handle a reason that is not listed.
 */

/** Why two nodes do not belong to one network, with the likely cause and its remedy. */
export const admissionRemedies = {
  'other-secret': 'the other node has another secret or --ca: give both nodes the same one',
  'no-secret': 'the other node has no secret: if it belongs to this network, give it the secret',
  'needs-secret': 'the other node is in a closed network: give this node its secret or --ca',
  'other-network': 'the other node has another --network, or none: give both nodes the same name',
} as const;

/** What can be wrong with a certificate, and the remedy. */
const certificateProblems = {
  'certificate-expired': 'has expired: renew it, or correct the clocks',
  'certificate-not-yet-valid':
    'is not valid yet, or has an authority that is not: correct the clocks, or wait',
  'authority-expired':
    'depends on an intermediate or root certificate that has expired: renew that one in --cert ' +
    'and --ca, or correct the clocks',
  'unknown-authority':
    'is from an authority that only one of the two nodes trusts, or lacks an intermediate ' +
    'certificate: give both nodes the same --ca, and put all intermediates into --cert',
  'certificate-usage':
    'has the wrong key usage, or an issuer that may not issue it: get one with ' +
    'digitalSignature, serverAuth and clientAuth',
  'certificate-weak':
    'has too weak a key or signature in its chain: use at least 2048 bits for RSA, and SHA-256',
  'certificate-invalid': 'breaks a rule of X.509: find out which with openssl verify',
} as const;

/** Why a node refuses the certificate of another node. */
export type CertificateFailure = keyof typeof certificateProblems;

/** With `own-`, the other node has refused the certificate of this node. */
export type AdmissionFailure =
  keyof typeof admissionRemedies | CertificateFailure | `own-${CertificateFailure}`;

export function isCertificateFailure(reason: string): reason is CertificateFailure {
  return Object.hasOwn(certificateProblems, reason);
}

export function isAdmissionFailure(reason: string): reason is AdmissionFailure {
  const isOfCertificate = isCertificateFailure(reason.replace(/^own-/, ''));
  return isOfCertificate || Object.hasOwn(admissionRemedies, reason);
}

export function remedyFor(reason: AdmissionFailure): string {
  if (isCertificateFailure(reason))
    return `the certificate of the other node ${certificateProblems[reason]}`;
  const own = reason.replace(/^own-/, '');
  if (!isCertificateFailure(own)) return admissionRemedies[own as keyof typeof admissionRemedies];
  return `the other node refuses the certificate of this node, which ${certificateProblems[own]}`;
}

/** Scripts know another authority as `other-secret`, so only the remedy tells the two apart. */
export function publicReason<R extends string>(reason: R): R | 'other-secret' {
  return reason.endsWith('unknown-authority') ? 'other-secret' : reason;
}

/**
 * Begins the only line that a node sends after it has refused a certificate. A `CertificateFailure`
 * follows. Node cannot send the TLS alerts that would say the same.
 */
export const certificateRefusal = 'Certificate Refused:';

export const slowHandshakeRemedy =
  'the TLS handshake times out although TCP connects: look for a slow or lossy link, and for a ' +
  'busy or frozen node';

export const sharedAddressRemedy =
  'give each peer its own --advertise IP:PORT, such as the published port of its container';

/** Why a connection was refused before its first message. */
export type HandshakeFailure =
  | AdmissionFailure
  /** The other side does not use TLS. */
  | 'no-tls'
  /** The other side does not support TLS 1.3. */
  | 'old-tls'
  /** The other side closed the connection before it had proved its identity. */
  | 'hung-up'
  /** The dialed node has ended the handshake with a TLS alert. */
  | 'tls-alert'
  | 'handshake-timed-out'
  | 'no-certificate'
  /** The certificate is not signed by its own key, or the other side does not have that key. */
  | 'certificate-forged'
  /** The certificate's key is not an Ed25519 key. */
  | 'certificate-unfit';

/** Why a dialed connection did not open. With `no-resources`, the fault is the dialing node's. */
export type DialFailure =
  'refused' | 'timed-out' | 'unreachable' | 'no-resources' | HandshakeFailure;

/** Why a connection has ended, unless its handler closed it. */
export type CloseReason =
  DialFailure | 'closed' | 'evicted' | 'silent' | 'another key' | 'uses TLS';

/** Why a request got no answer: its connection ended, or the time for the answer has passed. */
export type RequestFailure = CloseReason | 'unanswered';

/** Why a peer is no longer registered with a seed. */
export type SeedLoss = RequestFailure | 'it is a peer, not a seed';

/** Why a peer does not accept the key of another node. */
export type KeyRefusal =
  | "it uses this peer's own key"
  | 'another key is known there: use its --key, or another port'
  | `${string} has the same key`;

/** Why a node refuses a connect request or ends a connection; sent with `New Connect Refused`. */
export type ConnectRefusal =
  | 'full'
  /** The two peers have a connection already. */
  | 'duplicate'
  /** The request has reached the peer that sent it. */
  | 'self'
  /** The requester is a classic program, and this network admits none. */
  | 'classic'
  /** The requester is banned. */
  | 'shut out'
  | 'leaving'
  /** The peer has enough neighbors without this one. */
  | 'surplus'
  /** The request is meant for a former member at this address, which the process is not. */
  | 'stranger'
  | 'plain text'
  | 'needs --transport udp'
  /** The port only leads to the peer at this address. */
  | `entrance of ${string}`
  | KeyRefusal;

/** Why a peer has removed a neighbor. Only `dead` leads to a dead report. */
export type NeighborLoss =
  | 'dead'
  | 'surplus'
  /** The neighbor's key now answers at another address. */
  | 'moved'
  | 'shut out'
  /** A classic neighbor has stopped sending datagrams. */
  | 'silent'
  | 'closed before it answered'
  | 'connection breaks again and again'
  | 'connection lost, but the peer answers'
  | 'it was not started with --transport udp'
  | `refused: ${ConnectRefusal}`;

/** Why a peer refuses a gossip message that it has not seen before. */
export type GossipRefusal =
  | 'too old'
  | 'from the future'
  | "in this peer's name"
  | 'signed by another peer'
  | 'signature missing or wrong'
  | 'too many new messages';

/** Why a seed has removed a peer. */
export type RemovalReason =
  /** A dead report named the peer, which then did not answer the seed. */
  | 'reported'
  /** The peer has missed several of the seed's periodic probes in a row. */
  | 'silent'
  | 'never answered'
  /** The seed's list was full. */
  | 'evicted'
  | 'a different key answers there';

/** Why a dead report has removed no peer. */
export type ReportRefusal =
  | 'it answers'
  | 'already removed'
  | 'not on the list'
  /** The peer is new, and still has time to start listening. */
  | 'not listed yet'
  | 'too many reports at once'
  // The following reasons concern reports that name an IP without a port.
  | 'several peers at this IP'
  | 'the peers at this IP were just probed'
  | `${number} of ${number} peers at this IP answered`;

/** Whether a seed has removed a peer because it found the peer dead. */
export function isFoundDead(reason: string | undefined): boolean {
  const deaths: readonly RemovalReason[] = ['reported', 'silent'];
  return deaths.some((death) => death === reason);
}

/** The page shows the outcome, and the log gets the note. A line without a note is a warning. */
type Needless = readonly [outcome: string, note?: (peer: string) => string];

/** The refusals that say nothing against a dead report. */
export const needlessReports: ReadonlyMap<string, Needless> = new Map<ReportRefusal, Needless>([
  [
    'already removed',
    ['had already removed it', (peer) => `this seed has already removed ${peer}`],
  ],
  ['not on the list', ['did not list it', (peer) => `${peer} is not on this seed's list`]],
  ['not listed yet', ['did not list it yet']],
]);
