------------------------------ MODULE Members ------------------------------
(* Who counts in a group that is formed, and how its members change. Raft and Paxos share this module.

   The rule: a vote or an acknowledgement counts only for the pair of name and storage in the membership that is in use.
   A replica gets these pairs from the founding record or from the log, never by meeting a peer. *)
EXTENDS Storages

CONSTANTS
  Record,      \* the storages that the founders have agreed on; a founder without one is late
  Witnesses,   \* the names that vote but store no commands
  Targets,     \* the sets of storages that an operator may request as voters
  Changes,     \* how many changes of the voters a log may contain
  Commands,    \* how many commands a log may contain
  Overlap,     \* how many epochs before the newest one may still act and deliver messages
  Leaders1, Leaders2, Leaders3,   \* for each epoch, that is, term or ballot: the storages that may try to lead
  Away1, Away2, Away3             \* and those that get none of its messages

VARIABLE record   \* for each storage, the founding record that it was told

Epochs == IF Leaders3 = {} THEN 2 ELSE 3
Candidates(epoch) == running \cap <<Leaders1, Leaders2, Leaders3>>[epoch]
Reachable(epoch) == running \ <<Away1, Away2, Away3>>[epoch]

(* Entering gives no vote, so here every storage has entered from the start. Founding shows that they get one record. *)
FirstRecord(s) == Record
InitMembers == InitStorages /\ record = [s \in Storages |-> FirstRecord(s)]

(* A membership. The old and the new voters differ while a change is decided but not complete. *)
FirstMembers == [old |-> Founders, new |-> Founders, ids |-> {}, wanted |-> {}, changes |-> 0]
Voters(m) == m.old \cup m.new

-----------------------------------------------------------------------------
(* Who counts. The replica r uses the membership m. *)

(* An added member always has an id in the membership, so only a founder gets one from the record. *)
IsListed(r, m, s) == s \in m.ids \/ (s \in record[r] /\ Name(s) \in m.old /\ \A id \in m.ids : Name(id) # Name(s))
Counted(r, m) == {s \in Storages : IsListed(r, m, s)}
WithoutId(r, m) == m.old \ Names(Counted(r, m))

(* Whether r sends requests to s and counts its answers. It counts itself in the same way. *)
Counts(r, m, s) == IsListed(r, m, s)

(* Whether r accepts the requests and entries of s. Any storage of the group may teach. *)
Accepts(r, m, s) == TRUE

(* A name without an id has no vote, but counts in the size of the quorum. *)
IsQuorum(r, m, voters, storages) == IsMajority(Names({s \in storages : Counts(r, m, s)}), voters)

MayLead(r, m) == Name(r) \in Voters(m) \ Witnesses /\ Counts(r, m, r)

-----------------------------------------------------------------------------
(* The memberships that a leader r may log after m. *)

(* One entry gives late founders their ids. *)
Namings(r, m) ==
  LET late == {s \in running : Name(s) \in WithoutId(r, m)}
      choices == {named \in SUBSET late : named # {} /\ Cardinality(Names(named)) = Cardinality(named)}
  IN {[m EXCEPT !.ids = @ \cup named] : named \in choices}

(* No entry changes an id, so a new disk needs two changes. In a target, 30 keeps n3 without an id. *)
MayRequest(r, m, target) ==
  /\ Names(target) # m.old
  /\ \A s \in target : IF s % 10 = 0 THEN Name(s) \in WithoutId(r, m)
                       ELSE IF Name(s) \in m.old THEN s \in Counted(r, m) ELSE s \in running

Decided(m) == [m EXCEPT !.new = Names(m.wanted)]
Completed(m) == [m EXCEPT !.old = m.new, !.ids = m.wanted, !.wanted = {}]

(* If a change adds nobody, its first entry affects no quorum and is left out. *)
Begun(m, target) ==
  LET begun == [m EXCEPT !.ids = @ \cup target, !.wanted = target, !.changes = @ + 1]
  IN IF Names(target) \subseteq m.old THEN Decided(begun) ELSE begun

Requests(r, m) == {Begun(m, target) : target \in {t \in Targets : MayRequest(r, m, t)}}

Steps(r, m) ==
  IF m.wanted = {} THEN Namings(r, m) \cup (IF m.changes < Changes THEN Requests(r, m) ELSE {})
  ELSE IF m.old = m.new THEN {Decided(m)}
  ELSE {Completed(m)}

-----------------------------------------------------------------------------
(* What the loss of one disk may cost while late founders get their ids. Both properties are about groups that have no
   witnesses and do not change their voters. m is the newest acknowledged membership. *)

IsPlain == Changes = 0 /\ Witnesses = {}

(* The others elect a leader, or one of them has every acknowledged entry, so that a recovery loses nothing. *)
IsRecoverable(CanElect(_), HasAll(_)) ==
  IsPlain => \A lost \in Storages : (\E s \in Storages \ {lost} : HasAll(s)) \/ CanElect(Storages \ {lost})

(* Once all late founders are named and know it, the others elect a leader. *)
Survives(m, InUse(_), CanElect(_)) ==
  IsPlain /\ Names(Record \cup m.ids) = Founders /\ (\A s \in m.ids : s \in InUse(s).ids) =>
    \A lost \in Storages : CanElect(Storages \ {lost})

IsFinal(m) == m.changes = Changes /\ m.wanted = {} /\ m.old \subseteq Names(Record \cup m.ids)
=============================================================================
