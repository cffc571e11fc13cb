/**
 * Opens connections with TLS 1.3. Both sides show a certificate, and OpenSSL checks that they own
 * its key. In an open network the certificates are self-signed. In a closed network OpenSSL also
 * checks that a trusted authority has issued them. No byte reaches the node before that.
 *
 * A node may have several secrets, but can show only one certificate. So a client lists the labels
 * of its secrets in the server name, and shows the certificate for the first. The server shows its
 * certificate for the first label that it knows. If the two differ, the client dials once more,
 * with the server's label first. A server name has the form `LABEL.LABEL.hearsay.invalid`.
 *
 * A node that refuses a certificate sends `Certificate Refused:REASON`, if both nodes use the ALPN
 * name `hearsay/1`.
 *
 * Each secret has a TLS server of its own. One server that changed its certificate for each client
 * would keep its first one too, and show whichever type of key the client prefers.
 */

import { constants, X509Certificate } from 'node:crypto';
import type { Socket, TcpNetConnectOpts } from 'node:net';
import { finished } from 'node:stream';
import {
  connect,
  createSecureContext,
  createServer,
  type SecureContextOptions,
  type Server,
  type TLSSocket,
} from 'node:tls';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { Limits } from '@hearsay/common/limits';
import { labelsEnd } from '@hearsay/common/protocol/framing';
import {
  certificateRefusal,
  type HandshakeFailure,
  isCertificateFailure,
  publicReason,
} from '@hearsay/common/reasons';
import { failure, type Result, success } from '@hearsay/common/result';
import type { Trust } from '../keys/admission.js';
import { hasIssued, isRoot } from '../keys/chains.js';
import { contextOptions } from '../keys/context-options.js';
import {
  type Credentials,
  fingerprintOfKey,
  newKey,
  verifyCertificate,
} from '../keys/credentials.js';
import { ExpiryWatch } from '../keys/expiry-watch.js';
import { issueCertificate } from '../keys/x509.js';
import { realTime } from '../system/real-time.js';
import { serverNameOf } from './client-hello.js';
import { CurrentTrust, type TrustEvents } from './current-trust.js';
import { certificateFailureOf, handshakeFailureOf } from './handshake-causes.js';
import { type Greeting, PendingHandshakes } from './pending-handshakes.js';
import type { ConnectCallback, ReadySocket, Transport } from './transport.js';

/** The issuer of the certificate that strangers see. */
const closedName = 'hearsay closed network';

/** Two nodes that agree on this ALPN name tell each other why they refuse a certificate. */
const explainingProtocol = 'hearsay/1';

/** Addresses for which the label that worked is remembered: more than a peer has connections. */
const rememberedLabelsMax = 4_096;

export class TlsTransport implements Transport {
  private readonly handshakes: PendingHandshakes;
  /** Undefined in an open network. */
  private readonly trust: CurrentTrust | undefined;
  private readonly labelsByAddress = new BoundedMap<string, string>(rememberedLabelsMax);
  private readonly openContext;
  /** No server listens; they handle the sockets that `accept` receives. */
  private readonly openServer: Server;
  private readonly servers = new WeakMap<Trust, Server>();
  private readonly expiry: ExpiryWatch;

  constructor(
    { privateKey, certificate, admission }: Credentials,
    limits: Pick<Limits, 'handshakeMs' | 'handshakesMax'>,
    events: TrustEvents,
  ) {
    this.expiry = new ExpiryWatch(events.record);
    if (admission === undefined) this.expiry.watch([new X509Certificate(certificate)]);
    this.trust = admission && new CurrentTrust(admission, privateKey, events, this.expiry);
    this.handshakes = new PendingHandshakes(limits, admission !== undefined);
    const identity = admission ? identityForStrangers() : { privateKey, chain: certificate };
    const options = contextOptions(identity, []);
    this.openContext = createSecureContext(options);
    this.openServer = this.makeServer(options);
  }

  private makeServer(options: SecureContextOptions, trust?: Trust): Server {
    const server = createServer({
      ...options,
      requestCert: true,
      rejectUnauthorized: false,
      // A resumed session would skip the certificates, and so outlive a removed secret.
      secureOptions: constants.SSL_OP_NO_TICKET,
      // A list of names would end the handshake of a client that offers only others.
      ALPNCallback: ({ protocols }) =>
        protocols.includes(explainingProtocol) ? explainingProtocol : protocols[0],
    });
    server.on('secureConnection', (socket) => {
      const { refusal } = this.handshakes.greetingOf(socket) ?? {};
      const ready = this.verify(socket, socket.getPeerX509Certificate(), trust);
      if (ready.ok && refusal === undefined) return this.handshakes.complete(ready.value);
      const reason = ready.ok ? 'hung-up' : ready.error;
      const line = refusal === undefined ? explanationOf(socket, reason) : undefined;
      if (line === undefined) this.handshakes.reject(socket, reason);
      else this.handshakes.rejectWith(line, socket, reason);
    });
    return server.on('tlsClientError', (error, socket) => {
      this.handshakes.reject(socket, handshakeFailureOf(error, 'hung-up'));
    });
  }

  private serverFor(trust: Trust | undefined): Server {
    if (trust === undefined || this.trust === undefined) return this.openServer;
    const current = this.trust;
    return this.servers.getOrInsertComputed(trust, () =>
      this.makeServer(current.optionsOf(trust), trust),
    );
  }

