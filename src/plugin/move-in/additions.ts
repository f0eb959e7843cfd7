// Proposes `pod.env`, `pod.volumes` and `pod.volumeMounts` for what the manifest leaves out. They stay comments: the
// old chart owns their Secrets. Pure.
import { reservedPathPattern, reservedVariablePattern } from '../../crd/helpers/pod-additions.ts';
import { isDroppedFlag, unknownVariables } from './flags.ts';
import { podTemplateSpecOf, type SourceInstallation } from './installation.ts';
import type { SourceEtcdSettings } from './settings.ts';

/**
 * The optional `spec.pod` that would keep the migration source's extra environment variables and mounted files.
 * Undefined if there is nothing to propose.
 */
export function proposedAdditions(installation: SourceInstallation, settings: SourceEtcdSettings): object | undefined {
  const { volumes, volumeMounts } = proposedVolumes(installation, settings);
  const fields = Object.entries({ env: proposedVariables(installation, settings), volumes, volumeMounts }).filter(
    ([, list]) => list.length > 0,
  );
  return fields.length === 0 ? undefined : { pod: Object.fromEntries(fields) };
}

/** Matches the environment variables whose values `move-in` prints. Any other value can be a password. */
const publicVariables = /^(GOGC|GODEBUG|GOTRACEBACK|TZ)$/;

/** The entries for `spec.pod.env` that would keep the migration source's extra environment variables. */
const proposedVariables = (installation: SourceInstallation, settings: SourceEtcdSettings): readonly object[] =>
  unknownVariables(installation, settings)
    .filter((name) => !new RegExp(reservedVariablePattern).test(name))
    .map((name) => {
      const place = settings.places.get(name);
      if (place === undefined)
        return { name, value: publicVariables.test(name) ? settings.variables.get(name) : 'COPY THE VALUE' };
      return {
        name,
        valueFrom: {
          [place.kind === 'Secret' ? 'secretKeyRef' : 'configMapKeyRef']: { name: place.name, key: place.key },
        },
      };
    });

/**
 * The migration source's volumes and mounts to propose for `spec.pod`: those with a file that a left-out flag or an
 * extra environment variable names.
 */
function proposedVolumes(installation: SourceInstallation, settings: SourceEtcdSettings) {
  const values = [
    ...[...settings.flags].filter(([name]) => isDroppedFlag(name)).map(([, value]) => value),
    ...unknownVariables(installation, settings).map((name) => settings.variables.get(name) ?? ''),
  ];
  const allowed = (podTemplateSpecOf(installation.set).volumes ?? []).filter(
    ({ secret, configMap, emptyDir }) => secret ?? configMap ?? emptyDir,
  );
  const volumeMounts = (settings.container.volumeMounts ?? [])
    .filter(
      ({ name, mountPath }) =>
        allowed.some((each) => each.name === name) && values.some((value) => value.includes(mountPath)),
    )
    .map(({ name, mountPath, subPath, readOnly }) => ({
      name,
      mountPath: isAllowedPath(mountPath) ? mountPath : `/mnt${mountPath}`,
      subPath,
      readOnly,
    }));
  return { volumeMounts, volumes: allowed.filter(({ name }) => volumeMounts.some((each) => each.name === name)) };
}

/** Whether `spec.pod` can mount a volume at this path: it is not reserved. */
const isAllowedPath = (path: string): boolean => !new RegExp(reservedPathPattern).test(path);
