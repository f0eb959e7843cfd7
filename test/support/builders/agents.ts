// How an operator that runs in a Pod starts agents.
import type { AgentImageSource } from '../../../src/controllers/agent-pod/program.ts';

export const agentSource: AgentImageSource = {
  ownPod: { namespace: 'operators', name: 'op' },
  command: ['node', 'agent.js'],
  pullSecrets: [],
};
