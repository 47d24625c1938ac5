------------------------------ MODULE Founding ------------------------------
(* How the founders agree on one record of their storages. This is the same for both engines and for witnesses.

   A founder asks the others. The answer usually arrives at once. Some answers are delayed for any time, also beyond the
   loss of their sender's disk. A delayed question has the effect of a later one. *)
EXTENDS Storages

CONSTANTS
  LeftOut,   \* the values of formWithout; a founder has one of them or none, and may change that at a restart
  Delays     \* how many answers may be under way at the same time

ASSUME \A late \in LeftOut : IsMajority(Founders \ late, Founders)

VARIABLES
  bound,          \* on each storage: the record that it is bound to, or {}
  members,        \* the storages that have entered a group; their record is agreed
  without,        \* the formWithout of each process
  unbound,        \* in each process: the answers without a record
  confirmed,      \* in each process: the names under which a storage has said that it is bound to the same record
  network,        \* the delayed answers
  acknowledged    \* the records whose group has acknowledged a command

vars == <<running, bound, members, without, unbound, confirmed, network, acknowledged>>

Options(s) == {{}} \cup {late \in LeftOut : Name(s) \notin late}

Init ==
  /\ InitStorages
  /\ bound = [s \in Storages |-> {}]
  /\ members = {}
  /\ without = [s \in Storages |-> {}]
  /\ unbound = [s \in Storages |-> {}]
  /\ confirmed = [s \in Storages |-> {}]
  /\ network = {}
  /\ acknowledged = {}

Answer(from, to) ==
  [from |-> from, to |-> to, record |-> bound[from], isMember |-> from \in members,
   without |-> IF bound[from] = {} THEN without[from] ELSE {}]

(* When a new storage asks under a name, the listener renews the number of its question. It ignores older answers. *)
Fresh(answers, speaker, listener) ==
  {a \in answers : ~(a.to = listener /\ Name(a.from) = Name(speaker) /\ a.from # speaker)}

(* A storage binds itself even to a record that names an earlier disk of itself. *)
MayBind(s, a) == bound[s] = {}

Bind(s, record, names) ==
  /\ bound' = [bound EXCEPT ![s] = record]
  /\ confirmed' = [confirmed EXCEPT ![s] = names]
  /\ unbound' = [unbound EXCEPT ![s] = {}]

(* Only these founders can propose, so only they need the answers without a record. *)
Proposers == {Min(Founders \ late) : late \in LeftOut \cup {{}}}

(* The record of a member replaces any other one. But a storage enters only if that record names it. *)
Handle(a) ==
  LET s == a.to
  IN IF a.isMember THEN Bind(s, a.record, {}) /\ members' = members \cup ({s} \cap a.record)
     ELSE /\ UNCHANGED members
          /\ IF a.record # {} /\ a.record = bound[s] THEN Bind(s, a.record, confirmed[s] \cup {Name(a.from)})
             ELSE IF a.record # {} /\ MayBind(s, a) THEN Bind(s, a.record, {Name(a.from)})
             ELSE IF a.record = {} /\ bound[s] = {} /\ Name(s) \in Proposers
             THEN /\ unbound' = [unbound EXCEPT ![s] = {old \in @ : Name(old.from) # Name(a.from)} \cup {a}]
                  /\ UNCHANGED <<bound, confirmed>>
             ELSE UNCHANGED <<bound, confirmed, unbound>>

Asks(s, other) == s \notin members /\ Name(s) # Name(other)

Ask(s, other) ==
  /\ Asks(s, other)
  /\ Handle(Answer(other, s))
  /\ network' = Fresh(network, s, other)
  /\ UNCHANGED <<running, without, acknowledged>>

AskWithDelay(s, other) ==
  /\ Asks(s, other)
  /\ Cardinality(network) < Delays
  /\ network' = Fresh(network, s, other) \cup {Answer(other, s)}
  /\ UNCHANGED <<running, bound, members, without, unbound, confirmed, acknowledged>>

Deliver(a) ==
  /\ network' = network \ {a}
  /\ IF a.to \in running \ members THEN Handle(a) ELSE UNCHANGED <<bound, members, unbound, confirmed>>
  /\ UNCHANGED <<running, without, acknowledged>>

(* The late founders are left out only if all others have that option. The first of the others proposes. *)
Propose(s) ==
  LET answers == unbound[s] \cup {Answer(s, s)}
      storages == {a.from : a \in answers}
      agreed == {late \in LeftOut : Names({a.from : a \in {b \in answers : b.without = late}}) = Founders \ late}
      leftOut == IF agreed = {} THEN {} ELSE CHOOSE late \in agreed : TRUE
  IN /\ bound[s] = {}
     /\ Founders \ leftOut \subseteq Names(storages)
     /\ Name(s) = Min(Founders \ leftOut)
     /\ Bind(s, storages, {})
     /\ UNCHANGED <<running, members, without, network, acknowledged>>

AreEnough(s, names) == Names(bound[s]) \ without[s] \subseteq names

Decide(s) ==
  /\ s \notin members
  /\ s \in bound[s]
  /\ AreEnough(s, confirmed[s] \cup {Name(s)})
  /\ members' = members \cup {s}
  /\ Bind(s, bound[s], {})
  /\ UNCHANGED <<running, without, network, acknowledged>>

(* Any member may lead, and invite a late founder or a new disk. *)
Invite(s, leader) ==
  /\ s \notin members \cup bound[leader]
  /\ members' = members \cup {s}
  /\ Bind(s, bound[leader], {})
  /\ UNCHANGED <<running, without, network, acknowledged>>

AfterRestart(s) == bound[s]

Restart(s) ==
  /\ s \notin members
  /\ \E option \in Options(s) : without' = [without EXCEPT ![s] = option]
  /\ Bind(s, AfterRestart(s), {})
  /\ network' = {a \in network : a.to # s}
  /\ UNCHANGED <<running, members, acknowledged>>

(* Raft and Paxos show what happens within one group. *)
Acknowledge(record) ==
  /\ IsMajority(Names({s \in record \cap members \cap running : bound[s] = record}), Founders)
  /\ acknowledged' = acknowledged \cup {record}
  /\ UNCHANGED <<running, bound, members, without, unbound, confirmed, network>>

Progress == \E s \in running : Propose(s) \/ Decide(s) \/ \E other \in running : Ask(s, other)

Next ==
  \/ Progress
  \/ \E s \in running : Restart(s) \/ Acknowledge(bound[s]) \/ \E other \in running : AskWithDelay(s, other)
  \/ \E s \in running, leader \in running \cap members : Invite(s, leader)
  \/ \E a \in network : Deliver(a)
  \/ LoseDisk /\ UNCHANGED <<bound, members, without, unbound, confirmed, network, acknowledged>>

-----------------------------------------------------------------------------
(* A second group lacks the commands of the first one. *)
NoLoss == Cardinality(acknowledged) <= 1

OneRecord == \A a, b \in members : bound[a] = bound[b]

(* Without faults, the steps of Progress come to an end. Then all storages of the record must have entered. *)
NeverStuck == (\E s \in members : running \cap bound[s] \subseteq members) \/ ENABLED <<Progress>>_vars

Goal == Report(acknowledged # {} /\ members = Storages)
=============================================================================
