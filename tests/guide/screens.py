"""The limits of a screen, as docs/development/conventions.md states them."""

import re
from collections import Counter

LONGEST_LINE = 120
# So many equal words in a row are a repetition.
REPEATED_WORDS = 7
BOOKKEEPING = r"not currently detected|No longer true|alerts? (is|are) firing|Rates cover|is not shown|measured over"
# A busy machine makes alerts about the disk or the latency of each member pending for minutes.
PENDING_ALERT = r"(?m)^[0-9a-f]{16} +\w+ +pending .*\n(?: .*\n)*"


def is_prose(line: str) -> bool:
    """Tables and commands on lines of their own are not counted."""
    return len(re.findall(r"\S  +", line.strip())) < 3 and not re.match(r" +(etcd-monitor|systemctl) ", line)


def faults_of(screen: str, most_words: int) -> list[str]:
    prose = [line.strip() for line in re.sub(PENDING_ALERT, "", screen).splitlines() if is_prose(line)]
    words = [re.findall(r"[\w/%:.-]*\w", line.lower()) for line in prose]
    runs = Counter(" ".join(line[i:i + REPEATED_WORDS]) for line in words for i in range(len(line) - REPEATED_WORDS + 1))
    faults = [f"says twice: {run}" for run, count in runs.items() if count > 1]
    faults += [f"is too long: {line}" for line in prose[1:] if len(line) > LONGEST_LINE]
    faults += [f"is bookkeeping: {line}" for line in prose if re.search(BOOKKEEPING, line)]
    if (count := sum(map(len, words))) > most_words:
        faults.append(f"has {count} words, not at most {most_words}")
    return faults
