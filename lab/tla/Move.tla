-------------------------------- MODULE Move --------------------------------
(* How one partition moves between nodes; see docs/internals/partitions.md. It begins on n1, n2 and n3. The comments
   name the code that each part describes.

   The engine is a log of committed members. Each entry also stands for the commands before it. A report and its reply
   usually arrive at once, but a node may go without them for any time, and one of them may be late. *)
EXTENDS Basics, Sequences

CONSTANTS
  Nodes,
  Targets,       \* where a plan may want the partition, or NoPlan
  Plans,         \* how often the plan changes
  Together,      \* these nodes talk to the directory in one step, which keeps a check small
  Deposed,       \* a former leader may report the members with these indexes at any later time
  Faults,        \* how many of the following faults happen in all
  MayLeave,      \* these nodes may fall silent, and may return
  MayRestart,    \* for the Directory, this is a new leader
  MayLoseDisk,   \* for the Directory, this is the restore of an old backup
  MayBeLate      \* the nodes whose report or reply may be late

Directory == 0
Founders == {1, 2, 3}
Copies == 3
None == -1
Empty == 0
NoPlan == {}
NoDuty == [index |-> 0, wanted |-> {}]

VARIABLES
  log,       \* the committed members: the voters, at most one node that is joining, and the voter that it replaces
  decided,   \* the next voters while they decide together with the old ones, or {}
  lost,      \* the members that have lost their disk
  deleted,   \* the members that have deleted their data
  away,      \* the silent nodes
  unfilled,  \* the nodes with a new disk that are not ready yet
  copy,      \* on each node: None, Empty, or the index of the last members that it has
  duty,      \* in each agent: the row that it has got
  list,      \* in each autopilot: the duty whose wanted members it follows
  closing,   \* in each agent: the index in the answer for which it closes its replica, 0 without an answer, or None
  row,       \* in the directory
  said,      \* in the leader of the directory: "silent", "nothing", "empty" or "data" for each node
  target,    \* the plan
  late,      \* the late reports and replies
  budget,    \* the plans and faults that are left
  past       \* for the invariants only

group == <<log, decided, lost, deleted>>
agents == <<duty, list, closing>>
directory == <<row, said, target>>
vars == <<group, away, unfilled, copy, agents, directory, late, budget, past>>

Init ==
  /\ log = <<[voters |-> Founders, joining |-> {}, leaving |-> {}]>>
  /\ decided = {} /\ lost = {} /\ deleted = {} /\ away = {} /\ unfilled = {} /\ late = {}
  /\ copy = [n \in Nodes |-> IF n \in Founders THEN 1 ELSE None]
  /\ duty = [n \in Nodes |-> IF n \in Founders THEN [index |-> 1, wanted |-> Founders] ELSE NoDuty]
  /\ list = duty
  /\ closing = [n \in Nodes |-> None]
  /\ row = [index |-> 1, wanted |-> Founders, lost |-> {}, isConfirmed |-> TRUE, isInDoubt |-> FALSE]
  /\ said = [n \in Nodes |-> IF n \in Founders THEN "data" ELSE "nothing"]
  /\ target = Founders
  /\ budget = [plans |-> Plans, faults |-> Faults]
  /\ past = [removed |-> {}, losses |-> 0]

