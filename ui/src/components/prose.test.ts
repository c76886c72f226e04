import { expect, test } from "vitest";
import { Prose } from "./prose";

test.each([
  ["Set `distribution`, then run `alerts test`.", ["Set ", "<distribution>", ", then run ", "<alerts test>", "."]],
  ["One ` stays.", ["One ` stays."]],
  [null, [""]],
])("the code in %j", (text, parts) => {
  const shown = Prose({ text }).map(({ type, props }) => (type === "code" ? `<${props.children}>` : props.children));
  expect(shown).toEqual(parts);
});
