// The etcd cluster that is followed. Its members come and go: each connection brings their addresses up to date.
import { EtcdError } from '../../../errors.ts';
import { Call } from '../../../etcd/call.ts';
import { Connection } from '../../../etcd/connection.ts';
import type { Identity } from '../../../etcd/credentials.ts';
import type { Endpoint } from '../../../etcd/etcd.ts';
import { Cluster } from '../../../etcd/gen/rpc_pb.ts';
import { etcdError } from '../../../etcd/grpc-errors.ts';
import { Session } from '../../../etcd/login.ts';
import { answerMs, Line } from './line.ts';

export interface SourceSettings {
  readonly clusterID: bigint;
  /** Client URLs that lead to any member. */
  readonly endpoints: readonly string[];
  /** IDs of members that have other data than most voters. */
  readonly shunned: readonly bigint[];
  /** Called for each connection with https: certificates are renewed. */
  readonly identity: () => Promise<Identity>;
}

interface Voter {
  readonly id: bigint;
  readonly url: string;
}

/** A larger flow control window: the default of 64 KiB makes the member wait for us. */
const window = { 'grpc-node.flow_control_window': 1024 * 1024 };

/** Opens connections to the members of the etcd cluster whose changes are streamed. */
export class Source {
  readonly #settings: SourceSettings;
  readonly #session = new Session();
  #voters: readonly Voter[] = [];
  /** The member of the last connection, which has ended. */
  #left: bigint | undefined;

  constructor(settings: SourceSettings) {
    this.#settings = settings;
  }

  /** Connects to a voter that has a leader. Tries each address once. */
  async connect(): Promise<Line> {
    const urls = (isLeft: boolean) => this.#voters.filter(({ id }) => (id === this.#left) === isLeft).map(urlOf);
    const line = await this.#first([...urls(false), ...this.#settings.endpoints, ...urls(true)]);
    this.#left = line.memberID;
    return line;
  }

  /** Connects to a raft follower, if possible another member than `beside`. Undefined if the cluster has none. */
  async connectToFollower(beside: Line, leader: bigint): Promise<Line | undefined> {
    await this.#learnMembers(beside);
    const followers = this.#voters.filter(({ id }) => id !== leader);
    followers.sort((a, b) => Number(a.id === beside.memberID) - Number(b.id === beside.memberID));
    return followers.length === 0 ? undefined : this.#first(followers.map(urlOf));
  }

  async #first(urls: readonly string[]): Promise<Line> {
    const errors: EtcdError[] = [];
    for (const url of new Set(urls)) {
      try {
        return await this.#open(new URL(url));
      } catch (error) {
        errors.push(etcdError(url, error));
      }
    }
    throw errors.find(isRefusal) ?? errors[0] ?? new EtcdError('Unavailable', 'no address is known');
  }

  async #open({ protocol, hostname, port }: URL): Promise<Line> {
    const { clusterID, shunned, identity } = this.#settings;
    const host = hostname.replace(/^\[(.*)\]$/, '$1');
    const at: Endpoint = { host, serverName: host, clusterID, ...(port === '' ? {} : { port: Number(port) }) };
    const certificate = protocol === 'https:' ? await identity() : undefined;
    const connection = new Connection(at, certificate, window, { session: this.#session });
    try {
      const { header, isLearner, leader } = await new Call(at, connection, Date.now() + answerMs).status();
      const line = new Line(at, header?.memberId ?? 0n, connection);
      if (isLearner || leader === 0n) throw new EtcdError('NoLeader', `${host} is a learner, or knows no leader`);
      await this.#learnMembers(line);
      if (shunned.includes(line.memberID))
        throw new EtcdError('Unavailable', `${host} has other data than most voters`);
      return line;
    } catch (error) {
      connection.client.close();
      throw error;
    }
  }

  async #learnMembers(line: Line): Promise<void> {
    const { endpoints, shunned } = this.#settings;
    const { members } = await line.call().ask(Cluster.method.memberList, {});
    // While TLS is turned on or off, members name the other protocol. They answer both.
    const protocol = endpoints[0]?.startsWith('https:') === true ? 'https:' : 'http:';
    this.#voters = members
      .filter(({ ID, isLearner }) => !isLearner && !shunned.includes(ID))
      .flatMap(({ ID, clientURLs }) => clientURLs.map((url) => ({ id: ID, url: url.replace(/^https?:/, protocol) })));
  }
}

const urlOf = ({ url }: Voter): string => url;

/** Whether retrying is of no use: somebody has to correct a certificate, a user or an address. */
export const isRefusal = ({ code }: EtcdError): boolean =>
  ['ConnectionEnded', 'WrongMember', 'UserRequired', 'Refused'].includes(code);
