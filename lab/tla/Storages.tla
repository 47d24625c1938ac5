------------------------------ MODULE Storages ------------------------------
(* Names, storages and lost disks. A name is a digit. A storage is a number of two digits: 21 is the first disk of n2,
   and 22 the empty disk that follows it. *)
EXTENDS Integers, FiniteSets, TLC

CONSTANTS
  Storages,     \* all disks; a name with one disk never loses it
  Founders,     \* the names in the list of voters at the first start
  DisksReturn   \* whether all disks of a name may act at any time, in any order

VARIABLE running

Max(numbers) == CHOOSE n \in numbers : \A other \in numbers : n >= other
Min(numbers) == CHOOSE n \in numbers : \A other \in numbers : n <= other

Name(s) == s \div 10
Names(storages) == {Name(s) : s \in storages}
IsMajority(names, of) == 2 * Cardinality(names \cap of) > Cardinality(of)

(* If disks return, a lost disk is one that takes no further step. This needs no state. *)
InitStorages == running = IF DisksReturn THEN Storages ELSE {s \in Storages : s - 1 \notin Storages}

LoseDisk ==
  /\ ~DisksReturn
  /\ \E s \in running : s + 1 \in Storages /\ running' = (running \ {s}) \cup {s + 1}

(* Always true, but prints a line when the goal is first reached. Bounds that end before it would prove little. *)
ASSUME TLCSet(1, FALSE)
Report(goal) == ~TLCGet(1) /\ goal => TLCSet(1, TRUE) /\ PrintT("The goal is reached.")
=============================================================================
