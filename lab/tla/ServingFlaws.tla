---------------------------- MODULE ServingFlaws ----------------------------
(* Definitions that replace parts of Serving. checks.txt says which, and what TLC must then find. *)
EXTENDS Serving

Always == TRUE
Never1(a) == FALSE

ServesAtOnce(own) == own.group # 0

OnlyTheHeader == table.isFounded

AnyAnswer == \E n \in wanted : said[n].answers

IdOfBackup == table.id

AnyLeaderMayHaveServed(n) == TRUE

ReplacesLostGroup(n) == ~HasLeader(KnownId)

(* No flaw, but a weaker assumption. *)
KnowsOfFounding(own) == own.isFounded
=============================================================================
