import { expect, test } from "vitest";
import { StreamTurn } from "./tabs";

test.each([
  ["+0", [0]],
  ["+0 +1", [0, 1]],
  ["+0 +1 +1 +1", [0, 1]],
  ["+0 +1 +2 +3 +4 +5 +6", [5, 6]],
  ["+0 +1 +2 +3 +0", [0, 3]],
  ["+0 +1 +2 +3 -3", [1, 2]],
  ["+0 -0", []],
])("after tabs are used (+) and hidden (-) as in %s, the tabs %j hold a stream", (steps, holders) => {
  const tabs: StreamTurn[] = Array.from(
    { length: 7 },
    (_, own) =>
      new StreamTurn((claim) => {
        for (const other of tabs) if (other !== tabs[own]) other.hear(claim);
      }),
  );
  for (const step of steps.split(" ")) tabs[Number(step[1])]?.want(step[0] === "+");
  expect(tabs.flatMap((tab, index) => (tab.isMine ? index : []))).toEqual(holders);
});
