/**
 * The guides of docs/integrations.md with a real etcd and a real kube-apiserver, while a certificate and a CA are replaced.
 * The scenario `connect` has the same guides with the Secrets of the operator.
 *
 * @level full
 * @builds kubernetes, etcd-*
 * @once
 */
import { describe, expect, test } from '@jest/globals';
import { minorNames } from '../../../src/etcd/versions.ts';
import { startApisix } from '../../support/connect/apisix.ts';
import { plainContainer } from '../../support/connect/containers.ts';
import { startControlPlane } from '../../support/connect/control-plane.ts';
import { guides } from '../../support/connect/guides.ts';
import { SingleMemberSite } from '../../support/connect/one-member.ts';
import { applicationSampleOf } from '../../support/connect/page.ts';
import { waitUntilWorking } from '../../support/connect/site.ts';
import { until } from '../../support/e2e/wait.ts';

const withinMs = 600_000;

test.each(guides)(
  '$title works through a new certificate and a new CA, with the restarts that its guide names',
  async (guide) => {
    await using member = await SingleMemberSite.of(guide.title);
    await using application = await guide.start(member);
    const readCertificate = async () => {
      await application.refreshMounts();
      if (guide.certificateNeedsRestart) await application.restart();
    };
    await waitUntilWorking(application, 'at first');

    const endOld = await member.renew();
    await readCertificate();
    await endOld();
    await waitUntilWorking(application, 'after the end of its first certificate');

    await member.trustNextCA();
    await application.refreshMounts();
    await application.restart();
    await waitUntilWorking(application, 'with two CAs');

    await member.switchToNextCA();
    await application.refreshMounts();
    await application.use();
    await readCertificate();

    await member.dropFormerCA();
    await application.refreshMounts();
    await waitUntilWorking(application, 'without the first CA');
  },
  withinMs,
);

describe('a kube-apiserver', () => {
  test(
    'that was not restarted for a new CA works until it connects again, and a late restart heals it',
    async () => {
      await using member = await SingleMemberSite.of('kube-apiserver');
      await using server = await startControlPlane(member, plainContainer(member));
      await waitUntilWorking(server, 'at first');
      expect(await server.log()).not.toMatch(/permission denied/);
      await member.trustNextCA();
      await server.refreshMounts();
      await waitUntilWorking(server, 'with two CAs');
      await member.switchToNextCA();
      await server.refreshMounts();
      await server.use();
      await member.restart();
      await expect(server.use()).rejects.toThrow();
      expect(await server.log()).toContain('certificate signed by unknown authority');
      await server.restart();
      await waitUntilWorking(server, 'after its restart');
    },
    withinMs,
  );

  test(
    'that is confined to a prefix cannot compact',
    async () => {
      await using member = await SingleMemberSite.of('kube-apiserver');
      const container = plainContainer(member);
      const flags = [...container.flags, '--etcd-compaction-interval=1s'];
      await using server = await startControlPlane(member, { ...container, flags });
      const refusal = /compact.*permission denied/i;
      await until('a refusal', async () => (refusal.test(await server.log()) ? { is: true } : { seen: 'none' }), 60);
      // The first revision is still there.
      expect(await member.asRoot('get', 'key', '--rev=1')).toBe('');
    },
    withinMs,
  );
});

describe('APISIX', () => {
  test.each(minorNames.filter((minor) => minor !== '3.6'))('also works with etcd %s', async (minor) => {
    await using member = await SingleMemberSite.of('APISIX', minor);
    await expect((await startApisix(member)).use()).resolves.toBeUndefined();
  });

  test('cannot use a certificate that names its user', async () => {
    await using member = await SingleMemberSite.of('APISIX');
    await member.issue('apisix-etcd', 'apisix', await member.secret('apisix-etcd'));
    await expect((await startApisix(member)).use()).rejects.toThrow(/CommonName/);
  });

  test('reads outside of the permission /apisix/ with the prefix /apisix', async () => {
    await using member = await SingleMemberSite.of('APISIX');
    const apisix = await startApisix(member, applicationSampleOf('APISIX').replace(/prefix: .*/, 'prefix: /apisix'));
    await expect(apisix.use()).rejects.toThrow(/range.*permission denied/);
  });
});
