--------------------------- MODULE FoundingFlaws ---------------------------
(* Definitions that replace parts of Founding. checks.txt says which, and what TLC must then find. *)
EXTENDS Founding

MajorityDecides(s, names) == IsMajority(names, Founders)

BindingIsNotStored(s) == {}

BindsAgain(s, a) == TRUE

BindsOnlyIfNamed(s, a) == bound[s] = {} /\ s \in a.record

AllAreFresh(answers, speaker, listener) == answers

(* No flaw, but a bound: the first disks of n1 and n2 leave out n3, and the other disks leave out n1. *)
OppositeOptions(s) == IF s \in {11, 21} THEN {{3}} ELSE {{1}}
=============================================================================
