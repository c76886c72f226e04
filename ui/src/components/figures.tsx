// Text in which a line does not end between a number and its unit.
const FIGURE = /(\b\d[\d.]* (?:%|(?:ms|s|min|h|d|[kMGT]?B)\b))/;

export function Figures({ text }: { text: string }) {
  return text.split(FIGURE).map((part, index) =>
    index % 2 === 1 ? (
      <span key={`${index}`} className="unbroken">
        {part}
      </span>
    ) : (
      part
    ),
  );
}
