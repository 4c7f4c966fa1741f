// A line diff by longest common subsequence.

const MAX_CELLS = 250000;

/** Returns [sign, line] pairs, where the sign is '-', '+' or ' '. */
export function diff(before, after) {
  const [a, b] = [before.split('\n'), after.split('\n')];
  const head = [];
  const tail = [];
  while (a.length && b.length && a[0] === b[0]) {
    head.push([' ', a.shift()]);
    b.shift();
  }
  while (a.length && b.length && a.at(-1) === b.at(-1)) {
    tail.unshift([' ', a.pop()]);
    b.pop();
  }
  const replaced = () => [...a.map(line => ['-', line]), ...b.map(line => ['+', line])];
  return [...head, ...(a.length * b.length > MAX_CELLS ? replaced() : align(a, b)), ...tail];
}

function align(a, b) {
  const common = Array.from({length: a.length + 1}, () => new Uint16Array(b.length + 1));
  for (let i = a.length - 1; i >= 0; i--) {
    for (let j = b.length - 1; j >= 0; j--) {
      common[i][j] = a[i] === b[j] ? common[i + 1][j + 1] + 1 : Math.max(common[i + 1][j], common[i][j + 1]);
    }
  }
  const lines = [];
  for (let i = 0, j = 0; i < a.length || j < b.length;) {
    if (a[i] === b[j]) {
      lines.push([' ', a[i++]]);
      j++;
    } else if (j === b.length || (i < a.length && common[i + 1][j] >= common[i][j + 1])) {
      lines.push(['-', a[i++]]);
    } else {
      lines.push(['+', b[j++]]);
    }
  }
  return lines;
}
