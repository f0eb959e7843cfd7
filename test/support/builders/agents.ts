// How an operator that runs in a Pod starts agents.
import type { AgentSource } from '../../../src/controllers/agent-pod/program.ts';

export const agents: AgentSource = {
  ownPod: { namespace: 'operators', name: 'op' },
  command: ['node', 'agent.js'],
  pullSecrets: [],
};
