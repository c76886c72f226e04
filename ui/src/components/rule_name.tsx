// The name of a rule, which a phone wraps between its words: "KnownBad" and "Version".
export function RuleName({ name }: { name: string }) {
  return name.split(/(?=[A-Z][a-z])/).map((word, index) => (
    <span key={`${index}`} className="rule-word">
      {word}
    </span>
  ));
}
