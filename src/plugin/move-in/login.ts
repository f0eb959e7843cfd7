// Where the password of root is. The manifest names its Secret, and never has the password. Pure.
import { quoted } from '../../values/sentence.ts';
import { namespaceOf, noteIf, placeOfFile, type Finding, type Installation, type Place } from './installation.ts';
import type { Settings } from './settings.ts';

export interface Password {
  readonly name: string;
  readonly key: string;
}

/** The variables of Bitnami's image, and the names that start scripts use. */
const variables = ['ETCD_ROOT_PASSWORD', 'ROOT_PASSWORD'];

export function passwordOf(found: Installation, settings: Settings, cluster: string): Finding<Password | undefined> {
  const given = variables.flatMap((name) => placesOf(found, settings, name));
  const place = given.find((each) => each?.kind === 'Secret');
  const tokens = noteIf(
    settings.flags.get('auth-token')?.startsWith('jwt') === true,
    'Differs',
    'The new members give simple tokens instead of JWT. Clients log in again after the switch: the Go client does so by itself.',
  );
  if (place !== undefined) {
    const text = `Keep the Secret ${quoted(place.name)} when you uninstall the old members, or give spec.auth.rootPasswordSecret another one first.`;
    return { spec: { name: place.name, key: place.key }, notes: [{ kind: 'Do', text }, ...tokens] };
  }
  if (given.length > 0) {
    const name = `${cluster}-root`;
    const command = `kubectl -n ${namespaceOf(found.set)} create secret generic ${name} --from-file=password=FILE`;
    const text = `The password of root is in no Secret. Write it into a file without a line break, and run \`${command}\`.`;
    return { spec: { name, key: 'password' }, notes: [{ kind: 'Do', text }, ...tokens] };
  }
  const text =
    'Whether etcd has users: the Pods name no password of root. If it has, set spec.auth.enabled. Unless a certificate is root, also set spec.auth.rootPasswordSecret and spec.standby.endpoints.passwordSecret. With http, set spec.tls.client.mode to Allow.';
  return { spec: undefined, notes: [{ kind: 'Unknown', text }] };
}

/** One entry for each form of the variable that is set. Undefined: the value stands in the Pod itself. */
function placesOf(
  found: Installation,
  { container, variables, places }: Settings,
  name: string,
): readonly (Place | undefined)[] {
  const [value = '', file = ''] = [variables.get(name), variables.get(`${name}_FILE`)];
  return [...(file === '' ? [] : [placeOfFile(found, container, file)]), ...(value === '' ? [] : [places.get(name)])];
}
