/** The library that writes certificates, behind the polyfill that it needs. */
import 'reflect-metadata';

export { X509CertificateGenerator } from '@peculiar/x509';
