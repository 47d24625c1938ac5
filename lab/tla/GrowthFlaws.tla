---------------------------- MODULE GrowthFlaws ----------------------------
(* Definitions that replace parts of Growth. checks.txt says which, and what TLC must then find. *)
EXTENDS Growth

DoesNotAsk(s) == TRUE

NeverGivesWay(own, other) == FALSE

AlwaysGivesWay(own, other) == TRUE

RivalIsNotStored(s) == FALSE
=============================================================================
