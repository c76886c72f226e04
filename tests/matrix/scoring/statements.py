"""What the product's sentences state, and during which faults that is true. Other sentences state nothing."""

import itertools
import re
from functools import cache
from typing import NamedTuple

MEMBER = re.compile(r"\betcd\d\b")
# In a pattern, `{m}` stands for the members that the statement blames.
MEMBERS = r"etcd\d(?:(?:, |,? and )etcd\d)*"
# It names all members.
ROLLING = r"[Rr]olling restart|restarted one (by one|after|at a time)"

KILLED = {"dead-process", "lost-quorum"}
STOPPED = KILLED | {"lost-host", "rolling-restart"}
SILENT = STOPPED | {"frozen-member"}
CUTS = {"cut-link", "member-cut-off"}
DISKS = {"slow-disk", "two-slow-disks"}
SLOW = DISKS | {"starved-follower"}
WRITES = {"write-storm", "full-database"}
LOAD = WRITES | {"large-reads"}
OUTAGES = {"lost-quorum", "two-slow-disks"}
DISRUPTIONS = SILENT | CUTS | SLOW
NO_FAULT = set()
HARMLESS = {"harmless-lists", "harmless-reads", "harmless-backups"}
# The monitor states these as observations. All other faults have a cause, or an alert of their own.
OBSERVED = {"write-storm", "large-reads"}


class Statement(NamedTuple):
    pattern: str
    names: set               # the faults that it states
    also_true: set = set()   # the faults of which it is only a symptom


STATEMENTS = (
    # Members.
    Statement(r"etcd on {m} (has|had|have) stopped|{m} (has |have )?(crashed|exited)", KILLED, {"rolling-restart"}),
    Statement(r"the hosts? of {m} (is|are|was|were) (down|unreachable)|{m} (cannot|could not) be reached over the network", {"lost-host"}),
    Statement(r"(?<!of ){m} (is|are|was|were|has been|have been) (still )?down", KILLED | {"lost-host"}, SILENT),
    Statement(r"(one member|\d members) (is|are|was|were) down", NO_FAULT, SILENT),
    Statement(r"(one member|\d members) may be down|one more failure", NO_FAULT, SILENT | CUTS),
    Statement(r"{m} (had )?stopped responding", {"lost-quorum"}, DISRUPTIONS),
    Statement(r"{m} ((is|are|was|were) not responding|(has|have) not responded|(does|did) not respond)", NO_FAULT, DISRUPTIONS),
    Statement(r"{m} (is|was) (frozen|paused|hanging)", {"frozen-member"}, SLOW),
    Statement(ROLLING, {"rolling-restart"}),
    Statement(r"{m} (was |were |has |have |has been |have been )?restarted", {"rolling-restart"}, STOPPED),
    Statement(r"(keeps|kept) restarting", NO_FAULT),
    Statement(r"(one member|{m}) (keeps|kept) (dropping out|failing)", NO_FAULT, {"slow-disk", "starved-follower"} | CUTS),
    Statement(r"(?<!of ){m} has stalled", NO_FAULT, SLOW | {"frozen-member"}),
    Statement(r"{m} (is|was) responding slowly", NO_FAULT, SLOW | LOAD),
    Statement(r"({m}|a member) (is|was) (receiving a snapshot|catching up|behind the leader|not keeping up)", NO_FAULT, DISRUPTIONS),
    # The network. A lost host and a frozen member have no links either, but that is not their fault.
    Statement(r"the link between {m} (is|was) (cut|down)|{m} (cannot|could not) reach each other", {"cut-link"}),
    Statement(r"a link between followers (is|was) cut", NO_FAULT, {"cut-link"}),
    Statement(r"(?<!monitor and ){m} (is|are|was|were) (cut off|isolated)", {"member-cut-off"}, {"cut-link"}),
    Statement(r"network (is|was) partitioned|network fault|messages between members (are|were) not getting through", CUTS),
    Statement(r"network (may be|may have been) partitioned|network between the members .*may be failing", NO_FAULT, CUTS),
    Statement(r"{m} (cannot|could not) reach (the leader|the other|any other|its peers)|{m} (has|had) no leader", NO_FAULT, CUTS | OUTAGES),
    Statement(r"the network of {m} (is|was) down", NO_FAULT, {"lost-host", "member-cut-off"}),
    Statement(r"(the network of {m}|network between the members) (is|was) slow|keeps going down|the link between etcd\d and etcd\d is slow", NO_FAULT),
    Statement(r"packets to etcd\d (are|were) being lost", NO_FAULT, {"lossy-monitor-link", "lost-host"}),
    Statement(r"between (this|the) monitor and [^.]* (slow|los(es|ing) packets)|monitor's (own )?(link|network|path|connection)", {"lossy-monitor-link"}),
    Statement(r"between (this|the) monitor and [^.]* (is|was) cut", NO_FAULT, {"lossy-monitor-link"}),
    Statement(r"monitor (cannot|could not|can no longer) reach", NO_FAULT, {"lossy-monitor-link"} | SILENT),
    # Resources.
    Statement(r"the disks? of {m} ((is|are|was|were) slow|(has|have|had) stalled|stalls?)", DISKS),
    Statement(r"a disk (is|was|may be) slow|the disks of several members", DISKS),
    Statement(r"{m} (is|was) not getting enough CPU", {"starved-follower"}, {"frozen-member"}),
    Statement(r"database (of \w+ )?(is|was) full|filling the database", {"full-database"}),
    Statement(r"database (of \w+ )?(is nearly full|is [\d.]+ ?% full|has reached|will be full|is growing)", NO_FAULT, WRITES),
    # Clients. Harmless traffic may be observed, but not blamed.
    Statement(r"(writes|write requests)( on etcd\d)? (rose|reached)", {"write-storm"}, WRITES),
    Statement(r"data sent to clients rose|outgoing data on etcd\d rose", {"large-reads"}, HARMLESS),
    Statement(r"reads( on etcd\d)? rose", NO_FAULT, {"large-reads"} | HARMLESS),
    Statement(r"writing faster than|reading large ranges|keeping etcd busy", NO_FAULT),
    Statement(r"keys\b[^.]* (were|have been) deleted|keys\b[^.]* (disappeared|fell from)|lost [\d,]+ (of its [\d,]+ )?keys", {"deletion"}),
    Statement(r"(requests|logins)\b[^.]* rejected|rejected (requests|logins)|(rejects|is rejecting) [^.]*(requests|logins)|wrong password", {"changed-password"}),
    # Faults that are never staged.
    Statement(r"is (being )?defragment|a compaction is|disk of etcd\d is full|certificate[^.]* expired|memory usage of|too many connections|"
              r"not reading its events|different data|(two|more than one) leaders?\b|smaller quota|monitor cannot log in|"
              r"that this monitor runs", NO_FAULT),
    # What applications notice.
    Statement(r"quorum (is|was) lost|cluster \w+ (is|was) down|not accepting writes", NO_FAULT, OUTAGES),
    Statement(r"^all writes (have )?fail", NO_FAULT, OUTAGES | {"full-database"}),
    Statement(r"cluster (\w+ )?(has|had) no leader|electing a leader|leader (of \w+ )?(is changing|keeps changing|(has )?changed)|holding elections",
              NO_FAULT, DISRUPTIONS),
    Statement(r"sending heartbeats late", NO_FAULT, DISRUPTIONS | LOAD),
    Statement(r"(requests|reads|writes)( (to|through) \w+( of prod)?)? (are|were) (slow|held up)|(a member|(?<!of )(?<!and )etcd\d( of prod)?) (is|was) slow",
              NO_FAULT, DISRUPTIONS | LOAD),
    Statement(r"(requests|reads|writes)( (to|through) \w+( of prod)?)? (are failing|have failed)", NO_FAULT,
              DISRUPTIONS | {"full-database", "changed-password"}),
)

