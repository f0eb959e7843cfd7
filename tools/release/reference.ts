// Names of images, such as registry.example.com/team/etcd-operator:0.1.0@sha256:… Pure.

export interface ImageReference {
  /** With the port, if there is one. */
  readonly registry: string;
  readonly repository: string;
  /** The digest, else the tag. */
  readonly version: string;
}

const registry = /(?<registry>localhost|[\w-]+(?=[.:])[\w.-]*)(?<port>:\d+)?/;
const repository = /(?<repository>[a-z0-9]+(?:[._/-]+[a-z0-9]+)*)/;
const version = /(?::(?<tag>[\w.-]+))?(?:@(?<digest>sha256:[0-9a-f]{64}))?/;
const pattern = new RegExp(`^${registry.source}/${repository.source}${version.source}$`);

/** Parses an image name. Throws if the registry is left out: there is no default. */
export function parseImageReference(text: string): ImageReference {
  const parts = pattern.exec(text)?.groups;
  if (parts === undefined) {
    throw new Error(`${text} is no complete name of an image, such as registry.example.com/team/image:1.0`);
  }
  const { registry = '', port = '', repository = '', tag = 'latest', digest = tag } = parts;
  return { registry: `${registry}${port}`, repository, version: digest };
}
