// What is pending, out of date or only true in part says so.
import { expect, test } from "vitest";
import type { Alerts, Event, Events, Members, WriteHistory } from "../src/data/types";
import { changeAnswers, expectUsable, fakePages } from "./fake_pages";

const open = fakePages();

test("Events does not show a pending alert as one that has fired", async () => {
  const at = new Date().toISOString();
  const pending = { at, type: "alert_pending", subject: "A", severity: "critical", cluster: "prod-eu", text: "Down." };
  const { page } = await open("/ui/c/prod-eu/events?type=all", (page) =>
    changeAnswers<Events>(page, "/api/v1/events", () => ({ events: [pending as Event] })),
  );
  expect(await page.locator("table.history td.wrap").innerText()).toBe("Pending: Down.");
  await page.context().close();
});

test("Keys says that it has left out the monitor's own prefix, if that is written most", async () => {
  const { page } = await open("/ui/c/prod-eu/keys", (page) =>
    changeAnswers<WriteHistory>(page, "/api/v1/writes", ({ groups }) => ({
      groups: groups.map((group, index) =>
        index > 0 ? group : { ...group, prefix: "/etcd-monitor/", rates: { ...group.rates, writes_per_second: 1e6 } },
      ),
    })),
  );
  expect(await page.getByText("most written prefix").innerText()).toMatch(/^Apart from the monitor's own keys/);
  await page.context().close();
});

test("the figures of a member that is down are marked as old", async () => {
  const { page } = await open("/ui/c/prod-eu/members/infra3", (page) =>
    changeAnswers<Members>(page, "/api/v1/cluster/members", ({ members }) => ({
      members: members.map((each) => ({ ...each, responds: each.name !== "infra3" })),
    })),
  );
  await page.getByRole("heading", { name: "Raft, when it last responded" }).waitFor();
  await page.getByRole("link", { name: "next step" }).waitFor();
  await expectUsable(page, "member-down");
  await page.context().close();
});

test("the reason why nobody was notified leaves room for the buttons on a phone", async () => {
  const nobody = "Nobody was notified: no channels configured.";
  const { page } = await open("/ui/c/prod-eu/alerts", (page) =>
    changeAnswers<Alerts>(page, "/api/v1/alerts", ({ alerts }) => ({
      alerts: alerts.map((alert) => ({ ...alert, notified: [], not_notified: nobody })),
    })),
  );
  await page.getByText(nobody).first().waitFor();
  await expectUsable(page, "alerts-not-notified");
  await page.context().close();
});
