// Pages whose data is not known yet, or cannot be read, must not look well.
import type { Page } from "playwright-core";
import { expect } from "vitest";
import { saveScreenshot } from "./browser";

export const KINDS = ["slow", "failing", "dying"] as const;

const TEXTS = {
  slow: /Loading\.|did not respond/,
  // The event stream reports its failure after some seconds.
  failing: /could not be loaded/,
  dying: /etcd-monitor did not respond|etcd-monitor is not responding|is interrupted/,
};
// The clusters, and the state of this one, are known. All else is slow, or fails.
const OTHERS = /\/api\/v1\/(?!clusters|cluster\/(status|members)\?)/;
const CLAIMS = /Healthy\.|\b(no|none|nothing) (?!TLS|connection)\w+|\b0 alerts?|All channels are working/gi;

/** What is green on the screen. */
function greenThings(): string[] {
  const probe = document.body.appendChild(document.createElement("i"));
  probe.className = "ok";
  const green = getComputedStyle(probe).color;
  probe.remove();
  return [...document.querySelectorAll("svg *, main *")].flatMap((element) => {
    const { fill, color } = getComputedStyle(element);
    const isGreen = element instanceof SVGElement ? fill === green : color === green && element.children.length === 0;
    const isVisible = element.getClientRects().length > 0 && !element.closest(".stale main");
    return isGreen && isVisible ? [element.parentElement?.outerHTML.slice(0, 200) ?? ""] : [];
  });
}

async function harm(page: Page, kind: (typeof KINDS)[number]): Promise<void> {
  if (kind === "slow") await page.route(OTHERS, () => undefined);
  if (kind === "failing")
    await page.route(OTHERS, (route) => route.fulfill({ status: 503, json: { detail: "the disk is full" } }));
  // The page is open already.
  if (kind === "dying") await page.route(/\/api\/|\/auth\/|\/health/, (route) => route.abort());
  else await page.reload();
}

export async function expectNothingClaimed(page: Page, kind: (typeof KINDS)[number], paths: readonly string[]) {
  await harm(page, kind);
  if (kind === "dying") await page.getByText("No connection to etcd-monitor").waitFor();
  for (const path of paths) {
    await page.evaluate((to) => {
      history.pushState(null, "", to);
      dispatchEvent(new PopStateEvent("popstate"));
    }, path);
    await page.locator("main").getByText(TEXTS[kind]).first().waitFor();
    expect((await page.locator("main").innerText()).match(CLAIMS), path).toBeNull();
    expect(await page.evaluate(greenThings), path).toEqual([]);
    await saveScreenshot(page, `${kind}${path.replace(/\W+/g, "-")}`);
  }
}
