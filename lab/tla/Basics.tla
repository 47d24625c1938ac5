------------------------------- MODULE Basics -------------------------------
(* Definitions that all models use. *)
EXTENDS Integers, FiniteSets, TLC

Max(numbers) == CHOOSE n \in numbers : \A other \in numbers : n >= other
Min(numbers) == CHOOSE n \in numbers : \A other \in numbers : n <= other

IsMajority(names, of) == 2 * Cardinality(names \cap of) > Cardinality(of)

(* Always true, but prints a line when the goal is first reached. Bounds that end before it would prove little. *)
ASSUME TLCSet(1, FALSE)
Report(goal) == ~TLCGet(1) /\ goal => TLCSet(1, TRUE) /\ PrintT("The goal is reached.")
=============================================================================
