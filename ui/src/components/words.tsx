// Code that wraps only at its spaces. A browser would also end a line after a dash, inside a flag.
export function Words({ text }: { text: string }) {
  return text.split(/(\s+)/).map((part, index) =>
    /[^\w\s]/.test(part) ? (
      <span key={`${index}`} className={/^['"]?https?:/.test(part) ? "word url" : "word"}>
        {part}
      </span>
    ) : (
      part
    ),
  );
}
