----------------------------- MODULE MoveFlaws -----------------------------
(* Definitions that replace parts of Move. checks.txt says which, and what TLC must then find. *)
EXTENDS Move

Always == TRUE
Never == FALSE
Always1(a) == TRUE
Always2(a, b) == TRUE
Never1(a) == FALSE
Never2(a, b) == FALSE

Nobody == {}

ReplacesNobody(wanted) == {{}}

TrustsDuty(n, i) == i = 0

AnyThatAnswers(n) == n \notin Silent

OnlyClean(n) == said[n] = "nothing" /\ n \notin Holders

NoTickets(message, nodes) == ~message.isReport /\ DOMAIN message.content \cap nodes # {}

NoSequence(message, nodes) == message.isReport /\ DOMAIN message.content \cap nodes # {}

TrustsBackup(i) ==
  [index |-> i, wanted |-> MembersAt(i) \ log[i].leaving, lost |-> {}, isConfirmed |-> TRUE, isInDoubt |-> FALSE]

TrustsEmptyReport(voters) ==
  \A n \in (Holders \cap row.wanted) \ voters : said[n] \in {"nothing", "empty"} /\ voters \subseteq row.wanted

ExplainsAll(voters) == row.isConfirmed

OnlyThePlan == target

(* No flaw, but a bound: no autopilot has anything to do. *)
IsAtRest == decided = {} /\ Joining = {} /\ \A n \in Voters : list[n].wanted = Voters
=============================================================================
