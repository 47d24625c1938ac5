------------------------------- MODULE Growth -------------------------------
(* A group that one founder has begun alone, and that has outgrown it. The founder may then lose its disk, and start again
   with the same settings. A group is named after the storage that has founded it.

   An empty founder asks the processes that it knows. If one of them is silent, the founder waits only for some time. *)
EXTENDS Storages

CONSTANTS
  Known,    \* the other names whose address the founder has
  MayBeCut  \* whether a member can stay silent for as long as the founder waits

VARIABLES
  group,         \* on each storage: the group that it has entered, or 0
  voters,        \* of each group: the storages that count
  bound,         \* the empty storages that have stored that the group exists
  outside,       \* in each process: the names that have answered that they are no members
  halted,        \* the processes that have stopped serving
  rival,         \* the storages that have stored that they belong to a second group
  met,           \* the storages of a second group that have heard from the first one; only the invariants read this
  acknowledged   \* the groups that have acknowledged a command

vars == <<running, group, voters, bound, outside, halted, rival, met, acknowledged>>

IsFounder(s) == Name(s) \in Founders

Init ==
  /\ InitStorages
  /\ group = [s \in Storages |-> 0]
  /\ voters = [s \in Storages |-> {}]
  /\ outside = [s \in Storages |-> {}]
  /\ bound = {} /\ halted = {} /\ rival = {} /\ met = {} /\ acknowledged = {}

Serving == {s \in running \ halted : group[s] # 0}
HasQuorum(g) == IsMajority(Names(voters[g] \cap Serving), Names(voters[g]))
HasOutgrown(g) == ~IsMajority(Founders, Names(voters[g]))

Ask(s, other) ==
  /\ IsFounder(s) /\ group[s] = 0 /\ Name(other) \in Known
  /\ IF group[other] = 0
     THEN outside' = [outside EXCEPT ![s] = @ \cup {Name(other)}] /\ UNCHANGED bound
     ELSE bound' = bound \cup {s} /\ UNCHANGED outside
  /\ UNCHANGED <<running, group, voters, halted, rival, met, acknowledged>>

(* A process that has never run, or does not have this group, is always silent. *)
HasWaited(s) == MayBeCut \/ \A other \in running : Name(other) \in Known \ outside[s] => group[other] = 0

Found(s) ==
  /\ IsFounder(s) /\ group[s] = 0 /\ s \notin bound /\ HasWaited(s)
  /\ group' = [group EXCEPT ![s] = s]
  /\ voters' = [voters EXCEPT ![s] = {s}]
  /\ UNCHANGED <<running, bound, outside, halted, rival, met, acknowledged>>

(* Adds a process, or replaces a lost disk. The operator changes only the first group. *)
Add(g, s) ==
  /\ g = Min(Storages) /\ HasQuorum(g) /\ group[s] = 0
  /\ group' = [group EXCEPT ![s] = g]
  /\ voters' = [voters EXCEPT ![g] = {old \in @ : Name(old) # Name(s)} \cup {s}]
  /\ UNCHANGED <<running, bound, outside, halted, rival, met, acknowledged>>

GivesWay(own, other) == ~HasOutgrown(own) /\ HasOutgrown(other)

Meet(s, other) ==
  /\ group[s] # group[other]
  /\ met' = IF group[s] > group[other] THEN met \cup {s} ELSE met
  /\ IF GivesWay(group[s], group[other])
     THEN halted' = halted \cup {s} /\ rival' = rival \cup {s}
     ELSE UNCHANGED <<halted, rival>>
  /\ UNCHANGED <<running, group, voters, bound, outside, acknowledged>>

StaysDown(s) == s \in rival

Restart(s) ==
  /\ outside' = [outside EXCEPT ![s] = {}]
  /\ halted' = IF StaysDown(s) THEN halted ELSE halted \ {s}
  /\ UNCHANGED <<running, group, voters, bound, rival, met, acknowledged>>

Acknowledge(g) ==
  /\ HasQuorum(g)
  /\ acknowledged' = acknowledged \cup {g}
  /\ UNCHANGED <<running, group, voters, bound, outside, halted, rival, met>>

(* Before the group has outgrown its founder, that disk is a majority, and its loss is outside the fault model. *)
LoseFounder ==
  /\ HasOutgrown(Min(Storages))
  /\ LoseDisk
  /\ UNCHANGED <<group, voters, bound, outside, halted, rival, met, acknowledged>>

Next ==
  \/ \E s \in running : Found(s) \/ Restart(s) \/ \E other \in running : Ask(s, other)
  \/ \E g \in Storages : Acknowledge(g) \/ \E s \in running : Add(g, s)
  \/ \E s, other \in Serving : Meet(s, other)
  \/ LoseFounder

-----------------------------------------------------------------------------
NoLoss == Cardinality(acknowledged) <= 1

StopsAfterMeeting == met \cap Serving = {}

FirstGroupServes == \A s \in halted : group[s] # Min(Storages)

(* The second disk of the founder has become a voter of the first group, or has stopped. *)
Goal == Report(IF MayBeCut THEN rival # {} ELSE \E s \in voters[Min(Storages)] : s - 1 \in Storages)
=============================================================================
