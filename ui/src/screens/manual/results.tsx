// What a search of the manual found: the guide and the runbooks first, then the reference.
import { useMemo, useState } from "react";
import { manualAddress, type Subject } from "../../address";
import { Loading, Unreadable } from "../../components/block";
import { Link } from "../../components/link";
import { useSections } from "../../data/manual";
import { excerptOf, type Section, search } from "../../text/search";
import { count } from "../../text/units";

const FIRST_RESULTS = 6;

interface Props {
  query: string;
  subject: Subject;
}

function Group({ title, found, query, subject }: Props & { title: string; found: readonly Section[] }) {
  const [showsAll, setShowsAll] = useState(false);
  if (found.length === 0) return null;
  const shown = showsAll ? found : found.slice(0, FIRST_RESULTS);
  return (
    <section aria-label={title}>
      <h2>{title}</h2>
      <ul>
        {shown.map((section) => (
          <li key={section.file + section.fragment}>
            <Link href={manualAddress(section.file, subject) + section.fragment} data-row>
              <b>{section.page}</b>
              {section.heading && ` › ${section.heading}`}
            </Link>
            <p className="second">
              {excerptOf(section, query).map((part, index) =>
                index % 2 ? <mark key={`${index}`}>{part}</mark> : part,
              )}
            </p>
          </li>
        ))}
      </ul>
      {shown.length < found.length && (
        <button type="button" onClick={() => setShowsAll(true)}>
          Show all {found.length}
        </button>
      )}
    </section>
  );
}

const isReference = ({ file }: Section) => file.startsWith("reference/");

export function Results(props: Props) {
  const { query } = props;
  const { data, problem } = useSections();
  const found = useMemo(() => data && search(data, query), [data, query]);
  if (problem) return <Unreadable problem={problem} name="The manual" />;
  if (!found) return <Loading rows={6} />;
  return (
    <div className="results" key={query}>
      <h1>
        {found.length === 0 ? "No results" : count(found.length, "result")} for “{query}”
      </h1>
      <Group title="Guide and runbooks" found={found.filter((each) => !isReference(each))} {...props} />
      <Group title="Reference" found={found.filter(isReference)} {...props} />
    </div>
  );
}
