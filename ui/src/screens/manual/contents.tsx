// The table of contents: the three books, the pages of the open book, and the sections of the open page.
import { Fragment } from "react";
import { manualAddress, type Subject } from "../../address";
import { Unreadable } from "../../components/block";
import { Link } from "../../components/link";
import { useChapters } from "../../data/manual";
import { BOOKS, readmeOf } from "../../text/contents";
import { anchorsOf, plainText, type Token } from "../../text/markdown";

interface Props {
  /** The open page, below docs/. */
  file: string;
  tokens: readonly Token[] | undefined;
  subject: Subject;
}

function Sections({ file, tokens = [], subject }: Props) {
  const sections = [...anchorsOf(tokens)].filter(([token]) => token.type === "heading" && token.depth === 2);
  return (
    <ul>
      {sections.map(([token, anchor]) => (
        <li key={anchor}>
          <Link href={`${manualAddress(file, subject)}#${anchor}`}>{plainText([token])}</Link>
        </li>
      ))}
    </ul>
  );
}

/** The list scrolls by itself, and the open page may be far down. */
function scrollToItem(item: HTMLElement | null): void {
  const list = item?.closest("nav");
  if (item && list) list.scrollTop = item.offsetTop - list.clientHeight / 3;
}

function Pages({ folder, ...open }: Props & { folder: string }) {
  const { data = [], problem } = useChapters(folder);
  if (problem) return <Unreadable problem={problem} name="The contents" />;
  return data.map(({ title, pages }) => (
    <Fragment key={title}>
      <p className="note">{title}</p>
      <ul>
        {pages.map(({ file, title: text }) => (
          <li key={file} ref={file === open.file ? scrollToItem : undefined}>
            <Link href={manualAddress(file, open.subject)} aria-current={file === open.file ? "page" : undefined}>
              {text}
            </Link>
            {file === open.file && <Sections {...open} />}
          </li>
        ))}
      </ul>
    </Fragment>
  ));
}

/** `isUnfolded`: on a phone, where it stays so while the reader changes the book. */
export function Contents({ isUnfolded, ...open }: Props & { isUnfolded: boolean }) {
  const book = BOOKS.find(({ folder }) => open.file.startsWith(`${folder}/`)) ?? BOOKS[0];
  const bookAddress = (folder: string) => {
    const readme = manualAddress(readmeOf(folder), open.subject);
    return isUnfolded ? `${readme}${readme.includes("?") ? "&" : "?"}contents` : readme;
  };
  return (
    <>
      <div className="pick">
        {BOOKS.map(({ folder, title }) => (
          <Link
            key={folder}
            className="button"
            href={bookAddress(folder)}
            aria-current={open.file.startsWith(`${folder}/`) ? "true" : undefined}
          >
            {title}
          </Link>
        ))}
      </div>
      {/* A hidden list cannot scroll to the open page, so it is drawn again. */}
      <nav key={String(isUnfolded)} aria-label="Contents">
        <Pages folder={book.folder} {...open} />
      </nav>
    </>
  );
}
