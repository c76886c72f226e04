import { expect, test } from "vitest";
import { proseParts } from "./prose";

test.each([
  ["Set `distribution`, then run `alerts test`.", ["Set ", "<distribution>", ", then run ", "<alerts test>", "."]],
  ["Run `etcd-monitor backup now`.", ["Run ", "<etcd-monitor backup now --cluster=prod>", "."]],
  ["One ` stays.", ["One ` stays."]],
  [null, [""]],
])("the code in %j", (text, parts) => {
  const shown = proseParts(text, "prod").map(({ type, props }) =>
    type === "code" ? `<${props.children.props.text}>` : props.text,
  );
  expect(shown).toEqual(parts);
});
