// Draws a page of the manual. Names enter only its commands, after the Markdown has been parsed.
import { createContext, Fragment, type ReactNode, useContext, useMemo } from "react";
import { manualAddress, type Subject } from "../address";
import { commandsOf, filledIn, type Target } from "../text/commands";
import { anchorsOf, destinationOf, sessionOf, type Token, unescaped } from "../text/markdown";
import { Command, InlineCommand } from "./command";
import { Link } from "./link";
import { ShownCluster } from "./shown_cluster";
import { Words } from "./words";

interface Props {
  /** Below docs/. */
  file: string;
  tokens: readonly Token[];
  /** Links pass it on to the next page. */
  subject: Subject;
  /** Undefined: the commands stay as they are written. */
  target: Target | undefined;
}

const Page = createContext<Omit<Props, "tokens"> & { anchors: Map<Token, string> }>({
  file: "",
  subject: {},
  target: undefined,
  anchors: new Map(),
});

// Unlike the name of a command, these can be run as they are.
const IS_COMMAND =
  /^((?:cd |\(read ).*etcd-monitor |etcd-monitor .*(?:\$|--config=|--cluster|--endpoints=)|curl |nc |ip |journalctl |dmesg |openssl |kubectl |docker )/;
const EXPLAINS_VARIABLES = /^`\$ALL`.* explained in /;

/** `isExample`: it is in emphasis, which marks a command that the reader is not meant to run. */
function InlineCode({ text, isExample = false }: { text: string; isExample?: boolean }) {
  const { file, target } = useContext(Page);
  // A variable by itself is the subject of its sentence.
  const shown = target && !/^\$\w+$/.test(text) ? filledIn(text, target) : text;
  const isCommand = !isExample && file.startsWith("runbooks/") && (shown !== text || IS_COMMAND.test(text));
  return isCommand ? (
    <InlineCommand text={shown} />
  ) : (
    <code>{shown.includes("-") ? <Words text={shown} /> : shown}</code>
  );
}

// The keyboard must be able to scroll it.
const Wide = ({ children }: { children: ReactNode }) => (
  // biome-ignore lint/a11y/noNoninteractiveTabindex: see above
  <div className="scrolls" tabIndex={0}>
    {children}
  </div>
);

const Output = ({ text }: { text: string }) => (
  <Wide>
    <pre>{text}</pre>
  </Wide>
);

function CodeBlock({ text, language }: { text: string; language: string }) {
  const { file, target } = useContext(Page);
  if (language === "console") {
    return sessionOf(text).map(({ command, output }, index) => (
      <Fragment key={`${index}`}>
        {command && <Command text={command} />}
        {output && <Output text={output} />}
      </Fragment>
    ));
  }
  if (language === "" && file.startsWith("runbooks/")) {
    return (
      <div className="commands">
        {commandsOf(text).map(({ command, comment }, index) => (
          <Command key={`${index}`} text={target ? filledIn(command, target) : command} comment={comment} />
        ))}
      </div>
    );
  }
  return language === "" || language === "text" ? <Output text={text} /> : <Command text={text} />;
}

function PageLink({ to, children }: { to: string; children: ReactNode }) {
  const { file, subject } = useContext(Page);
  const destination = destinationOf(to, file);
  switch (destination.kind) {
    case "page":
      return <Link href={manualAddress(destination.file, subject) + destination.fragment}>{children}</Link>;
    case "picture":
      return <a href={manualAddress(destination.file)}>{children}</a>;
    case "web":
      return (
        <a href={destination.url} rel="noreferrer">
          {children}
        </a>
      );
    case "source":
      return (
        <>
          {children} <span className="muted">({destination.path} in the source code)</span>
        </>
      );
  }
}

function Picture({ from, text }: { from: string; text: string }) {
  const destination = destinationOf(from, useContext(Page).file);
  return destination.kind === "picture" ? <img src={manualAddress(destination.file)} alt={text} /> : text;
}

function Table({ token }: { token: Token & { type: "table" } }) {
  return (
    <Wide>
      <table>
        <thead>
          <tr>
            {token.header.map((cell, column) => (
              <th key={`${column}`}>{draw(cell.tokens)}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {token.rows.map((row, index) => (
            <tr key={`${index}`}>
              {row.map((cell, column) => (
                <td key={`${column}`} className="wrap">
                  {draw(cell.tokens)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </Wide>
  );
}

function Part({ token }: { token: Token }): ReactNode {
  const { anchors, target } = useContext(Page);
  switch (token.type) {
    case "heading": {
      const Heading = `h${token.depth}` as "h1";
      return <Heading id={anchors.get(token)}>{draw(token.tokens)}</Heading>;
    }
    case "paragraph":
      return target && EXPLAINS_VARIABLES.test(token.raw) ? null : <p>{draw(token.tokens)}</p>;
    case "list": {
      const items = token.items.map((item, index) => <li key={`${index}`}>{draw(item.tokens)}</li>);
      return token.ordered ? <ol start={token.start || 1}>{items}</ol> : <ul>{items}</ul>;
    }
    case "table":
      return <Table token={token} />;
    case "blockquote":
      return <blockquote>{draw(token.tokens)}</blockquote>;
    case "code":
      return <CodeBlock text={token.text} language={token.lang?.split(" ")[0] ?? ""} />;
    case "codespan":
      return <InlineCode text={unescaped(token.text)} />;
    case "link":
      return <PageLink to={token.href}>{draw(token.tokens)}</PageLink>;
    case "image":
      return <Picture from={token.href} text={unescaped(token.text)} />;
    case "strong":
      return <b>{draw(token.tokens)}</b>;
    case "em": {
      const [only, ...others] = token.tokens;
      const isCode = only?.type === "codespan" && others.length === 0;
      return isCode ? <InlineCode text={unescaped(only.text)} isExample /> : <i>{draw(token.tokens)}</i>;
    }
    case "del":
      return <del>{draw(token.tokens)}</del>;
    case "br":
      return <br />;
    case "hr":
      return <hr />;
    case "html":
      return token.raw.replace(/<!--.*?-->/gs, "");
    case "text":
    case "escape":
      return "tokens" in token && token.tokens ? draw(token.tokens) : unescaped(token.text);
    default:
      return null;
  }
}

const draw = (tokens: readonly Token[]) => tokens.map((token, index) => <Part key={`${index}`} token={token} />);

export function Markdown({ file, tokens, subject, target }: Props) {
  const anchors = useMemo(() => anchorsOf(tokens), [tokens]);
  const parts = useMemo(() => draw(tokens), [tokens]);
  const { cluster, member } = subject;
  const page = useMemo(
    () => ({ file, subject: { cluster, member }, target, anchors }),
    [file, cluster, member, target, anchors],
  );
  return (
    // The cluster in the bar must not enter the examples of the guide.
    <ShownCluster.Provider value={null}>
      <Page.Provider value={page}>
        <article className="markdown">{parts}</article>
      </Page.Provider>
    </ShownCluster.Provider>
  );
}
