// For the publishing workflow: `node tools/release/check-image-node.ts v26.15.0` fails if that version is too old.
import { imageNodeProblem } from './image-node.ts';

const problem = await imageNodeProblem(process.argv[2]);
if (problem !== undefined) {
  console.error(problem);
  process.exitCode = 1;
}
