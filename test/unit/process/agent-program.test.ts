// With which image and command an operator outside of a Pod starts its agents.
import { expect, test } from '@jest/globals';
import { resolveAgentProgram } from '../../../src/controllers/agent-pod/program.ts';
import { applicationFiles, operatorSettings } from '../../../tools/build/operator-image.ts';
import { FakeKube } from '../../support/fakes/kube.ts';

const outside = { command: ['/home/me/node', '/home/me/agent.js'], pullSecrets: ['pull'] };

test('a named image runs with its own paths', async () => {
  const agent = applicationFiles.find(({ built }) => built === 'agent.js')?.path;
  expect(await resolveAgentProgram(new FakeKube(), { ...outside, image: 'operator:1' })).toEqual({
    image: 'operator:1',
    command: [...operatorSettings.entrypoint.slice(0, -1), agent],
    pullSecrets: ['pull'],
  });
});

test('the operator guesses no image', async () => {
  expect(await resolveAgentProgram(new FakeKube(), outside)).toBeUndefined();
});
