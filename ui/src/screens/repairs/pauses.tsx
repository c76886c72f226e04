// The repairs that wait because of earlier ones, and the button that ends the wait.
import { Prose } from "../../components/prose";
import { Question } from "../../components/question";
import { ReadOnly } from "../../components/read_only";
import { change } from "../../data/client";
import { resources } from "../../data/page";
import { useRights } from "../../data/rights";
import type { ClusterRepairs } from "../../data/types";
import { pauseTexts } from "../../judge/repair";

export function Pauses({ plan: { cluster, pauses, mode }, now }: { plan: ClusterRepairs; now: number }) {
  const { may } = useRights();
  const resume = async () => {
    await change("POST", "/api/v1/repairs/resume", { cluster });
    resources.refresh("/api/v1/repairs");
  };
  const effect = mode === "auto" ? "starts at once" : "is proposed again";
  return (
    <section className="section half" aria-label="Paused repairs">
      {pauseTexts(pauses, now).map((text) => (
        <p key={text}>
          <Prose text={text} />
        </p>
      ))}
      <ReadOnly action="operate" cluster={cluster} />
      {may("operate", cluster) && (
        <p className="actions">
          <Question
            text="Resume repairs"
            title={`Resume repairs on ${cluster}?`}
            effect={`The pause ends. A repair that is needed ${effect}.`}
            confirm="Resume"
            onConfirm={resume}
          />
        </p>
      )}
    </section>
  );
}
