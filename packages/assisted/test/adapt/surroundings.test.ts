/** What a program expects of its authors' machines. */
import { expect, test } from 'vitest';
import {
  guessSeedList,
  listWriters,
  missingFolders,
  portableChanges,
} from '../../src/adapt/surroundings.js';

const filesOf = (files: Record<string, string>) => new Map(Object.entries(files));
const list = '10.0.0.1:4000\n10.0.0.1:4001\n';

test('a README shows the form of the seed list, and is not the list', () => {
  const files = filesOf({
    'README.md': 'Seeds, one in each line:\n\n127.0.0.1 5000\n127.0.0.1 5001\n',
    'peer.py': "with open('config.txt') as file: read(file)",
  });
  expect(guessSeedList(files)).toMatchObject({ file: 'config.txt', line: '{ip} {port}' });
});

test('the code that reads an empty list tells its form', () => {
  const files = filesOf({ 'seeds.txt': '', 'peer.py': "open('seeds.txt').read().split(',')" });
  expect(guessSeedList(files)).toEqual({ file: 'seeds.txt', line: '{ip},{port}' });
});

test('the columns that the code looks up are the header of a missing list', () => {
  const code = "for row in csv.DictReader(open('seeds.csv')): dial(row['Host'], row['Port'])";
  expect(guessSeedList(filesOf({ 'peer.py': code }))?.first).toBe('Host,Port');
});

test('an empty list gets bare ports if the code reads each line as a number', () => {
  const code = "ports = [int(line.strip()) for line in open('config.txt')]";
  expect(guessSeedList(filesOf({ 'peer.py': code, 'config.txt': '' }))?.line).toBe('{port}');
});

test('a missing JSON list is written as the README shows it', () => {
  const shown = '{\n  "seeds": ["10.0.0.1:4000"]\n}';
  const files = filesOf({ 'README.md': `Create:\n\n${shown}\n`, 'peer.py': 'open("config.json")' });
  expect(listWriters(files)).toEqual([expect.stringContaining(shown)]);
});

test('each copy of the list is a template, and an old log or a list of peers is none', () => {
  const files = filesOf({
    'a/config.txt': list,
    'b/config.txt': list,
    'seed_4000.txt': list,
    'output.txt': list,
    'peer_list.txt': '10.0.0.1:7000\n',
    'a/seed.py': "open('peer_list.txt', 'w')",
  });
  expect(guessSeedList(files)?.templates).toEqual(['a/config.txt', 'b/config.txt']);
});

test.each([
  [
    'a.py',
    'bind(socket.gethostbyname(socket.gethostname()))',
    "bind(socket.gethostbyname('{ip}'))",
  ],
  ['a.py', 'use("10.0.0.1", "10.0.0.12:80", "0.0.0.0")', 'use("{ip}", "{ip}:80", "0.0.0.0")'],
  ['a.py', 'SEED_NODES = [("10.0.0.1", 4000), ("10.0.0.2", 4001)]\nrun()', '{seeds}\nrun()'],
  ['a.py', 'seed_ports = [4000, 4001]\nseeds = []', '{seeds}\nseeds = []'],
  ['a.go', 'var seeds = []string{"10.0.0.1:4000", "10.0.0.1:4001"}', 'var {seeds}'],
  ['A.java', 'a = InetAddress.getLocalHost();', 'a = InetAddress.getByName("{ip}");'],
  ['a.c', 'gethostname(own, sizeof(own));', '(snprintf(own, sizeof(own), "{ip}"), 0);'],
  ['a.py', 'open(r"C:\\Users\\me\\My Work\\config.txt")', 'open(r"config.txt")'],
  ['a.py', 'open("/study/me/config.txt")', 'open("config.txt")'],
  ['a.py', 'open("Config.txt")', 'open("config.txt")'],
  ['a.py', 'open("work/config.txt")', 'open("config.txt")'],
  ['a.py', 'open(here + "/config.txt")', 'open(here + "/config.txt")'],
  ['a.py', '# host = "10.0.0.1"', '# host = "10.0.0.1"'],
])('in %s, %j becomes %j', (file, code, expected) => {
  const changes = portableChanges(filesOf({ [file]: code, 'config.txt': list }), {
    file: 'config.txt',
  });
  expect(changes.reduce((text, one) => text.replaceAll(one.find, one.with), code)).toBe(expected);
});

test('a folder for logs is created unless it is there or the program creates it', () => {
  const code = 'open(f"logs/peer_{port}.txt", "a")';
  expect(missingFolders(filesOf({ 'peer.py': code }))).toEqual(['logs']);
  expect(missingFolders(filesOf({ 'peer.py': code, 'logs/old.txt': '' }))).toEqual([]);
  expect(missingFolders(filesOf({ 'peer.py': `os.mkdir("logs")\n${code}` }))).toEqual([]);
});
