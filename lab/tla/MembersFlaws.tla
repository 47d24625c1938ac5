---------------------------- MODULE MembersFlaws ----------------------------
(* Definitions that replace parts of Members. checks.txt says which, and what TLC must then find. *)
EXTENDS Members

MissingIdMatchesAll(r, m, s) == s \in Counted(r, m) \/ Name(s) \in WithoutId(r, m)

CountsItselfByName(r, m, s) == s \in Counted(r, m) \/ s = r

CountsOthersByName(r, m, s) == s \in Counted(r, m) \/ Name(s) # Name(r)

QuorumOfNamesWithId(r, m, voters, storages) == IsMajority(Names(storages \cap Counted(r, m)), voters \ WithoutId(r, m))

EntryChangesId(r, m) ==
  {[m EXCEPT !.ids = target, !.changes = @ + 1] : target \in {t \in Targets : t \subseteq running /\ Names(t) = m.old}}

AcceptsOnlyCounted(r, m, s) == s \in Counted(r, m)

-----------------------------------------------------------------------------
(* The rules of 0.3, as far as its losses need them. Each replica has its own record, and adds the first storage that it
   meets under a name. A storage with an empty record has not entered the group. *)

CONSTANT Joiners   \* the names that start with join() or an autopilot

FirstRecord03(s) == IF s \in Record THEN Record ELSE {}

Namings03(r, m) == {}

Counts03(r, m, s) == record[r] # {} /\ IsListed(r, m, s)

(* A member refuses other storages of the names that it knows. A replica that waits to be added accepts any storage. *)
Accepts03(r, m, s) == record[r] # {} /\ (s \in Counted(r, m) \/ Name(s) \notin m.old \/ r \notin Counted(r, m))

Introductions03(InUse(_), Leads(_)) ==
  LET empty == {s \in running : record[s] = {}}
      listed == {s \in running \ empty : s \in Counted(s, InUse(s))}
      IsUnknown(s, r) == Name(s) \in WithoutId(r, InUse(r))
      Meet(r, s) == IsUnknown(s, r) /\ record' = [record EXCEPT ![r] = @ \cup {s}]
      \* A founder counts itself when no other founder knows another storage of it. Empty founders know none.
      Confirm(s) ==
        LET founders == {f \in running : Name(f) \in Founders}
        IN /\ Name(s) \in Founders \ Joiners
           /\ \A f \in founders \ empty : f \in listed /\ IsUnknown(s, f)
           /\ record' = [f \in Storages |-> IF f = s THEN founders
                                            ELSE IF f \in founders \ empty THEN record[f] \cup {s} ELSE record[f]]
      \* A storage that joins, or that replaceStorage invites, does not count itself. But it answers.
      Enter(s, r) ==
        /\ Name(s) \in Joiners \/ (Leads(r) /\ ~IsUnknown(s, r) /\ s \notin Counted(r, InUse(r)))
        /\ record' = [record EXCEPT ![s] = {r}]
  IN \/ \E r \in listed, s \in running \ empty : Meet(r, s)
     \/ \E s \in empty : Confirm(s) \/ \E r \in listed : Enter(s, r)
=============================================================================