ALL_CLEAR = re.compile(r"^(prod: )?Healthy\b|^No problem")
# Of a line that is about the present.
ENDED = re.compile(r"^Resolved\b|\((ended|last seen) [^)]* earlier\)|\b(was|were|had|kept|did not|could not)\b|working again")
# `explain` may describe the past in the past tense.
ENDED_EARLIER = re.compile(r"\b(ended|last seen) [^.]* earlier")
# An instruction or a condition is no statement.
ADVICE = re.compile(r"(If|When|Otherwise|Check|Do not|Find|See|Wait)\b")
UNDECIDED = re.compile(r"(?i)\beither\b|, or ")


class Found(NamedTuple):
    statement: Statement
    words: str
    members: set

    def is_true_of(self, fault):
        return fault.cause in self.statement.names | self.statement.also_true and self.members <= set(fault.members or self.members)

    def names(self, fault):
        return fault.cause in self.statement.names and self.is_true_of(fault)


def sentences(text):
    return [sentence for sentence in re.split(r"(?<=\.)\s+|\s*\n\s*", text) if sentence and not ADVICE.match(sentence)]


def found_in(sentence):
    return [Found(statement, match[0], set(MEMBER.findall(" ".join(filter(None, match.groupdict().values())))))
            for statement in STATEMENTS for match in compiled(statement.pattern).finditer(sentence)]


@cache
def compiled(pattern):
    names = (f"members{n}" for n in itertools.count())
    return re.compile(re.sub(r"\{m\}", lambda _: f"(?P<{next(names)}>{MEMBERS})(?: of prod)?", pattern), re.IGNORECASE)
