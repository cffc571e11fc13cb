/**
 * Opens connections with TLS 1.3. Both sides show a certificate, and OpenSSL checks that they own
 * its key. In an open network the certificates are self-signed. In a closed network OpenSSL also
 * checks that a trusted authority has issued them. No byte reaches the node before that.
 *
 * A node may have several secrets, but can show only one certificate. So a client lists the labels
 * of its secrets in the server name, and shows the certificate for the first. The server shows its
 * certificate for the first label that it knows. If the two differ, the client dials once more.
 */

import { constants, type X509Certificate } from 'node:crypto';
import type { Socket, TcpNetConnectOpts } from 'node:net';
import { connect, createSecureContext, createServer, type TLSSocket } from 'node:tls';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { Limits } from '@hearsay/common/limits';
import { labelsEnd } from '@hearsay/common/protocol/framing';
import type { HandshakeFailure } from '@hearsay/common/reasons';
import { failure, type Result, success } from '@hearsay/common/result';
import type { Trust } from '../keys/admission.js';
import {
  type Credentials,
  fingerprintOfKey,
  newKey,
  verifyCertificate,
} from '../keys/credentials.js';
import { issueCertificate } from '../keys/x509.js';
import { CurrentTrust, contextOptions, type TrustEvents } from './current-trust.js';
import { type Greeting, PendingHandshakes } from './pending-handshakes.js';
import type { ConnectCallback, ReadySocket, Transport } from './transport.js';

/** The issuer of the certificate that strangers see. */
const closedName = 'hearsay closed network';

/** Addresses for which the label that worked is remembered: more than a peer has connections. */
const rememberedLabelsMax = 4_096;

export class TlsTransport implements Transport {
  private readonly handshakes: PendingHandshakes;
  /** Undefined in an open network. */
  private readonly trust: CurrentTrust | undefined;
  private readonly labelsByAddress = new BoundedMap<string, string>(rememberedLabelsMax);
  private readonly openContext;
  /** Does not listen; it handles the sockets that `accept` receives. */
  private readonly server;

  constructor(
    { privateKey, certificate, admission }: Credentials,
    limits: Pick<Limits, 'handshakeMs' | 'handshakesMax'>,
    events: TrustEvents,
  ) {
    this.trust = admission && new CurrentTrust(admission, privateKey, events);
    this.handshakes = new PendingHandshakes(limits, admission !== undefined);
    const identity = admission ? identityForStrangers() : { privateKey, chain: certificate };
    const options = contextOptions(identity, []);
    this.openContext = createSecureContext(options);
    const greet = (socket: TLSSocket, serverName: string) => {
      const greeting = this.greetingFor(serverName);
      if (greeting !== undefined) this.handshakes.greet(socket, greeting);
      return greeting?.trust && this.trust?.contextOf(greeting.trust);
    };
    this.server = createServer({
      ...options,
      requestCert: true,
      rejectUnauthorized: false,
      // A resumed session would skip the certificates, and so outlive a removed secret.
      secureOptions: constants.SSL_OP_NO_TICKET,
      SNICallback(this: TLSSocket, serverName, done) {
        done(null, greet(this, serverName));
      },
    });
    this.server.on('secureConnection', (socket) => {
      const { trust, refusal } = this.handshakes.greetingOf(socket) ?? {};
      const ready = this.verify(socket, socket.getPeerX509Certificate(), trust);
      if (ready.ok && refusal === undefined) this.handshakes.complete(ready.value);
      else this.handshakes.reject(socket, ready.ok ? 'hung-up' : ready.error);
    });
    this.server.on('tlsClientError', (error, socket) => {
      this.handshakes.reject(socket, handshakeFailureOf(error));
    });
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
      // A certificate shows membership. It names no host, since addresses change.
      checkServerIdentity: () => undefined,
    });
    const fail = (error: Error) => {
      const reason = handshakeFailureOf(error);
      onResult(failure(trust && reason === 'no-tls' ? 'no-secret' : reason));
    };
    // Earlier errors are not related to TLS.
    socket.once('connect', () => socket.once('error', fail));
    return socket.once('secureConnect', () => {
      socket.off('error', fail);
      // On Node 20, the certificate of a dialed node can only be read once.
      const certificate = socket.getPeerX509Certificate();
      const shared = others.find(({ label }) => certificate?.issuer === `CN=${label}`);
      const isOutdated = trust !== undefined && !this.trust?.isCurrent(trust);
      if (!onRedial || !(shared || isOutdated)) {
        return onResult(this.verify(socket, certificate, trust));
      }
      if (shared) this.labelsByAddress.set(address, shared.label);
      onRedial(this.dial(options, onResult));
      socket.destroy();
    });
  }

  accept(socket: Socket, onResult: ConnectCallback): void {
    this.handshakes.add(socket, onResult, () => this.server.emit('connection', socket));
  }

  close(): void {
    this.handshakes.dropAll();
    this.trust?.close();
  }

  /** Undefined if the client is not in a closed network. */
  private greetingFor(serverName: string): Greeting | undefined {
    if (!serverName.endsWith(labelsEnd)) return undefined;
    if (this.trust === undefined) return { refusal: 'needs-secret' };
    const labels = serverName.slice(0, -labelsEnd.length).split('.');
    const [trust] = labels.flatMap((label) => this.trust?.withLabel(label) ?? []);
    if (trust === undefined) return { refusal: 'other-secret' };
    return trust.label === labels[0] ? { trust } : { trust, refusal: 'again' };
  }

  /** @param trust what OpenSSL has verified the certificate with. */
  private verify(
    socket: TLSSocket,
    certificate: X509Certificate | undefined,
    trust: Trust | undefined,
  ): Result<ReadySocket, HandshakeFailure> {
    if (this.trust === undefined) {
      if (certificate?.issuer === `CN=${closedName}`) return failure('needs-secret');
      const identity = verifyCertificate(certificate, Date.now());
      return identity.ok ? success({ socket, fingerprint: identity.value }) : identity;
    }
    if (certificate === undefined || trust === undefined) return failure('no-secret');
    if (!socket.authorized) return failure(verificationFailureOf(`${socket.authorizationError}`));
    // The secret was removed during the handshake. The other node may have a current one too.
    if (!this.trust.isCurrent(trust)) return failure('hung-up');
    const fingerprint = fingerprintOfKey(certificate.publicKey);
    this.trust.admit(socket, fingerprint, trust);
    return success({ socket, fingerprint });
  }
}

/** It says only that the network is closed. Its keys are used for nothing else. */
function identityForStrangers() {
  const subject = { name: 'hearsay', privateKey: newKey() };
  const certificate = issueCertificate(subject, { name: closedName, privateKey: newKey() });
  return { privateKey: subject.privateKey, chain: certificate.toString() };
}

/** @param code OpenSSL's name for the error. */
function verificationFailureOf(code: string): HandshakeFailure {
  if (code === 'CERT_HAS_EXPIRED' || code === 'CERT_NOT_YET_VALID') return 'certificate-expired';
  return code === 'DEPTH_ZERO_SELF_SIGNED_CERT' ? 'no-secret' : 'other-secret';
}

/** Some errors are only described in OpenSSL's message, which differs between versions. */
function handshakeFailureOf({ code = '', message }: NodeJS.ErrnoException): HandshakeFailure {
  if (/protocol version|unsupported protocol/.test(message)) return 'old-tls';
  if (/bad signature|signature failure/.test(message)) return 'certificate-forged';
  // A TLS alert means that the other side has refused.
  if (code === 'ECONNRESET' || code === 'EPIPE' || / alert /.test(message)) return 'hung-up';
  return 'no-tls';
}
