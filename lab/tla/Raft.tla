-------------------------------- MODULE Raft --------------------------------
(* Raft with the rule of Members. A membership is in force when it is appended.

   Messages are delayed, lost, repeated and reordered: any part of a leader's log may arrive at any time, also after
   that leader has failed, and an acknowledgement may arrive after its sender has failed. An election is one step,
   because the log and the membership of a candidate do not change while it waits for votes. *)
EXTENDS Members, Sequences

VARIABLES
  term, votedFor, log,   \* on each storage; a vote is for a name, and 0 is no vote
  leaders,               \* for each election that was won: what the leader has sent and committed, and the answers
  acknowledged           \* the committed logs that no other committed log continues

raft == <<term, votedFor, log, leaders, acknowledged>>

Init ==
  /\ InitMembers
  /\ term = [s \in Storages |-> 0]
  /\ votedFor = [s \in Storages |-> 0]
  /\ log = [s \in Storages |-> <<>>]
  /\ leaders = {}
  /\ acknowledged = {}

(* Every entry repeats the membership, and its loss counts as that of a command. *)
Entry(s, t, m) == [by |-> s, term |-> t, members |-> m]
MembersAt(entries, i) == IF i = 0 THEN FirstMembers ELSE entries[i].members
InUse(s) == MembersAt(log[s], Len(log[s]))
LastTerm(entries) == IF entries = <<>> THEN 0 ELSE entries[Len(entries)].term
Continues(entries, start) == Len(start) <= Len(entries) /\ SubSeq(entries, 1, Len(start)) = start

IsJointQuorum(s, storages) == \A m \in {InUse(s)} : \A voters \in {m.old, m.new} : IsQuorum(s, m, voters, storages)
IsActive(l) == l.by \in running /\ term[l.by] = l.term /\ log[l.by] = l.log
Leads(s) == \E l \in leaders : l.by = s /\ IsActive(l)

(* After a restart, a replica does not know which of its memberships are committed. *)
MayCampaign(s) == \E i \in 0..Len(log[s]) : MayLead(s, MembersAt(log[s], i))

Supports(v, s) ==
  /\ Accepts(v, InUse(v), s)
  /\ \/ LastTerm(log[s]) > LastTerm(log[v])
     \/ LastTerm(log[s]) = LastTerm(log[v]) /\ Len(log[s]) >= Len(log[v])

Grants(v, s, t) == (term[v] < t \/ (term[v] = t /\ votedFor[v] \in {0, Name(s)})) /\ Supports(v, s)

(* committed is 0 until the leader has committed in its term. acks has the last answer of each storage above it. *)
Leader(s, t, entries) == [by |-> s, term |-> t, log |-> entries, committed |-> 0, acks |-> {}]
Update(l, changed) == leaders' = (leaders \ {l}) \cup {changed}

(* Further votes, and lost elections, only raise terms. That enables no step. *)
Elect(s, t) ==
  /\ term[s] < t
  /\ MayCampaign(s)
  /\ \E others \in SUBSET {v \in Reachable(t) \ {s} : Counts(s, InUse(s), v) /\ Grants(v, s, t)} :
       LET voters == others \cup {s}
           entries == Append(log[s], Entry(s, t, InUse(s)))
           oldest == t - Overlap
       IN /\ IsJointQuorum(s, voters)
          /\ \A v \in others : ~IsJointQuorum(s, voters \ {v})
          /\ term' = [v \in Storages |-> IF v \in voters THEN t ELSE Max({term[v], oldest - 1})]
          /\ votedFor' = [v \in Storages |-> IF v \in voters THEN Name(s)
                                             ELSE IF term[v] < oldest THEN 0 ELSE votedFor[v]]
          /\ log' = [log EXCEPT ![s] = entries]
          /\ leaders' = {l \in leaders : l.term >= oldest} \cup {Leader(s, t, entries)}
  /\ UNCHANGED acknowledged

(* Whether l has sent its first n entries to s. A removed member still gets the entry that removes it. *)
HasSent(l, n, s) ==
  \E i \in n..Len(l.log) : l.log[i].term = l.term /\ \E j \in {i - 1, i} : Counts(l.by, MembersAt(l.log, j), s)

