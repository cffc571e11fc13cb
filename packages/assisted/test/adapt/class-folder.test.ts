/** Whether `lab adapt` gets one submission or a class. */
import { expect, test } from 'vitest';
import { folderWith } from '../../../../test/kit/folders.js';
import { isClassFolder } from '../../src/adapt/adapt-class.js';

const program = {
  'seed.py': 'import sys\nport = sys.argv[1]\nlisten(port)\n',
  'peer.py': 'import sys\nport = sys.argv[1]\nconnect(port)\n',
};

function below(folder: string, files: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(files).map(([name, text]) => [`${folder}/${name}`, text]),
  );
}

test('the hand-ins of several students are a class, however a platform names them', () => {
  const classes: readonly Readonly<Record<string, string>>[] = [
    { ...below('anna', program), ...below('ben', program) },
    { 'anna.zip': '', 'ben.tar.gz': '' },
    { 'anna/p2p.zip': '', 'ben/p2p.zip': '' },
    {
      'Garcia Maria_48213_assignsubmission_file/p2p.zip': '',
      'Kim Jun_48214_assignsubmission_file/p2p.zip': '',
    },
    {
      'garciamaria_100_2000_seed.py': program['seed.py'],
      'garciamaria_100_2001_peer.py': program['peer.py'],
      'kimjun_101_2002_seed.py': program['seed.py'],
      'kimjun_101_2003_peer.py': program['peer.py'],
    },
    // A class of one, for example the first hand-in.
    { 'anna.zip': '' },
    { 'anna/p2p.zip': '', 'anna.yaml': '' },
    { 'Garcia Maria_48213_assignsubmission_file/p2p.zip': '' },
    {
      'garciamaria_100_2000_seed.py': program['seed.py'],
      'garciamaria_100_2001_peer.py': program['peer.py'],
    },
  ];
  for (const files of classes)
    expect(isClassFolder(folderWith(files)), Object.keys(files)[0]).toBe(true);
});

test('one submission is no class, whatever lies beside its code', () => {
  const submissions: readonly Readonly<Record<string, string>>[] = [
    program,
    below('src', program),
    { ...below('src', program), 'report/pictures.zip': '' },
    { ...program, 'old.zip': '' },
    { ...program, 'notes_10_20_lab.txt': '' },
    { 'notes.txt': '' },
  ];
  for (const files of submissions)
    expect(isClassFolder(folderWith(files)), Object.keys(files)[0]).toBe(false);
});
