// The CAs of a company, and certificates that they issue for members.
import { isCA, make, named, type Wishes } from './any-certificate.ts';

export const service = 'shop-client.prod.svc';

export const authority = (name: string, wishes: Wishes = {}) => make(name, { extensions: [isCA()], ...wishes });
export const root = authority('root');
export const between = authority('between', { issuer: root });

export const server = (wishes: Wishes = {}) =>
  make('server', { issuer: between, extensions: [named(service)], ...wishes });
