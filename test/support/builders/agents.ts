// How an operator that runs in a Pod starts agents.
import type { AgentImageSource } from '../../../src/controllers/agent-pod/program.ts';

/** Test settings for how the operator starts agent Pods: with the image of its own Pod, and this command. */
export const agentSource: AgentImageSource = {
  ownPod: { namespace: 'operators', name: 'op' },
  command: ['node', 'agent.js'],
  pullSecrets: [],
};
