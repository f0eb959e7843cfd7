// An object has a note of the fields that the spec sets. So the operator can remove them later, and touches no others.
import { describe, expect, test } from '@jest/globals';
import {
  userFields,
  withInherited,
  patchOf,
  fieldNamesAnnotation,
  removedFields,
} from '../../../../../src/controllers/cluster/desired/user-fields.ts';
import { cluster } from './example.ts';
import { annotations } from '../../../../../src/crd/labels.ts';

const gift = userFields({ team: 'a', 'example.com/tier': 'x' }, { note: 'y' }, { trafficDistribution: 'PreferClose' });
const memory = 'labels:example.com/tier,labels:team,annotations:note,fields:trafficDistribution';

describe('fields of the spec', () => {
  test('are noted by name, in a fixed order', () => {
    expect(fieldNamesAnnotation(gift)).toEqual({ [annotations.given]: memory });
    expect(fieldNamesAnnotation(userFields({ 'example.com/tier': 'z', team: 'b' }))).toEqual({
      [annotations.given]: 'labels:example.com/tier,labels:team',
    });
  });

  test('leave no note if there are none', () => {
    expect(fieldNamesAnnotation(userFields())).toEqual({});
  });

  test('never replace the labels by which the operator finds its objects', () => {
    const bad = userFields(
      { 'etcdoperator.dev/cluster-uid': 'x', 'app.kubernetes.io/name': 'x', team: 'a' },
      { 'etcdoperator.dev/started': 'x' },
    );
    expect(bad).toEqual({ labels: { team: 'a' }, annotations: {}, fields: {} });
  });
});

describe('inherited metadata', () => {
  const inheritedMetadata = {
    labels: { team: 'all', 'app.kubernetes.io/instance': 'shop', 'app.kubernetes.io/name': 'x' },
    annotations: { note: 'all' },
  };

  test('has a lower rank than the fields of the object, and no reserved names', () => {
    const own = userFields({ team: 'b' }, { other: 'x' }, { type: 'ClusterIP' });
    expect(withInherited({ ...cluster, inheritedMetadata }, own)).toEqual({
      labels: { team: 'b', 'app.kubernetes.io/instance': 'shop' },
      annotations: { note: 'all', other: 'x' },
      fields: { type: 'ClusterIP' },
    });
  });
});

describe('removed fields', () => {
  const none = { labels: [], annotations: [], fields: [] };

  test('are those in the note that the spec no longer sets', () => {
    expect(removedFields(memory, userFields({ team: 'b' }))).toEqual({
      labels: ['example.com/tier'],
      annotations: ['note'],
      fields: ['trafficDistribution'],
    });
  });

  test('are none if the spec still sets all, or never set any', () => {
    expect(removedFields(memory, gift)).toEqual(none);
    expect(removedFields(undefined, gift)).toEqual(none);
    expect(removedFields('', gift)).toEqual(none);
  });

  test('are never fields of the operator or required fields, also if somebody edited the note', () => {
    const written =
      'labels:etcdoperator.dev/cluster,labels:app.kubernetes.io/name,annotations:etcdoperator.dev/started,fields:clusterIP,fields:ports,x,:';
    expect(removedFields(written, gift)).toEqual(none);
  });
});

describe('the patch', () => {
  test('sets the fields of the spec, removes old ones, and leaves the others alone', () => {
    const metadata = { uid: 'u', labels: { team: 'b' }, annotations: { [annotations.given]: 'labels:team' } };
    expect(patchOf({ metadata }, removedFields(memory, userFields({ team: 'b' })))).toEqual({
      metadata: {
        uid: 'u',
        labels: { team: 'b', 'example.com/tier': null },
        annotations: { [annotations.given]: 'labels:team', note: null },
      },
    });
  });

  test('removes the note if the spec sets nothing', () => {
    expect(patchOf({ metadata: { uid: 'u' } })).toMatchObject({
      metadata: { annotations: { [annotations.given]: null } },
    });
  });
});
