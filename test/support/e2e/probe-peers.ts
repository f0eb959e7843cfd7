// Runs where Pods can be dialled. Reads endpoints and an identity as JSON, and prints what a new connection gets at each.
import { json } from 'node:stream/consumers';
import type { ClientIdentity } from '../../../src/etcd/credentials.ts';
import type { Endpoint } from '../../../src/etcd/etcd.ts';
import { probeTLS } from '../../../src/etcd/tls-probe.ts';

const { endpoints, identity }: { endpoints: Endpoint[]; identity: ClientIdentity } = Object(await json(process.stdin));
process.stdout.write(JSON.stringify(await Promise.all(endpoints.map((each) => probeTLS(each, identity)))));
