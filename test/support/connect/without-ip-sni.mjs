// @ts-check
// Preloaded into applications for Node. Tests give them the address of a Service, where users have its name, and
// grpc-js sends that address as SNI, which Node refuses. The certificate must still have the address.
import { isIP } from 'node:net';
import tls from 'node:tls';

const { connect } = tls;
Object.assign(tls, {
  connect: (/** @type {tls.ConnectionOptions} */ options, /** @type {() => void} */ onConnect) =>
    connect(isIP(options.servername ?? '') === 0 ? options : { ...options, servername: '' }, onConnect),
});
