// Reads a mount table: which loop device is mounted at a path, and where Pods have it. Pure.

/** One line of /proc/PID/mountinfo. */
export interface Mount {
  /** `MAJOR:MINOR`, the same for all mounts of one file system. */
  readonly deviceNumber: string;
  /** The folder of the file system that is mounted. Not `/` for the bind mount of a subfolder. */
  readonly root: string;
  readonly target: string;
  readonly type: string;
  readonly source: string;
}

export function parseMounts(mountinfo: string): Mount[] {
  const lines = mountinfo.split('\n').filter((line) => line !== '');
  return lines.map((line) => {
    const [mount = '', fileSystem = ''] = line.split(' - ');
    const [, , deviceNumber = '', root = '', target = ''] = mount.split(' ');
    const [type = '', source = ''] = fileSystem.split(' ');
    return { deviceNumber, root, target, type, source };
  });
}

/**
 * The mount of this image at exactly this path. Throws for any other path: a shutdown or a remount acts on the whole
 * file system that has the path, which for a plain folder is the machine's own disk.
 */
export function requireLoopMount(
  mounts: readonly Mount[],
  { mountPoint, image }: { readonly mountPoint: string; readonly image: string },
  backingFileOf: (mount: Mount) => string | undefined,
): Mount {
  // A later mount hides an earlier one.
  const mount = mounts.findLast(({ target }) => target === mountPoint);
  if (mount === undefined) throw new Error(`${mountPoint} is not a mount point`);
  if (mount.type !== 'xfs' || mount.root !== '/' || backingFileOf(mount) !== image)
    throw new Error(`${mountPoint} has ${mount.source} (${mount.type}), not the loop device of ${image}`);
  return mount;
}

/** The bind mounts that kubelets have made of a file system, one for each Pod. */
export function podMountsOf(mounts: readonly Mount[], { deviceNumber }: Mount): { target: string; podUID: string }[] {
  return mounts.flatMap((mount) => {
    const podUID = /\/kubelet\/pods\/([^/]+)\/volumes\//.exec(mount.target)?.[1];
    return mount.deviceNumber === deviceNumber && podUID !== undefined ? [{ target: mount.target, podUID }] : [];
  });
}
