----------------------------- MODULE RaftFlaws -----------------------------
(* Definitions that replace parts of Raft. checks.txt says which, and what TLC must then find. *)
EXTENDS Raft, MembersFlaws

EstablishedAtOnce(l) == TRUE

Next03 == Next \/ (Introductions03(InUse, Leads) /\ UNCHANGED <<running, raft>>)
=============================================================================
