------------------------------- MODULE Serving -------------------------------
(* How the directory makes sure that only one group of a partition ever serves; see docs/internals/partitions.md. The
   comments name the code that each part describes.

   Founding shows how several founders form one group. So here a group has one member, which leads it. It does not move.
   A node may go without reports and assignments for any time. *)
EXTENDS Basics

CONSTANTS
  Nodes,
  Lists,         \* the lists of wanted nodes that may follow the first one, which has all
  Faults,        \* how many changes of the list, lost disks and restores happen in all
  MayLoseDisk    \* for the Directory, this is the restore of a backup

Directory == 0
EmptyNode == [group |-> 0, confirmed |-> 0, isFounded |-> FALSE, mayFound |-> FALSE]
EmptyTable == [id |-> 0, founder |-> 0, isFounded |-> FALSE, isConfirmed |-> FALSE]
Silent == [answers |-> FALSE, group |-> 0, serves |-> FALSE, isFounded |-> FALSE]

VARIABLES
  wanted,
  node,         \* the id of its group or 0, its NodeRecord, and whether its duty lets it found
  table,        \* the header and the row
  backups,      \* the tables that may be restored
  said,         \* the last report of each node
  groups,       \* how many were founded; this is also the id of the last one
  served,       \* the ids of the groups that have served
  isRestored,
  faults

Init ==
  /\ wanted = Nodes
  /\ node = [n \in Nodes |-> EmptyNode]
  /\ table = EmptyTable
  /\ backups = {EmptyTable}
  /\ said = [n \in Nodes |-> Silent]
  /\ groups = 0 /\ served = {} /\ isRestored = FALSE /\ faults = 0

(* Agent.observe *)
Serves(own) == own.group # 0 /\ own.confirmed = own.group

-----------------------------------------------------------------------------
(* The leader of the directory. *)

(* ClusterView *)
IsFounded == table.isFounded \/ \E n \in Nodes : said[n].isFounded
HasHeardAll == \A n \in wanted : said[n].answers

(* MoveScheduler.mayFound and ReportIndex.hasGroup *)
MayFound == ~IsFounded /\ HasHeardAll /\ \A n \in Nodes : said[n].group = 0

HasLeader(id) == id # 0 /\ \E n \in Nodes : said[n].group = id

(* RowReconciler. A backup from before the end of the founding may name a group that was replaced. *)
KnownId == IF IsFounded /\ ~table.isFounded /\ ~table.isConfirmed THEN 0 ELSE table.id

MayHaveServed(n) ==
  \/ said[n].serves
  \/ KnownId = 0 /\ HasHeardAll /\ \A other \in Nodes : said[other].serves => said[other].group = said[n].group

IsSuccessor(n) == ~HasLeader(KnownId) /\ (~IsFounded \/ (MayHaveServed(n) /\ (KnownId = 0 \/ ~table.isConfirmed)))

Follow(n) ==
  /\ IsFounded \/ HasHeardAll
  /\ said[n].group # 0
  /\ said[n].group = KnownId \/ IsSuccessor(n)
  /\ table' = [id |-> said[n].group, founder |-> n, isFounded |-> IsFounded, isConfirmed |-> TRUE]

(* MoveScheduler.withFounders *)
ChooseFounder ==
  /\ MayFound
  /\ \E n \in IF table.founder # 0 /\ said[table.founder].answers THEN {table.founder} ELSE wanted :
       table' = [table EXCEPT !.founder = n, !.isConfirmed = TRUE]

(* Controller.log *)
EndFounding ==
  /\ IsFounded \/ (HasHeardAll /\ HasLeader(table.id))
  /\ table' = [table EXCEPT !.isFounded = TRUE, !.id = KnownId]

Controller ==
  /\ ChooseFounder \/ EndFounding \/ \E n \in Nodes : Follow(n)
  /\ \E kept \in {backups} \cup IF Directory \in MayLoseDisk /\ ~isRestored THEN {{table'}} ELSE {} : backups' = kept
  /\ UNCHANGED <<wanted, node, said, groups, isRestored, faults>>

-----------------------------------------------------------------------------
(* The nodes. *)

(* DesiredState.confirmations *)
MayConfirm == table.isFounded

(* A report, and the assignment in its reply. *)
Exchange(n) ==
  LET own == node[n]
      hasDuty == table.isConfirmed /\ (n = table.founder \/ own.group # 0)
      confirms == hasDuty /\ MayConfirm /\ table.id # 0 /\ own.group \in {0, table.id}
  IN /\ said' = [said EXCEPT ![n] =
                   [answers |-> TRUE, group |-> own.group, serves |-> Serves(own), isFounded |-> own.isFounded]]
     /\ node' = [node EXCEPT ![n].isFounded = @ \/ table.isFounded,
                             ![n].confirmed = IF confirms THEN table.id ELSE @,
                             ![n].mayFound = hasDuty /\ own.group = 0 /\ MayFound]
     /\ UNCHANGED groups

(* Agent.mayFound *)
Refuses(n) == node[n].isFounded

Found(n) ==
  /\ node[n].mayFound /\ ~Refuses(n)
  /\ groups' = groups + 1
  /\ node' = [node EXCEPT ![n].group = groups', ![n].mayFound = FALSE]
  /\ UNCHANGED said

Expire(n) == said' = [said EXCEPT ![n] = Silent] /\ UNCHANGED <<node, groups>>

Fault ==
  /\ faults < Faults
  /\ faults' = faults + 1
  /\ UNCHANGED groups
  /\ \/ wanted' \in Lists \ {wanted} /\ UNCHANGED <<node, table, backups, said, isRestored>>
     \/ \E n \in MayLoseDisk \cap Nodes :
          node' = [node EXCEPT ![n] = EmptyNode] /\ UNCHANGED <<wanted, table, backups, said, isRestored>>
     \/ /\ Directory \in MayLoseDisk /\ ~isRestored
        /\ \E old \in backups : table' = [old EXCEPT !.isConfirmed = FALSE]
        /\ said' = [n \in Nodes |-> Silent]
        /\ backups' = {} /\ isRestored' = TRUE
        /\ UNCHANGED <<wanted, node>>

(* A restored directory can learn only from the wanted nodes. One of them must serve the group, or know of the founding
   while no other group was begun. *)
Remembers(own) == Serves(own) \/ (own.isFounded /\ groups = 1 /\ \A n \in Nodes : ~node[n].mayFound)
IsRemembered == isRestored /\ served # {} => \E n \in wanted : Remembers(node[n])

Next ==
  /\ \/ Controller \/ Fault
     \/ /\ \E n \in Nodes : Exchange(n) \/ Found(n) \/ Expire(n)
        /\ UNCHANGED <<wanted, table, backups, isRestored, faults>>
  /\ served' = served \cup {node'[n].group : n \in {m \in Nodes : Serves(node'[m])}}
  /\ faults' = faults \/ IsRemembered'

-----------------------------------------------------------------------------
ServesOnce == Cardinality(served) <= 1

Goal == Report(faults = Faults /\ groups > 1 /\ served # {} /\ (Directory \in MayLoseDisk => isRestored))
=============================================================================
