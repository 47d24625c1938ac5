------------------------------ MODULE Storages ------------------------------
(* Names, storages and lost disks. A name is a digit. A storage is a number of two digits: 21 is the first disk of n2,
   and 22 the empty disk that follows it. *)
EXTENDS Basics

CONSTANTS
  Storages,     \* all disks; a name with one disk never loses it
  Founders,     \* the names in the list of voters at the first start
  DisksReturn   \* whether all disks of a name may act at any time, in any order

VARIABLE running

Name(s) == s \div 10
Names(storages) == {Name(s) : s \in storages}

(* If disks return, a lost disk is one that takes no further step. This needs no state. *)
InitStorages == running = IF DisksReturn THEN Storages ELSE {s \in Storages : s - 1 \notin Storages}

LoseDisk ==
  /\ ~DisksReturn
  /\ \E s \in running : s + 1 \in Storages /\ running' = (running \ {s}) \cup {s + 1}
=============================================================================