  /** @param onRedial undefined for the second attempt. */
  dial(
    options: TcpNetConnectOpts,
    onResult: ConnectCallback,
    onRedial?: (socket: Socket) => void,
  ): Socket {
    const address = `${options.host} ${options.port}`;
    const trusts = this.trust?.startingWith(this.labelsByAddress.get(address)) ?? [];
    const [trust, ...others] = trusts;
    const socket = connect({
      ...options,
      ...(trust && { servername: trusts.map(({ label }) => label).join('.') + labelsEnd }),
      secureContext: (trust && this.trust?.contextOf(trust)) ?? this.openContext,
      rejectUnauthorized: false,
      ALPNProtocols: [explainingProtocol],
      // A certificate shows membership. It names no host, since addresses change.
      checkServerIdentity: () => undefined,
    });
    const fail = (error: Error) => {
      const reason = handshakeFailureOf(error, 'tls-alert');
      onResult(failure(trust && reason === 'no-tls' ? 'no-secret' : reason));
    };
    // Earlier errors are not related to TLS.
    socket.once('connect', () => socket.once('error', fail));
    return socket.once('secureConnect', () => {
      socket.off('error', fail);
      const certificate = socket.getPeerX509Certificate();
      const shared = others.find(({ label }) => certificate?.issuer === `CN=${label}`);
      const isOutdated = trust !== undefined && !this.trust?.isCurrent(trust);
      if (!onRedial || !(shared || isOutdated)) {
        return endDial(socket, this.verify(socket, certificate, trust), onResult);
      }
      if (shared) this.labelsByAddress.set(address, shared.label);
      onRedial(this.dial(options, onResult));
      socket.destroy();
    });
  }

  accept(socket: Socket, onResult: ConnectCallback): void {
    // A dialer with queued bytes hangs up without a word if it refuses this node's certificate.
    const report: ConnectCallback = (result) => {
      const cause = !result.ok && result.error === 'hung-up' && this.expiry.failure;
      onResult(cause ? failure(cause) : result);
    };
    this.handshakes.add(socket, report, (hello) => {
      const greeting = this.greetingFor(serverNameOf(hello));
      this.handshakes.greet(socket, greeting);
      this.serverFor(greeting?.trust).emit('connection', socket);
    });
  }

  close(): void {
    this.handshakes.dropAll();
    this.trust?.close();
    this.expiry.close();
  }

  /** Undefined if the client is not in a closed network. */
  private greetingFor(serverName: string | undefined): Greeting | undefined {
    if (!serverName?.endsWith(labelsEnd)) return undefined;
    if (this.trust === undefined) return { refusal: 'needs-secret' };
    const labels = serverName.slice(0, -labelsEnd.length).split('.');
    const [trust] = labels.flatMap((label) => this.trust?.withLabel(label) ?? []);
    if (trust === undefined) return { refusal: 'other-secret' };
    return trust.label === labels[0] ? { trust } : { trust, refusal: 'unreported' };
  }

  /** @param trust what OpenSSL has verified the certificate with. */
  private verify(
    socket: TLSSocket,
    certificate: X509Certificate | undefined,
    trust: Trust | undefined,
  ): Result<ReadySocket, HandshakeFailure> {
    if (this.trust === undefined) {
      if (certificate?.issuer === `CN=${closedName}`) return failure('needs-secret');
      const identity = verifyCertificate(certificate, realTime.wallMs());
      return identity.ok ? success({ socket, fingerprint: identity.value }) : identity;
    }
    if (certificate === undefined || trust === undefined) return failure('no-secret');
    if (!isAuthorized(socket, certificate, trust)) {
      const hasCa = trust.ownChain !== undefined && certificate.issuer !== `CN=${closedName}`;
      const cause = hasCa ? certificateFailureOf(socket, certificate) : 'other-secret';
      const isOpenNode = isRoot(certificate) && publicReason(cause) === 'other-secret';
      return failure(isOpenNode ? 'no-secret' : cause);
    }
    // The secret was removed during the handshake. The other node may have a current one too.
    if (!this.trust.isCurrent(trust)) return failure('hung-up');
    const fingerprint = fingerprintOfKey(certificate.publicKey);
    this.trust.admit(socket, fingerprint, trust);
    trust.onAdmitted?.(certificate);
    return success({ socket, fingerprint });
  }
}

/** It says only that the network is closed. Its keys are used for nothing else. */
function identityForStrangers() {
  const subject = { name: 'hearsay', privateKey: newKey() };
  const certificate = issueCertificate(subject, { name: closedName, privateKey: newKey() });
  return { privateKey: subject.privateKey, chain: certificate.toString() };
}

/**
 * Deno's verdict is wrong in both directions for a certificate that it cannot read, such as one
 * from before 1970. It runs only with secrets, whose certificates need no check but the signature.
 */
function isAuthorized(socket: TLSSocket, certificate: X509Certificate, trust: Trust): boolean {
  if (!('deno' in process.versions)) return socket.authorized;
  const isIssuer = (pem: string) => hasIssued(new X509Certificate(pem), certificate);
  return !isRoot(certificate) && trust.authorities.some(isIssuer);
}

/** Undefined unless a certificate is refused, and the other node understands the line. */
function explanationOf(socket: TLSSocket, reason: HandshakeFailure): string | undefined {
  const isDue = isCertificateFailure(reason) && socket.alpnProtocol === explainingProtocol;
  return isDue ? `${certificateRefusal}${reason}\n` : undefined;
}

function endDial(
  socket: TLSSocket,
  result: Result<ReadySocket, HandshakeFailure>,
  onResult: ConnectCallback,
): void {
  const line = result.ok ? undefined : explanationOf(socket, result.error);
  // Bytes that the node has written during the dial would reach the refused node first.
  if (line === undefined || socket.writableLength > 0) return onResult(result);
  finished(socket.end(line), { readable: false }, () => onResult(result));
}