Receive(l, n, s) ==
  LET part == SubSeq(l.log, 1, n)
      isAnswered == n > l.committed /\ l.log[n].term = l.term /\ \A a \in l.acks : a.by = s => a.index < n
  IN /\ s # l.by
     /\ term[s] <= l.term
     /\ isAnswered \/ ~Continues(log[s], part)
     /\ HasSent(l, n, s)
     /\ Accepts(s, InUse(s), l.by)
     /\ term' = [term EXCEPT ![s] = l.term]
     /\ votedFor' = [votedFor EXCEPT ![s] = IF term[s] < l.term THEN 0 ELSE @]
     /\ log' = [log EXCEPT ![s] = IF Continues(@, part) THEN @ ELSE part]
     /\ IF isAnswered THEN Update(l, [l EXCEPT !.acks = {a \in @ : a.by # s} \cup {[by |-> s, index |-> n]}])
        ELSE UNCHANGED leaders
     /\ UNCHANGED acknowledged

(* The newest membership decides, also about earlier entries. *)
Commit(l, n) ==
  LET part == SubSeq(l.log, 1, n)
  IN /\ l.log[n].term = l.term
     /\ IsJointQuorum(l.by, {l.by} \cup {a.by : a \in {b \in l.acks : b.index >= n}})
     /\ Update(l, [l EXCEPT !.committed = n, !.acks = {a \in @ : a.index > n}])
     /\ acknowledged' = IF \E a \in acknowledged : Continues(a, part) THEN acknowledged
                        ELSE {a \in acknowledged : ~Continues(part, a)} \cup {part}
     /\ UNCHANGED <<term, votedFor, log>>

(* A leader logs members only when it has committed in its term. *)
IsEstablished(l) == l.committed > 0

(* A step that changes the quorums also waits until the last one is committed. *)
MayLog(l, m) ==
  /\ IsEstablished(l)
  /\ MembersAt(l.log, l.committed) = InUse(l.by) \/ (m.old = m.new /\ m.old = InUse(l.by).old)

Log(l, m) ==
  LET entries == Append(l.log, Entry(l.by, l.term, m))
  IN /\ log' = [log EXCEPT ![l.by] = entries]
     /\ Update(l, [l EXCEPT !.log = entries])
     /\ UNCHANGED <<term, votedFor, acknowledged>>

CommandsIn(entries) == Cardinality({i \in 2..Len(entries) : entries[i] = entries[i - 1]})

Lead(l) ==
  /\ IsActive(l)
  /\ \/ \E n \in l.committed + 1..Len(l.log) : Commit(l, n)
     \/ CommandsIn(l.log) < Commands /\ Log(l, InUse(l.by))
     \/ /\ MayLead(l.by, InUse(l.by))
        /\ \E m \in Steps(l.by, InUse(l.by)) : MayLog(l, m) /\ Log(l, m)

Protocol ==
  \/ LET newest == Max({term[s] : s \in Storages})
     IN \E t \in Max({1, newest - Overlap})..Min({newest + 1, Epochs}) : \E s \in Candidates(t) : Elect(s, t)
  \/ \E l \in leaders : Lead(l) \/ \E s \in Reachable(l.term), n \in 1..Len(l.log) : Receive(l, n, s)

Next ==
  \/ Protocol /\ UNCHANGED <<running, record>>
  \/ LoseDisk /\ UNCHANGED <<record, raft>>

-----------------------------------------------------------------------------
NoLoss == Cardinality(acknowledged) <= 1

OneLeaderPerTerm == \A a, b \in leaders : a.term = b.term => a = b

CanElect(left) ==
  \E s \in left : Counts(s, InUse(s), s) /\ IsJointQuorum(s, {s} \cup {v \in left : Supports(v, s)})

Recoverable == IsRecoverable(CanElect, LAMBDA s : \A a \in acknowledged : Continues(log[s], a))

SurvivesOneDisk == \A a \in acknowledged : Survives(MembersAt(a, Len(a)), InUse, CanElect)

(* The last term has committed after the members were final. *)
Goal == Report(\E a \in acknowledged : LastTerm(a) = Epochs /\ IsFinal(MembersAt(a, Len(a) - 1)))
=============================================================================
