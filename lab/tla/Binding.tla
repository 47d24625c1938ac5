------------------------------- MODULE Binding -------------------------------
(* Which directory a node follows if two systems have partitions of the same name; see docs/internals/partitions.md. The
   comments name the code that each part describes.

   Both systems are founded, and have data of 0.4. Any list may be wrong at any time, so each node may get a reply from
   each directory. A directory has one member, which leads it. *)
EXTENDS Basics

CONSTANTS
  First, Second,   \* the nodes of the two systems
  Faults           \* how many lost disks, restores and recoveries happen in all

Nodes == First \cup Second
Systems == {1, 2}
None == [group |-> 0, history |-> 0]
Empty == [system |-> 0, setId |-> 0, directory |-> None, former |-> {}]

VARIABLES
  node,        \* its NodeRecord, and the system whose data it has, which no rule may read
  directory,   \* the identity of the present directory of each system
  leader,      \* its node, or 0 if that has lost its disk
  faults

Init ==
  /\ directory = [s \in Systems |-> [group |-> s, history |-> 0]]
  /\ node = [n \in Nodes |-> LET s == IF n \in First THEN 1 ELSE 2
                             IN [Empty EXCEPT !.system = s, !.directory = directory[s]]]
  /\ leader = <<Min(First), Min(Second)>>
  /\ faults = 0

Members(s) == {n \in Nodes : node[n].system = s}

(* SetIds *)
Id(own) == IF own.setId # 0 THEN own.setId ELSE own.directory.group

Matches(own, s) ==
  \/ Id(own) = Id(node[leader[s]])
  \/ own.directory.group = directory[s].group
  \/ own.setId = 0 /\ \E old \in node[leader[s]].former : old.group = Id(own)

(* LocalStore.isCurrentOrLater *)
IsCurrentOrLater(own, s) == own.directory = directory[s] \/ (directory[s].history # 0 /\ directory[s] \notin own.former)

(* DirectoryLink.onReply *)
Accepts(own, s) == own.directory = None \/ (IsCurrentOrLater(own, s) /\ Matches(own, s))

(* LocalStore.join and onAssignment. An empty node joins either system, unless it has restored a directory. *)
Follow(n, s) ==
  /\ leader[s] # 0 /\ Accepts(node[n], s)
  /\ node[n].directory = None => node[n].system \in {0, s}
  /\ node' = [node EXCEPT ![n] = [system |-> IF @.system = 0 THEN s ELSE @.system,
                                  setId |-> Id(node[leader[s]]),
                                  directory |-> directory[s],
                                  former |-> (@.former \cup {@.directory}) \ {None, directory[s]}]]
  /\ UNCHANGED <<directory, leader, faults>>

Move(n, s) ==
  /\ leader[s] # 0 /\ node[n].directory = directory[s]
  /\ leader' = [leader EXCEPT ![s] = n]
  /\ UNCHANGED <<node, directory, faults>>

(* Bootstrap.continuedSet. The operator restores with the right list, which has a node with data. *)
Continued(n, s) == {Id(node[m]) : m \in IF node[n].directory # None THEN {n} ELSE Members(s)}

(* A backup keeps the group id, and an empty directory draws a new one. *)
Restore(n, s) ==
  /\ node[n].system \in {0, s}
  /\ \E id \in Continued(n, s) : node' = [node EXCEPT ![n].system = s, ![n].setId = id]
  /\ \E group \in {s, directory[s].group, 2 + faults'} :
       directory' = [directory EXCEPT ![s] = [group |-> group, history |-> faults']]
  /\ leader' = [leader EXCEPT ![s] = n]

Recover(s) == leader[s] # 0 /\ directory' = [directory EXCEPT ![s].history = faults'] /\ UNCHANGED <<node, leader>>

LoseDisk(n) ==
  /\ node' = [node EXCEPT ![n] = Empty]
  /\ leader' = [s \in Systems |-> IF leader[s] = n THEN 0 ELSE leader[s]]
  /\ UNCHANGED directory

Next ==
  \E n \in Nodes, s \in Systems :
    \/ Follow(n, s) \/ Move(n, s)
    \/ faults < Faults /\ faults' = faults + 1 /\ (Restore(n, s) \/ Recover(s) \/ LoseDisk(n))

-----------------------------------------------------------------------------
StaysInSet == \A n \in Nodes, s \in Systems : node[n].directory = directory[s] => node[n].system = s

FollowsOwn == \A s \in Systems : leader[s] # 0 => \A n \in Members(s) : Accepts(node[n], s)

Goal == Report(faults = Faults /\ \E n \in Nodes : node[n].directory.group > 2 /\ Cardinality(node[n].former) > 1)
=============================================================================
