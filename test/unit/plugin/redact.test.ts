// A report has no secret: one case for each form that a secret has in logs, objects and dumps.
import { describe, expect, test } from '@jest/globals';
import { readFileSync } from 'node:fs';
import { readDump } from '../../../src/explain/dump.ts';
import { explain } from '../../../src/explain/explain.ts';
import { redactSecrets } from '../../../src/plugin/commands/report.ts';

describe('removed', () => {
  test.each([
    ['a private key', '-----BEGIN EC PRIVATE KEY-----\nSECRET\nSECRET\n-----END EC PRIVATE KEY-----'],
    ['a private key in JSON', '{"tls.key":"-----BEGIN PRIVATE KEY-----\\nSECRET\\n-----END PRIVATE KEY-----\\n"}'],
    ['a key of age', 'identity: AGE-SECRET-KEY-1SECRET'],
    ['a token', 'Authorization: Bearer SECRET.abc'],
    ['a JSON Web Token', 'token=eyJSECRET.eyJSECRET.SECRET'],
    ['a password in a URL', 'http://user:SECRET@proxy.example.com:3128'],
    ['a field of an object', '"password": "SECRET", "size": 3'],
    ['a field of YAML', 'secretAccessKey: SECRET'],
    ['a flag', '--password=SECRET --size=3'],
    ['a field of JSON in a text', '{\\"password\\":\\"SECRET\\"}'],
    [
      'a key of etcd in the log of a slow request',
      '"request":"header:<ID:1 > put:<key:\\"/users/a SECRET\\" value_size:3 >"',
    ],
    [
      'a value in the log at level Debug',
      '"raftReq":"header:<ID:1 > put:<key:\\"a\\" value:\\"{\\\\\\"SECRET\\\\\\":\\\\\\"SECRET\\\\\\"}\\" >","next":1',
    ],
    ['a password in the log at level Debug', 'auth_user_add:<name:"shop" password:"SECRET \\" SECRET" >'],
    ['a key with a quote in the log of a slow request', 'put:<key:\\"/a\\\\\\"SECRET;SECRET\\" value_size:3 >'],
    ['a key with a quote in a trace', 'trace[1] put{key:/a\\"SECRET;SECRET; req_size:12; }'],
    ['a login in the log at level Debug', 'authenticate:<name:\\"shop\\" simple_token:\\"SECRET\\" >'],
    ['a password with a comma', '"password": "SECRET,SECRET \\"SECRET", "size": 3'],
    ['a password with a comma in YAML', 'password: SECRET,SECRET'],
    ['a password in a text that was cut off', '"password": "SECRET'],
    ['a login of etcdctl', 'etcdctl --user root:SECRET,SECRET get a'],
    ['a login of a proxy', 'Authorization: Basic SECRET='],
    ['a signed address', 'https://a.blob.core.windows.net/b?sv=2024&sig=SECRET%3D&se=1'],
    ['a range of keys in a trace', 'trace[1] range{range_begin:/users/SECRET; range_end:/users/SECRET0; }'],
    ['a key with a space in a trace', 'trace[1] put{key:/users/a SECRET; req_size:12; }'],
  ])('%s', (_, text) => {
    expect(redactSecrets(text)).toContain('REMOVED');
    expect(redactSecrets(text).replaceAll('AGE-SECRET', '')).not.toContain('SECRET');
  });
});

test('what a bug report needs stays', () => {
  const text =
    '{"credentialsSecret":"backup-keys","clientSecret":"etcd-client-tls","podHash":"ab12","node":"node-1","address":"http://10.0.0.1:2379"}\ntolerations:\n- key: dedicated';
  expect(redactSecrets(text)).toBe(text);
});

test('a dump is still a dump, with the same explanation', () => {
  const dump = readFileSync('test/fixtures/dump-member-down.json', 'utf8');
  expect(explain(readDump(redactSecrets(dump)))).toBe(explain(readDump(dump)));
});
