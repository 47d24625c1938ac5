-------------------------------- MODULE Paxos --------------------------------
(* Multi-Paxos with the rule of Members. A membership is in force when it is chosen. Its ids count at once, and its new
   voters decide in the slots more than Alpha after it.

   Messages are delayed, lost, repeated and reordered: an open proposal may arrive at any time, also after its leader
   has failed, and a vote may arrive after its sender has failed. A promise is one step with its request, but the
   proposer may use it much later, with other members. *)
EXTENDS Members, Sequences

CONSTANT Alpha   \* a leader proposes in this many slots after those that it knows

VARIABLES
  promised, votes,   \* on each storage; only the votes above the known slots are kept
  known,             \* each storage knows the chosen values up to this slot
  proposers,         \* for each ballot: the promises, what they report, and the open proposals with their votes
  chosen,            \* the value that a leader has first acknowledged in each slot
  overwritten        \* the slots in which a leader has acknowledged another value

paxos == <<promised, votes, known, proposers, chosen, overwritten>>

Init ==
  /\ InitMembers
  /\ promised = [s \in Storages |-> 0]
  /\ votes = [s \in Storages |-> {}]
  /\ known = [s \in Storages |-> 0]
  /\ proposers = {}
  /\ chosen = <<>>
  /\ overwritten = {}

(* A value names the ballot that created it. A membership also names the slot of the one that it was derived from. *)
Value(kind, b) == [kind |-> kind, origin |-> b]
MembersValue(b, base, m) == [kind |-> "members", origin |-> b, base |-> base, members |-> m]
Omitted == Value("omitted", 0)

(* A later leader may complete an old proposal. Its membership is ignored if another one was chosen meanwhile. *)
RECURSIVE MembersSlot(_)
MembersSlot(k) ==
  IF k = 0 THEN 0
  ELSE LET base == MembersSlot(k - 1) IN IF chosen[k].kind = "members" /\ chosen[k].base = base THEN k ELSE base

MembersAt(k) == LET slot == MembersSlot(k) IN IF slot = 0 THEN FirstMembers ELSE chosen[slot].members
InUse(s) == MembersAt(known[s])
LastOfOldVoters(s) == MembersSlot(known[s]) + Alpha
VotersIn(s, slot) == IF slot <= LastOfOldVoters(s) THEN InUse(s).old ELSE InUse(s).new

Above(items, k) == {item \in items : item.slot > k}
At(items, slot) == {item \in items : item.slot = slot}

Voted(s, before, slot, b, value) ==
  LET stored == IF Name(s) \in Witnesses /\ value.kind = "command" THEN Omitted ELSE value
  IN (before \ At(before, slot)) \cup {[slot |-> slot, ballot |-> b, value |-> stored]}

IsActive(p) == p.by \in running /\ promised[p.by] = p.ballot
Leads(s) == \E p \in proposers : p.by = s /\ IsActive(p) /\ IsQuorum(s, InUse(s), InUse(s).old, p.promises)
Update(p, changed) == proposers' = (proposers \ {p}) \cup {changed}

Knows(s, k) == known' = [known EXCEPT ![s] = k] /\ votes' = [votes EXCEPT ![s] = Above(@, k)]

(* Ballots are unique, so they are numbered in their order. A replica may have learned any chosen values before. *)
Prepare(s) ==
  LET b == Max({promised[v] : v \in Storages}) + 1
      oldest == b - Overlap
  IN /\ b <= Epochs
     /\ s \in Candidates(b)
     /\ \E k \in known[s]..Len(chosen) :
          /\ MayLead(s, MembersAt(k))
          /\ Knows(s, k)
          /\ proposers' = {p \in proposers : p.ballot >= oldest} \cup
               {[by |-> s, ballot |-> b, promises |-> {s}, reported |-> k,
                 evidence |-> Above(votes[s], k), open |-> {}]}
     /\ promised' = [v \in Storages |-> IF v = s THEN b ELSE Max({promised[v], oldest - 1})]
     /\ UNCHANGED <<chosen, overwritten>>

Promise(p, s) ==
  /\ IsActive(p)
  /\ s \notin p.promises
  /\ promised[s] <= p.ballot
  /\ Name(s) \in Voters(InUse(p.by))
  /\ Counts(p.by, InUse(p.by), s)
  /\ Accepts(s, InUse(s), p.by)
  /\ promised' = [promised EXCEPT ![s] = p.ballot]
  /\ Update(p, [p EXCEPT !.promises = @ \cup {s},
                         !.reported = Max({@, known[s]}),
                         !.evidence = @ \cup {v \in Above(votes[s], known[p.by]) : v.ballot < p.ballot}])
  /\ UNCHANGED <<votes, known, chosen, overwritten>>

Advanced(p, k) == [p EXCEPT !.reported = Max({@, k}), !.evidence = Above(@, k), !.open = Above(@, k)]

Learn(p) ==
  /\ IsActive(p)
  /\ p.open = {}
  /\ \E k \in known[p.by] + 1..Len(chosen) : Knows(p.by, k) /\ Update(p, Advanced(p, k))
  /\ UNCHANGED <<promised, chosen, overwritten>>