Last == Len(log)
Voters == log[Last].voters
Joining == log[Last].joining
MembersAt(i) == log[i].voters \cup log[i].joining
Answering == {n \in Nodes \ away : copy[n] # None}
InSync == {n \in Nodes \ away : copy[n] = Last}

-----------------------------------------------------------------------------
(* The engine. *)

Commit(voters, joining, leaving) ==
  LET members == voters \cup joining
  IN /\ log' = Append(log, [voters |-> voters, joining |-> joining, leaving |-> leaving])
     /\ copy' = [n \in Nodes |-> IF n \in InSync \cap members THEN Last + 1 ELSE copy[n]]
     /\ decided' = {}
     /\ lost' = lost \cap members
     /\ deleted' = deleted \cap members
     /\ past' = [past EXCEPT !.removed = @ \cup {n \in Voters \ voters : copy[n] > Empty}]

Decide(voters) == decided' = voters /\ UNCHANGED <<log, lost, deleted, copy, past>>

CatchUp(n) == copy' = [copy EXCEPT ![n] = Last] /\ UNCHANGED <<group, past>>

IsCaughtUp == Joining \subseteq InSync

Engine ==
  \/ \E n \in (MembersAt(Last) \cap Answering) \ (InSync \cup lost \cup deleted) : CatchUp(n)
  \/ decided = {} /\ Joining # {} /\ IsCaughtUp /\ Decide(MembersAt(Last) \ log[Last].leaving)
  \/ decided # {} /\ IsMajority(InSync, decided) /\ Commit(decided, {}, {})

(* The autopilot of the leader: MembershipReconciler. It may take any of the possible steps. *)

AllAgree(wanted) == \A n \in Answering \cap (MembersAt(Last) \cup wanted) : list[n].wanted = wanted

(* AssignedMembers.approves *)
IsApproved(given) == Last <= given.index

Replaced(wanted) == IF Cardinality(Voters) < Cardinality(wanted) THEN {{}} ELSE {{n} : n \in Voters \ wanted}
AwaitsSuccessor(wanted) == Cardinality(Voters) = Cardinality(wanted)

Leaving(wanted) ==
  LET failed == Voters \ (wanted \cup InSync)
      isWorthWaiting == /\ Cardinality(failed) = 1
                        /\ Cardinality(Voters) % 2 = 1
                        /\ Cardinality(Voters) <= Cardinality(wanted)
                        /\ wanted \cap Answering \subseteq Voters
  IN (Voters \cap (lost \cup deleted) \cap Answering)
       \cup (IF isWorthWaiting \/ AwaitsSuccessor(wanted) THEN {} ELSE failed)
       \cup (IF wanted \subseteq Voters \cap InSync THEN Voters \ wanted ELSE {})

Autopilot ==
  /\ decided = {}
  /\ \E given \in {list[leader] : leader \in Voters \cap InSync} \ {NoDuty} :
       /\ AllAgree(given.wanted)
       /\ IF Joining # {}
          THEN ~(Joining \subseteq (given.wanted \cap Answering) \ (lost \cup deleted)) /\ Commit(Voters, {}, {})
          ELSE /\ IsApproved(given)
               /\ \/ \E n \in (given.wanted \cap Answering) \ Voters :
                       \E old \in Replaced(given.wanted) : Commit(Voters, {n}, old)
                  \/ \E n \in Leaving(given.wanted) : Decide(Voters \ {n})

Partition ==
  /\ IsMajority(InSync, Voters)
  /\ Engine \/ Autopilot
  /\ UNCHANGED <<away, agents, directory, late, budget>>

-----------------------------------------------------------------------------
(* The leader of the directory. *)

Holders == log[row.index].voters
Silent == {n \in Nodes : said[n] = "silent"}

(* RowReconciler.onLeaderReport, for a leader that reports the members with this index. *)
IsOld(i) == i < row.index
AddsOnlyWanted(voters) == voters \subseteq Holders \cup row.wanted
KeepsWanted(voters) == Holders \cap row.wanted \subseteq voters
IsExplained(voters) == row.isConfirmed /\ AddsOnlyWanted(voters) /\ KeepsWanted(voters)

LostHolders(voters) ==
  LET former == Holders \cup row.lost
  IN IF row.isConfirmed /\ voters \subseteq former THEN (IF voters = row.wanted THEN row.lost ELSE former) \ voters ELSE {}

(* MoveScheduler.withDoubt. Only readiness depends on it, so the other checks turn it off. *)
Doubts == TRUE
Forgets(named) == ~row.isConfirmed \/ ~(row.wanted \ Holders \subseteq named)
IsInDoubt(named) == row.isInDoubt \/ (Doubts /\ Forgets(named))

Correct(i) ==
  /\ ~IsOld(i)
  /\ row' = IF IsExplained(log[i].voters) THEN [row EXCEPT !.index = i, !.lost = LostHolders(log[i].voters)]
            ELSE [index |-> i, wanted |-> log[i].voters, lost |-> LostHolders(log[i].voters), isConfirmed |-> TRUE,
                  isInDoubt |-> IsInDoubt(log[i].voters)]
  /\ UNCHANGED <<group, away, copy, agents, said, target, late, budget, past>>

(* MoveScheduler. A lost copy returns to its node, with or without a plan, unless another node comes in its place. *)
Refilled == IF row.wanted \subseteq Holders \cup row.lost THEN Holders \cup row.lost ELSE row.wanted
Aim == IF (row.lost \cap Refilled) \ Silent # {} THEN Refilled ELSE target
Surplus == row.wanted \ Aim
MayBegin == Holders = row.wanted \/ Surplus \cap Silent # {}
IsAdded == row.wanted \subseteq Holders
Kept == Holders
MayJoin(n) == said[n] = "nothing" \/ (n \in Holders \ Silent)

TakeBack == row' = [row EXCEPT !.wanted = (@ \ Surplus) \cup Kept, !.isInDoubt = Doubts]

Grow ==
  \E n \in Aim \ row.wanted :
    /\ MayBegin /\ MayJoin(n)
    /\ IF Cardinality(row.wanted) < Cardinality(Aim) THEN row' = [row EXCEPT !.wanted = @ \cup {n}]
       ELSE IsAdded /\ \E old \in Surplus : row' = [row EXCEPT !.wanted = (@ \cup {n}) \ {old}]

Shrink ==
  /\ MayBegin /\ IsAdded
  /\ \E n \in IF Surplus \cap Silent # {} THEN Surplus \cap Silent ELSE Surplus : row' = [row EXCEPT !.wanted = @ \ {n}]

Step ==
  /\ row.isConfirmed /\ Aim # NoPlan
  /\ \E n \in Nodes : said[n] \in {"empty", "data"}
  /\ IF Surplus \ Holders # {} THEN TakeBack
     ELSE IF Cardinality(row.wanted) > Cardinality(Aim) THEN Shrink ELSE Grow
  /\ UNCHANGED <<group, away, copy, agents, said, target, late, budget, past>>

(* ReportIndex.clearsDoubt and HeldReplica.describe. The number of the doubt shows that a report is newer than the list. *)
FollowsRow(n) == list[n].wanted = row.wanted
Clears(n) == copy[n] > Empty /\ FollowsRow(n) /\ MembersAt(copy[n]) \subseteq Holders \cup row.wanted

ClearDoubt ==
  /\ row.isInDoubt /\ row.isConfirmed
  /\ LET clearing == {n \in Holders \ away : Clears(n)} IN IsMajority(clearing, Holders) /\ clearing \cap InSync # {}
  /\ row' = [row EXCEPT !.isInDoubt = FALSE]
  /\ UNCHANGED <<group, away, copy, agents, said, target, late, budget, past>>

(* MoveScheduler.withEligibleLost: a node that the plan does not use may have left the wanted members. *)
Forget(n) ==
  /\ target # NoPlan /\ n \notin target
  /\ row' = [row EXCEPT !.lost = @ \ {n}]
  /\ UNCHANGED <<group, away, copy, agents, said, target, late, budget, past>>

-----------------------------------------------------------------------------
(* The nodes. *)

Holding(n) == IF copy[n] = None THEN "nothing" ELSE IF copy[n] = Empty THEN "empty" ELSE "data"

(* Overview.assignments *)
DutyOf(n) ==
  IF row.isConfirmed /\ (n \in row.wanted \/ copy[n] # None)
  THEN [index |-> row.index, wanted |-> row.wanted] ELSE NoDuty

(* HeldReplica.onDuty. It cannot tell while the newest members of the replica are not committed. *)
IsOutdated(n, d) == copy[n] > d.index /\ ~(decided # {} /\ copy[n] = Last)

(* Agent.visit, with a new duty or the old one. *)
Visit(nodes, DutyFor(_)) ==
  /\ duty' = [n \in Nodes |-> IF n \in nodes THEN DutyFor(n) ELSE duty[n]]
  /\ copy' = [n \in Nodes |-> IF n \in nodes /\ n \in duty'[n].wanted /\ copy[n] = None THEN Empty ELSE copy[n]]
  /\ list' = [n \in Nodes |-> IF n \in nodes /\ copy'[n] # None /\ duty'[n] # NoDuty /\ ~IsOutdated(n, duty'[n])
                              THEN duty'[n] ELSE list[n]]
  /\ UNCHANGED <<group, away, closing, row, target, budget, past>>

(* An agent takes no duty while it closes a replica. *)
Batches ==
  LET ready == {n \in Nodes \ away : closing[n] = None}
  IN ({Together \cap ready} \cup {{n} : n \in ready \ Together}) \ {{}}

(* A newer report uses up the ticket of a late one (Reports.add), and a newer reply has a higher sequence number
   (DirectoryLink.onReply). *)
IsOvertaken(message, nodes) == DOMAIN message.content \cap nodes # {}

Exchange(nodes) ==
  /\ said' = [n \in Nodes |-> IF n \in nodes THEN Holding(n) ELSE said[n]]
  /\ late' = {message \in late : ~IsOvertaken(message, nodes)}
  /\ Visit(nodes, DutyOf)

(* DirectoryLink repeats the last report while the agent hangs. *)
Repeat(n) ==
  /\ closing[n] = 0 /\ said[n] = "silent"
  /\ said' = [said EXCEPT ![n] = "empty"]
  /\ late' = {message \in late : ~IsOvertaken(message, {n})}
  /\ UNCHANGED <<group, away, copy, agents, row, target, budget, past>>

Revisit(nodes) == Visit(nodes, LAMBDA n : duty[n]) /\ UNCHANGED <<said, late>>

Deliver(message) ==
  LET nodes == DOMAIN message.content
  IN /\ late' = late \ {message}
     /\ IF message.isReport
        THEN /\ said' = message.content @@ said
             /\ UNCHANGED <<group, away, copy, agents, row, target, budget, past>>
        ELSE /\ Visit({n \in nodes \ away : closing[n] = None}, LAMBDA n : message.content[n])
             /\ UNCHANGED said

(* MissingCopies. A verdict counts only for the run of the node that has reported. *)
HasReported(n) == said[n] = Holding(n)
IsNamedAsLost(n) == n \in row.lost
LacksItsCopy(n) == n \in Holders /\ said[n] # "data"
IsJoining(n) == n \in row.wanted \ Holders
MayHaveOtherVoters == row.isInDoubt
IsUnexplained == ~row.isConfirmed \/ Cardinality(Holders) + Cardinality(row.lost) < Copies

BecomeReady(n) ==
  /\ HasReported(n)
  /\ ~(IsNamedAsLost(n) \/ LacksItsCopy(n) \/ IsJoining(n) \/ MayHaveOtherVoters \/ IsUnexplained)
  /\ unfilled' = unfilled \ {n}
  /\ UNCHANGED <<group, away, copy, agents, directory, late, budget, past>>

(* DeletionGuard. An answer may be of any age, so it has any members that were ever committed. *)
Excludes(n, i) == n \notin MembersAt(i)
IsNewerThanCopy(n, i) == i >= copy[n]
IsNewerThanDuty(n, i) == i >= duty[n].index
MayDelete(n, i) == copy[n] = Empty \/ (i > 0 /\ Excludes(n, i) /\ IsNewerThanCopy(n, i) /\ IsNewerThanDuty(n, i))
MayStillDelete(n) == MayDelete(n, closing[n])

(* Agent.tryLeave. The replica runs until the second step. *)
BeginToClose(n) ==
  /\ closing[n] = None /\ copy[n] # None /\ duty[n] # NoDuty /\ n \notin duty[n].wanted
  /\ \E i \in 0..Last : MayDelete(n, i) /\ closing' = [closing EXCEPT ![n] = i]
  /\ UNCHANGED <<group, away, copy, duty, list, directory, late, budget, past>>

CloseAndDelete(n) ==
  /\ closing[n] # None
  /\ closing' = [closing EXCEPT ![n] = None]
  /\ list' = [list EXCEPT ![n] = NoDuty]
  /\ IF MayStillDelete(n)
     THEN /\ copy' = [copy EXCEPT ![n] = None]
          /\ duty' = [duty EXCEPT ![n] = NoDuty]
          /\ deleted' = IF copy[n] > Empty THEN deleted \cup ({n} \cap MembersAt(Last)) ELSE deleted
          /\ past' = [past EXCEPT !.removed = @ \ {n}]
     ELSE UNCHANGED <<copy, duty, deleted, past>>
  /\ UNCHANGED <<log, decided, lost, away, directory, late, budget>>

-----------------------------------------------------------------------------
(* Plans and faults. *)

Replan ==
  /\ budget.plans > 0
  /\ budget' = [budget EXCEPT !.plans = @ - 1]
  /\ target' \in Targets \ {target}
  /\ UNCHANGED <<group, away, copy, agents, row, said, late, past>>

(* Reports and the answers of autopilots expire after the same time. *)
Leave(n) ==
  /\ away' = away \cup {n}
  /\ said' = [said EXCEPT ![n] = "silent"]
  /\ UNCHANGED <<group, copy, agents, row, target, late, past>>

Return(n) == away' = away \ {n} /\ UNCHANGED <<group, copy, agents, directory, late, budget, past>>

EndProcess(n) ==
  /\ duty' = [duty EXCEPT ![n] = NoDuty]
  /\ list' = [list EXCEPT ![n] = NoDuty]
  /\ closing' = [closing EXCEPT ![n] = None]
  /\ late' = {message \in late : message.isReport \/ n \notin DOMAIN message.content}
  /\ UNCHANGED <<log, decided, deleted, away, directory>>

Restart(n) == EndProcess(n) /\ UNCHANGED <<lost, copy, past>>

(* As in a rollout, the next disk is lost only when the last node is ready. *)
LoseDisk(n) ==
  /\ copy[n] > Empty /\ unfilled = {}
  /\ unfilled' = {n}
  /\ copy' = [copy EXCEPT ![n] = None]
  /\ lost' = lost \cup ({n} \cap MembersAt(Last))
  /\ past' = [past EXCEPT !.removed = @ \ {n}, !.losses = @ + 1]
  /\ EndProcess(n)

EndController ==
  /\ said' = [n \in Nodes |-> "silent"]
  /\ late' = {message \in late : ~message.isReport}
  /\ UNCHANGED <<group, away, copy, agents, target, past>>

(* ClusterView.isConfirmed: the restored directory has another history. *)
Restored(i) ==
  [index |-> i, wanted |-> MembersAt(i) \ log[i].leaving, lost |-> {}, isConfirmed |-> FALSE, isInDoubt |-> FALSE]
MayRestore == TRUE

Delay(nodes) ==
  /\ \/ late' = late \cup {[isReport |-> TRUE, content |-> [n \in nodes |-> Holding(n)]]} /\ UNCHANGED said
     \/ /\ late' = {message \in late : ~IsOvertaken(message, nodes)}
                     \cup {[isReport |-> FALSE, content |-> [n \in nodes |-> DutyOf(n)]]}
        /\ said' = [n \in Nodes |-> IF n \in nodes THEN Holding(n) ELSE said[n]]
  /\ UNCHANGED <<group, away, copy, agents, row, target, past>>

Fault ==
  /\ budget.faults > 0
  /\ budget' = [budget EXCEPT !.faults = @ - 1]
  /\ \/ \E n \in MayLoseDisk \cap Nodes : LoseDisk(n)
     \/ /\ UNCHANGED unfilled
        /\ \/ \E n \in MayLeave \ away : Leave(n)
           \/ \E n \in MayRestart \cap Nodes : Restart(n)
           \/ Directory \in MayRestart /\ EndController /\ UNCHANGED row
           \/ Directory \in MayLoseDisk /\ MayRestore /\ EndController /\ \E i \in 1..Last : row' = Restored(i)
           \/ \E nodes \in Batches : nodes \subseteq MayBeLate /\ Delay(nodes)

Progress ==
  \/ \E n \in unfilled \ away : BecomeReady(n)
  \/ /\ UNCHANGED unfilled
     /\ \/ Partition \/ Step \/ Correct(Last) \/ ClearDoubt
        \/ \E nodes \in Batches : Exchange(nodes)
        \/ \E n \in Nodes \ away : BeginToClose(n) \/ CloseAndDelete(n)
        \/ \E message \in late : Deliver(message)
        \/ \E n \in away \ Silent : Leave(n) /\ UNCHANGED budget

Next ==
  \/ Progress \/ Fault
  \/ /\ UNCHANGED unfilled
     /\ \/ Replan
        \/ \E n \in row.lost : Forget(n)
        \/ \E i \in Deposed \cap 1..(Last - 1) : Correct(i)
        \/ decided # {} /\ \E nodes \in Batches : Revisit(nodes)
        \/ \E n \in away : Return(n)
        \/ \E n \in Nodes \ away : Repeat(n)

-----------------------------------------------------------------------------
DataOnMajority == IsMajority({n \in Nodes : copy[n] = Last} \cup lost, Voters)

VoterKeepsData == deleted \cap (Voters \cup decided) = {}

AddsFirst ==
  /\ Cardinality(Voters) >= Copies - past.losses
  /\ \A n \in decided \ Voters : copy[n] = Last \/ n \in lost

NoExtraVoter == \E planned \in Targets : Cardinality(Voters) <= Cardinality(planned)

ReturnsClean == Joining \cap past.removed = {}

NoDetour == Last <= 1 + 2 * Plans

ReadyIsFilled == unfilled = {} => Cardinality(Voters \ lost) >= Copies /\ decided \cap lost = {}

HasArrived ==
  /\ target \in {Voters, NoPlan} /\ Joining = {} /\ decided = {} /\ unfilled = {}
  /\ Voters \subseteq InSync /\ Answering = Voters

NeverStuck ==
  \/ target \cap away # {} \/ ~IsMajority(InSync, Voters) \/ (decided # {} /\ ~IsMajority(InSync, decided))
  \/ HasArrived
  \/ ENABLED <<Progress>>_vars

Goal == Report(budget = [plans |-> 0, faults |-> 0] /\ HasArrived /\ Last > 2 * Plans)
=============================================================================
