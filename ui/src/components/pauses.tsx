// The repairs that wait because of earlier ones, and the button that ends the wait.

import { change } from "../data/client";
import { MINUTE, resources, useNow } from "../data/page";
import { useRights } from "../data/rights";
import type { ClusterRepairs } from "../data/types";
import { pauseTexts } from "../judge/repair";
import { Prose } from "./prose";
import { Question } from "./question";
import { ReadOnly } from "./read_only";

interface Props {
  plan: ClusterRepairs;
  /** The pause follows a success, and no repair waits for its end. */
  isRoutine?: boolean;
}

export function Pauses({ plan: { cluster, pauses, mode }, isRoutine = false }: Props) {
  const now = useNow(MINUTE);
  const { may } = useRights();
  const resume = async () => {
    await change("POST", "/api/v1/repairs/resume", { cluster });
    resources.refresh("/api/v1/repairs");
  };
  const effect = mode === "auto" ? "starts at once" : "is proposed again";
  return (
    <section className="section half pauses" aria-label="Paused repairs">
      {pauseTexts(pauses, now, isRoutine).map((text) => (
        <p key={text} className={isRoutine ? "second" : undefined}>
          <Prose text={text} />
        </p>
      ))}
      {!isRoutine && <ReadOnly action="operate" cluster={cluster} />}
      {!isRoutine && may("operate", cluster) && (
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
