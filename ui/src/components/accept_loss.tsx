// Accepting a loss of data: next steps no longer protect the members that may have the only copy.
import { change } from "../data/client";
import { resources, useResource } from "../data/page";
import { useRights } from "../data/rights";
import type { Losses } from "../data/types";
import { AuthorField, authorAndComment } from "./acknowledge";
import { Question } from "./question";

const LOSSES = "/api/v1/losses";

/** Shown only while nobody has accepted the loss with this ID. */
export function AcceptLoss({ id }: { id: string }) {
  const { may } = useRights();
  const answer = useResource<Losses>(LOSSES, { every: 5000, topics: ["alert"] });
  const loss = answer.data?.losses.find((each) => each.id === id);
  if (!loss || !may("operate", loss.cluster)) return null;
  const accept = async (form: FormData) => {
    try {
      await change("POST", `${LOSSES}/${encodeURIComponent(loss.id)}/accept`, authorAndComment(form));
    } finally {
      resources.refresh(LOSSES);
      resources.refresh("/api/v1/incidents");
    }
  };
  return (
    <div className="buttons">
      <Question
        text="Accept the loss"
        title={`Accept the loss of data in ${loss.cluster}?`}
        effect={`${loss.summary} ${loss.effect}`}
        confirm="Give up the lost data"
        onConfirm={accept}
      >
        <AuthorField />
        <label>
          Comment
          <input name="comment" placeholder="why the data is not needed" />
        </label>
      </Question>
    </div>
  );
}
