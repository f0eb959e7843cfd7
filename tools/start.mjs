// @ts-check
// The first thing that every `npm run` command starts. Plain JavaScript without dependencies, for the system's Node: it
// makes the machine ready, installs the packages of the lockfile and starts the command itself with Node 26. It does no
// work itself.
const oldestNode = 20;
const running = Number(process.versions.node.split('.')[0]);
if (running < oldestNode) {
  console.error(`Node 26 is needed, this is ${process.version}: see https://nodejs.org/en/download`);
  process.exit(2);
}

// Imported only now, because an older Node would fail on them with words that help nobody.
const { checkout } = await import('./build/catalog.mjs');
const { asksForHelp, helpOf, isCommand, overview } = await import('./help.mjs');
const { checkMachine } = await import('./preflight/machine.mjs');
const { installModules } = await import('./preflight/modules.mjs');
const { needsOf } = await import('./preflight/needs.mjs');
const { findNode, runNode } = await import('./preflight/node.mjs');
const { proxyEnvironment } = await import('./preflight/proxy.mjs');
const { orRefuse } = await import('./preflight/refusal.mjs');

const [command = '', ...args] = process.argv.slice(2);
if (!isCommand(command)) {
  console.error(overview);
  process.exit(command === '--help' ? 0 : 2);
}
if (asksForHelp(command, args)) {
  console.log(helpOf(command));
  process.exit(0);
}
process.exitCode = await orRefuse(async () => {
  const needs = needsOf(command, args);
  const installDebianPackages = checkMachine(needs, command);
  findNode();
  // The build takes longest, and needs no package of Debian or npm. So it runs while they are installed.
  const building = needs.localCluster ? runNode([`${checkout}tools/build/cluster-programs.ts`]) : Promise.resolve(0);
  installDebianPackages();
  installModules();
  // Only here: the other commands talk to a local cluster, which no proxy can reach.
  if (command === 'release') Object.assign(process.env, proxyEnvironment(process.env));
  return (await building) || runNode([`${checkout}tools/commands/${command}.ts`, ...args]);
});
