/**
 * What the scenarios `applications-…` excuse also happens with a plain etcd, without the operator.
 *
 * @level full
 * @builds etcd-3.6
 * @needs root, apt, micromamba
 */
import { expect, test } from '@jest/globals';
import { debianPatroni, realApplications } from '../../support/connect/applications/catalog.ts';
import { SingleMemberSite } from '../../support/connect/one-member.ts';
import { secretOf } from '../../support/connect/page.ts';
import { waitUntilWorking } from '../../support/connect/site.ts';
import { until } from '../../support/e2e/wait.ts';

const withinMs = 600_000;

// connect.test.ts has kube-apiserver.
test.concurrent.each(realApplications.filter(({ name }) => ['Vault', 'Traefik', 'etcd3 for Node'].includes(name)))(
  '$name fails after a CA rotation, until it is restarted',
  async (spec) => {
    await using member = await SingleMemberSite.of(spec.guide);
    await using application = await spec.start(member, secretOf(spec.user));
    await waitUntilWorking(application, 'at first');
    await member.trustNextCA();
    await member.switchToNextCA();
    await application.refreshMounts();
    await member.dropFormerCA();
    await expect(until('it to work', async () => ({ is: await application.use() }), 20)).rejects.toThrow();
    await application.restart();
    await waitUntilWorking(application, 'after its restart');
  },
  withinMs,
);

test.concurrent(
  "Debian's Patroni demotes PostgreSQL when a member restarts, and recovers",
  async () => {
    await using member = await SingleMemberSite.of(debianPatroni.guide);
    await using patroni = await debianPatroni.start(member, secretOf(debianPatroni.user));
    await waitUntilWorking(patroni, 'at first');
    await member.restart();
    const look = () => patroni.log().then((seen) => (debianPatroni.disruption?.test(seen) ? { is: seen } : { seen }));
    expect(await until('a demotion', look, 60)).toMatch(/invalid auth token/i);
    await waitUntilWorking(patroni, 'after its demotion');
  },
  withinMs,
);
