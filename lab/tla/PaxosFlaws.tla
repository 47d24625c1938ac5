----------------------------- MODULE PaxosFlaws -----------------------------
(* Definitions that replace parts of Paxos. checks.txt says which, and what TLC must then find. *)
EXTENDS Paxos, MembersFlaws

InForceWhenVoted(s) ==
  LET named == {v \in At(votes[s], known[s] + 1) : v.value.kind = "members"}
  IN IF named = {} THEN MembersAt(known[s]) ELSE (CHOOSE v \in named : TRUE).value.members

IgnoresWitnesses(p, slot) == {v \in At(p.evidence, slot) : v.value.kind # "omitted"}

VotesBeforeItIsNamed(s, k) == TRUE

Next03 == Next \/ (Introductions03(InUse, Leads) /\ UNCHANGED <<running, paxos>>)
=============================================================================