(* A promise counts only while the membership names its storage. *)
HasPromises(p, slot) == IsQuorum(p.by, InUse(p.by), VotersIn(p.by, slot), p.promises)

Evidence(p, slot) == At(p.evidence, slot)

NewValues(p, slot) ==
  LET s == p.by
      m == InUse(s)
      earlier == SubSeq(chosen, 1, known[s])
      commands == Len(SelectSeq(earlier, LAMBDA value : value.kind = "command"))
                    + Cardinality({o \in p.open : o.value.kind = "command"})
      isStepOpen == \E o \in p.open : o.value.kind = "members"
      isInWindow == m.old # m.new /\ known[s] < LastOfOldVoters(s)
  IN IF Above(p.evidence, slot) # {} THEN {Value("no-op", p.ballot)}
     ELSE (IF commands < Commands THEN {Value("command", p.ballot)} ELSE {}) \cup
          (IF isInWindow THEN {Value("no-op", p.ballot)}
           ELSE IF isStepOpen THEN {}
           ELSE {MembersValue(p.ballot, MembersSlot(known[s]), next) : next \in Steps(s, m)})

(* If only a witness reports the highest ballot, the value is missing and the leader waits. *)
Values(p, slot) ==
  LET reports == Evidence(p, slot)
  IN IF reports = {} THEN NewValues(p, slot)
     ELSE {v.value : v \in {r \in reports : \A other \in reports : r.ballot >= other.ballot}} \ {Omitted}

Propose(p) ==
  LET s == p.by
      slot == known[s] + Cardinality(p.open) + 1
  IN /\ IsActive(p)
     /\ slot <= known[s] + Alpha
     /\ known[s] >= p.reported
     /\ MayLead(s, InUse(s))
     /\ HasPromises(p, slot)
     /\ \E value \in Values(p, slot) :
          /\ votes' = [votes EXCEPT ![s] = Voted(s, @, slot, p.ballot, value)]
          /\ Update(p, [p EXCEPT !.open = @ \cup {[slot |-> slot, value |-> value, acks |-> {s}]}])
     /\ UNCHANGED <<promised, known, chosen, overwritten>>

(* An acceptor votes only when the slots that it knows name its storage. *)
MayVote(s, k) == Counts(s, MembersAt(k), s)

(* The acceptor first learns as little as it must. It may be twice Alpha behind. *)
Vote(p, o, s) ==
  LET enough == {k \in Max({known[s], o.slot - 2 * Alpha})..Min({o.slot - 1, Len(chosen)}) : MayVote(s, k)}
  IN /\ s \notin o.acks
     /\ promised[s] <= p.ballot
     /\ Name(s) \in VotersIn(p.by, o.slot)
     /\ Counts(p.by, InUse(p.by), s)
     /\ Accepts(s, InUse(s), p.by)
     /\ enough # {}
     /\ promised' = [promised EXCEPT ![s] = p.ballot]
     /\ known' = [known EXCEPT ![s] = Min(enough)]
     /\ votes' = [votes EXCEPT ![s] = Voted(s, Above(@, Min(enough)), o.slot, p.ballot, o.value)]
     /\ Update(p, [p EXCEPT !.open = (@ \ {o}) \cup {[o EXCEPT !.acks = @ \cup {s}]}])
     /\ UNCHANGED <<chosen, overwritten>>

(* A leader acknowledges the slots in their order. *)
Choose(p, o) ==
  /\ IsActive(p)
  /\ o.slot = known[p.by] + 1
  /\ IsQuorum(p.by, InUse(p.by), VotersIn(p.by, o.slot), o.acks)
  /\ chosen' = IF o.slot > Len(chosen) THEN Append(chosen, o.value) ELSE chosen
  /\ overwritten' = IF chosen'[o.slot] = o.value THEN overwritten ELSE overwritten \cup {o.slot}
  /\ Knows(p.by, o.slot)
  /\ Update(p, Advanced(p, o.slot))
  /\ UNCHANGED promised

Protocol ==
  \/ \E s \in running : Prepare(s)
  \/ \E p \in proposers : \/ \E s \in Reachable(p.ballot) : Promise(p, s)
                          \/ Learn(p)
                          \/ Propose(p)
                          \/ \E o \in p.open : Choose(p, o) \/ \E s \in Reachable(p.ballot) : Vote(p, o, s)

Next ==
  \/ Protocol /\ UNCHANGED <<running, record>>
  \/ LoseDisk /\ UNCHANGED <<record, paxos>>

-----------------------------------------------------------------------------
NoLoss == overwritten = {}

CanElect(left) ==
  \E s \in left : /\ Counts(s, InUse(s), s)
                  /\ IsQuorum(s, InUse(s), Founders, {s} \cup {v \in left : Accepts(v, InUse(v), s)})

HasAll(s) == \A slot \in known[s] + 1..Len(chosen) : \E v \in At(votes[s], slot) : v.value = chosen[slot]

Recoverable == IsRecoverable(CanElect, HasAll)

SurvivesOneDisk == Survives(MembersAt(Len(chosen)), InUse, CanElect)

(* The last ballot has chosen a value, and the members are final. *)
Goal == Report(chosen # <<>> /\ chosen[Len(chosen)].origin = Epochs /\ IsFinal(MembersAt(Len(chosen))))
=============================================================================
