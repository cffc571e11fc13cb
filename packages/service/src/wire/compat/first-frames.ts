/**
 * The frames that every node with the extension `streams` knows. A node of 0.1.2 knows no
 * others, names none in its `hello`, and bans a neighbor that sends any. Never add to this list.
 */

export const firstFrames: ReadonlySet<string> = new Set([
  ...['hello', 'notes', 'want', 'lacks', 'base', 'end', 'data', 'ack'],
  ...['map/note', 'map/push', 'map/missed', 'map/fetch', 'map/audit', 'map/answer', 'map/unfollow'],
]);
