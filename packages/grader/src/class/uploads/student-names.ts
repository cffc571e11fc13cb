/**
 * Derives students' names from file names. Learning platforms export names like `Garcia
 * Maria_48213_assignsubmission_file_code.zip`; people want `Garcia Maria`. Corrections are stored
 * under that name, so it depends only on the names in the folder.
 */
import { createHash } from 'node:crypto';
import { archivePattern } from './archive.js';

/** What the name of a file or folder says. */
export interface FileNameInfo {
  readonly student: string;
  /** The platform's id of the student, since two may have the same name; empty without one. */
  readonly id: string;
  /**
   * Canvas's number of the file, which grows with time; 0 if it does not look like a Canvas file.
   * `lab_2_1045_kim.zip` looks like one too, but may not be.
   */
  readonly canvasNumber: number;
  /** When it was submitted, if the platform exports every attempt. Later ones sort last. */
  readonly attempt: string;
  /** The student's name for the file. */
  readonly file: string;
}

/** File names of the learning platforms. */
const platformPatterns: readonly RegExp[] = [
  // Moodle: NAME_NUMBER_assignsubmission_file_FILE, without FILE for a folder.
  /^(?<student>.+?)_(?<id>\d+)_assignsubmission_[a-z]+(?:_(?<file>.*))?$/,
  // Blackboard: ASSIGNMENT_NAME_attempt_TIME_FILE.
  /^(?<id>.+)_(?<student>[^_]+)_attempt_(?<attempt>\d{4}-\d[\d-]*)(?:_(?<file>.*))?/,
  // Canvas without names: anon_ID_NUMBER_FILE, with LATE before it if it was late.
  /^(?:LATE_)?(?<student>anon_(?<id>[a-zA-Z0-9]+))_(?<upload>\d+)_(?<file>.+)$/,
  // Canvas: NAME_NUMBER_NUMBER_FILE, with LATE after the name if it was late. The first number is
  // the student's.
  /^(?<student>[^_]+?)(?:_LATE)?_(?<id>\d+)_(?<upload>\d+)_(?<file>.+)$/,
];

/**
 * Characters of a folder's name; systems allow 255 bytes, and the paths below it need space too.
 */
const folderCharactersMax = 60;
/** Digits that distinguish equal names: short to read, and enough for any class. */
const hashDigits = 6;

/** Reads a name. macOS stores letters and accents separately, so they are combined first. */
export function parseFileName(fileName: string): FileNameInfo {
  const name = fileName.normalize('NFC');
  for (const pattern of platformPatterns) {
    const { groups = {} } = pattern.exec(name) ?? {};
    const { student = '', id = '', attempt = '', file = name, upload = 0 } = groups;
    if (student.trim() !== '') {
      return { student: student.trim(), id, canvasNumber: Number(upload), attempt, file };
    }
  }
  const student = name.replace(archivePattern, '');
  return { student, id: '', canvasNumber: 0, attempt: '', file: name };
}

/**
 * Names for the students' folders that work with any program: plain letters, no spaces. They are
 * all different, also on systems that ignore case.
 */
export function folderNames(students: readonly string[]): ReadonlyMap<string, string> {
  const plain = students.map((student) => {
    const letters = student.normalize('NFKD').replace(/\p{M}/gu, '');
    const name = letters.replace(/[^\w-]+/g, '-').replace(/^-+|-+$/g, '');
    // If anything but spaces and punctuation is lost, it could be the whole name.
    return { student, name, isWhole: /^[\w\s.,'-]+$/.test(letters) };
  });
  const lowerCase = plain.map(({ name }) => name.toLowerCase());
  return new Map(
    plain.map(({ student, name, isWhole }) => {
      const short = name.slice(0, folderCharactersMax);
      const isOnly = lowerCase.filter((one) => one === name.toLowerCase()).length === 1;
      if (isWhole && isOnly && name !== '' && short === name) return [student, name];
      const hash = createHash('sha256').update(student).digest('hex').slice(0, hashDigits);
      return [student, short === '' ? hash : `${short}-${hash}`];
    }),
  );
}
