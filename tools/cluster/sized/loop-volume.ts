// A volume with a size: XFS on a loop device with a sparse image. Runs in the keeper, so it is mounted only in the run's
// mount namespace, and `mount -o loop` sets autoclear: the kernel releases mount and device however the run ends.
// There is no freeze, because a frozen file system would keep killed processes, and so the namespace, alive.
import { readFileSync } from 'node:fs';
import { mkdir, rm, rmdir, stat, truncate, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { processesOf, readProcessFile, sendSignals } from '../chaos.ts';
import { errorCodeOf, exec } from '../exec.ts';
import { runFolder } from '../layout.ts';
import { until } from '../wait.ts';
import { parseMounts, podMountsOf, requireLoopMount, type Mount } from './mounts.ts';

/** mkfs.xfs refuses less. */
export const minimumBytes = 300 * 2 ** 20;

/** Far shorter than the time from the unmount of one Pod to the mount of its successor. */
const podMountPollMs = 50;
const releaseTimeoutSeconds = 30;

/** A fault that lasts until the volume is mounted again. */
export type MountFault = 'IOError' | 'ReadOnly';

export class LoopVolume {
  /** What Pods mount. A subfolder, so that a kubelet finds no path, and waits, while the volume is unmounted. */
  readonly path: string;
  readonly image: string;
  /** On the run's tmpfs, so that no command for an unmounted volume can reach a disk of the machine. */
  readonly mountPoint: string;
  private readonly faults = new Set<MountFault>();
  private isPermanent = false;
  private queue: Promise<unknown> = Promise.resolve();

  private constructor(name: string) {
    this.image = `${runFolder}/volumes/${name}.img`;
    this.mountPoint = `/run/volumes/${name}`;
    this.path = `${this.mountPoint}/volume`;
  }

  static async create(name: string, bytes: number): Promise<LoopVolume> {
    const volume = new LoopVolume(name);
    for (const folder of [dirname(volume.image), volume.mountPoint]) await mkdir(folder, { recursive: true });
    await writeFile(volume.image, '');
    await truncate(volume.image, bytes);
    await exec('mkfs.xfs', ['-q', volume.image]);
    await volume.mount();
    await mkdir(volume.path, { mode: 0o755 });
    // An early power cut must not take the folder away.
    await exec('sync', ['--file-system', volume.path]);
    return volume;
  }

  /** Grows the mounted file system. Never shrinks it. */
  grow(bytes: number): Promise<void> {
    return this.inTurn(async () => {
      const { source } = this.ownMount();
      if ((await stat(this.image)).size < bytes) await truncate(this.image, bytes);
      await exec('losetup', ['--set-capacity', source]);
      await exec('xfs_growfs', [this.mountPoint]);
    });
  }

  /**
   * Breaks the file system for its Pods, also for containers that restart. As with a CSI driver, it is mounted again
   * when its last Pod has gone, which ends the fault unless that is permanent.
   */
  fail(fault: MountFault, isPermanent: boolean): Promise<void> {
    return this.inTurn(async () => {
      await (fault === 'IOError' ? this.shutDown() : this.remountReadOnly());
      this.faults.add(fault);
      this.isPermanent = isPermanent;
      this.recoverAfterLastPod().catch((error: unknown) => console.log(`volumes: ${String(error)}`));
    });
  }

  /** Lets a permanent fault end with the last Pod. */
  repair(): Promise<void> {
    return this.inTurn(async () => {
      this.isPermanent = false;
    });
  }

  /**
   * Drops what is not synced, kills the containers, and mounts the volume again for the same Pods. The caller stops the
   * kubelets meanwhile, or they would start containers on empty folders.
   */
  cutPower(): Promise<void> {
    return this.inTurn(async () => {
      await this.shutDown();
      await this.mountAgain();
    });
  }

  /** A Pod that still has the volume keeps the loop device until it ends. */
  destroy(): Promise<void> {
    return this.inTurn(async () => {
      this.faults.clear();
      // A remount that timed out, as behind a stalled fsync, has left the volume unmounted.
      const isMounted = readMounts().some(({ target }) => target === this.mountPoint);
      if (isMounted) await exec('umount', ['--lazy', this.mountPoint]);
      await rmdir(this.mountPoint);
      await rm(this.image);
    });
  }

  private async recoverAfterLastPod(): Promise<void> {
    while (this.faults.size > 0) {
      await this.inTurn(async () => {
        const canRecover = this.faults.size > 0 && !this.isPermanent;
        if (canRecover && podMountsOf(readMounts(), this.ownMount()).length === 0) await this.mountAgain();
      });
      await sleep(podMountPollMs);
    }
  }

  /** Without `-f`, XFS writes neither its log nor dirty pages. Every later call fails with EIO. */
  private async shutDown(): Promise<void> {
    if (!this.faults.has('IOError')) await exec('xfs_io', ['-x', '-c', 'shutdown', this.ownMount().target]);
  }

  /** Kills the containers, because Linux refuses the remount while a file is open for writing. */
  private async remountReadOnly(): Promise<void> {
    const mount = this.ownMount();
    await until(`${mount.target} to be read-only`, releaseTimeoutSeconds, () => {
      killContainers(podMountsOf(readMounts(), mount), mount);
      return exec('mount', ['-o', 'remount,ro', mount.target]);
    });
  }

  /** The kernel keeps the state of a file system until its last mount has gone, also those inside of containers. */
  private async mountAgain(): Promise<void> {
    const mount = this.ownMount();
    const podMounts = podMountsOf(readMounts(), mount);
    await until(`${mount.source} to be released`, releaseTimeoutSeconds, async () => {
      killContainers(podMounts, mount);
      if (backingFileOf(mount) !== this.image) return true;
      const remaining = readMounts().filter(({ deviceNumber }) => deviceNumber === mount.deviceNumber);
      for (const { target } of remaining) await exec('umount', ['--lazy', target]);
      return undefined;
    });
    await this.mount();
    this.faults.clear();
    for (const { target } of podMounts) await exec('mount', ['--bind', this.path, target]);
  }

  private async mount(): Promise<void> {
    await exec('mount', ['-t', 'xfs', '-o', 'loop', this.image, this.mountPoint]);
  }

  private ownMount(): Mount {
    return requireLoopMount(readMounts(), this, backingFileOf);
  }

  /** Runs one change at a time, so that no unmount comes between the check of a mount and the command for it. */
  private inTurn(change: () => Promise<void>): Promise<void> {
    const done = this.queue.then(change);
    // The caller gets the error through `done`.
    this.queue = done.catch(() => undefined);
    return done;
  }
}

const readMounts = (pid: number | 'self' = 'self'): Mount[] => parseMounts(readProcessFile(pid, 'mountinfo'));

/** Undefined unless the device is an attached loop device. */
function backingFileOf({ deviceNumber }: Mount): string | undefined {
  try {
    return readFileSync(`/sys/dev/block/${deviceNumber}/loop/backing_file`, 'utf8').trim();
  } catch (error) {
    if (errorCodeOf(error) === 'ENOENT') return undefined;
    throw error;
  }
}

/** Kills those processes of the Pods that have mounted the file system. */
function killContainers(pods: readonly { podUID: string }[], { deviceNumber }: Mount): void {
  const hasVolume = (pid: number) => readMounts(pid).some((mount) => mount.deviceNumber === deviceNumber);
  sendSignals(pods.flatMap(({ podUID }) => processesOf(`pod${podUID}`)).filter(hasVolume), 'SIGKILL');
}
