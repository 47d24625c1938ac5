------------------------------ MODULE Versions ------------------------------
(* How a set of partitions gets from version 1 to version 2, while an operator upgrades nodes and takes them back.

   Each holder has one group, of which it is the only member, so the members of a group hold nothing back. A report and its
   reply travel in one exchange for each node, because a report needs the ticket of the last reply. A report may arrive after
   its sender has stopped. *)
EXTENDS Basics

CONSTANTS
  Nodes,     \* the wanted nodes
  Holders,   \* those with a group
  Manual,    \* those whose new build has autoRaiseVersion(false)
  Starts,    \* how often nodes start with another build
  Elections  \* how often the directory gets a new leader, which knows nothing

VARIABLES
  node,      \* of each process: its build, whether its copies are ready, its run, its ceiling, and whether it may be raised
  logged,    \* on each disk: the version of the group
  sent,      \* the report of each node that is on its way
  said,      \* on the leader: the last report of each node
  heard,     \* the nodes that have reported in this round
  rounds,    \* the complete rounds since the leader has seen a new run
  elections,
  wasDone,   \* whether all nodes have been ready with the new build at one moment; only the invariants read this
  wasAsked   \* whether the operator has raised the version; likewise

vars == <<node, logged, sent, said, heard, rounds, elections, wasDone, wasAsked>>

None == [build |-> 0, isReady |-> FALSE, run |-> -1, logged |-> 1]
Process(build, isReady, run) == [build |-> build, isReady |-> isReady, run |-> run, ceiling |-> 1, isClear |-> FALSE]
ReportOf(n) == [build |-> node[n].build, isReady |-> node[n].isReady, run |-> node[n].run, logged |-> logged[n]]
AreAllNew(all) == \A n \in Nodes : all[n].build = 2 /\ all[n].isReady

Init ==
  /\ node \in [Nodes -> {Process(1, TRUE, 0), Process(2, TRUE, 0)}]
  /\ logged = [n \in Nodes |-> 1]
  /\ sent = [n \in Nodes |-> None]
  /\ said = sent
  /\ heard = {} /\ rounds = 0 /\ elections = 0
  /\ wasDone = AreAllNew(node)
  /\ wasAsked = FALSE

(* What the leader concludes: VersionMonitor. *)
Counted == Nodes
Rounds == 2
IsProven(report) == report.isReady
IsManual == Manual # {}
HasBegun == \E n \in Nodes : said[n].logged = 2
NewestBuild == Max({said[n].build : n \in Nodes})
HasNoObstacle ==
  /\ \A n \in Counted : said[n] # None /\ said[n].build = NewestBuild
  /\ NewestBuild = 1 \/ HasBegun \/ (rounds = Rounds /\ \A n \in Counted : IsProven(said[n]))
Ceiling == IF HasNoObstacle /\ (HasBegun \/ ~IsManual) THEN NewestBuild ELSE 1

(* What a node makes of a reply: LocalVersion. *)
IsAboutOwnBuild(n) == NewestBuild = node[n].build
Limit(n) == node[n].ceiling
MayBeRaised(n) == node[n].isClear

Restart(n) ==
  LET run == Max({node[other].run : other \in Nodes}) + 1 IN
  /\ run <= Starts
  /\ logged[n] = 1
  /\ \E isReady \in {TRUE, node[n].build = 2 \/ n \notin Holders} :
       node' = [node EXCEPT ![n] = Process(3 - node[n].build, isReady, run)]
  /\ wasDone' = (wasDone \/ AreAllNew(node'))
  /\ UNCHANGED <<logged, sent, said, heard, rounds, elections, wasAsked>>

Send(n) ==
  /\ sent[n] = None
  /\ sent' = [sent EXCEPT ![n] = ReportOf(n)]
  /\ UNCHANGED <<node, logged, said, heard, rounds, elections, wasDone, wasAsked>>

Receive(n) ==
  /\ sent[n] # None
  /\ sent' = [sent EXCEPT ![n] = None]
  /\ said' = [said EXCEPT ![n] = sent[n]]
  /\ IF sent[n].run # said[n].run THEN heard' = {} /\ rounds' = 0
     ELSE IF rounds = Rounds THEN UNCHANGED <<heard, rounds>>
     ELSE IF \A other \in Nodes \ {n} : other \in heard \/ said[other] = None THEN heard' = {} /\ rounds' = rounds + 1
     ELSE heard' = heard \cup {n} /\ UNCHANGED rounds
  /\ UNCHANGED <<node, logged, elections, wasDone, wasAsked>>

(* The leader also replies to a report that it has not counted, such as the first one of a run. *)
Reply(n) ==
  /\ node' = [node EXCEPT ![n].ceiling = Ceiling, ![n].isClear = HasNoObstacle /\ IsAboutOwnBuild(n)]
  /\ UNCHANGED <<logged, sent, said, heard, rounds, elections, wasDone, wasAsked>>

Rise(n) ==
  /\ node[n].build = 2 /\ node[n].isReady /\ logged[n] = 1
  /\ \/ Limit(n) = 2 /\ UNCHANGED wasAsked
     \/ Manual # {} /\ MayBeRaised(n) /\ wasAsked' = TRUE
  /\ logged' = [logged EXCEPT ![n] = 2]
  /\ UNCHANGED <<node, sent, said, heard, rounds, elections, wasDone>>

Elect ==
  /\ elections < Elections
  /\ elections' = elections + 1
  /\ said' = [n \in Nodes |-> None]
  /\ heard' = {} /\ rounds' = 0
  /\ UNCHANGED <<node, logged, sent, wasDone, wasAsked>>

Next ==
  \/ \E n \in Nodes : Restart(n) \/ Send(n) \/ Receive(n)
  \/ \E n \in Holders : Reply(n) \/ Rise(n)
  \/ Elect

HasRisen == \E n \in Holders : logged[n] = 2

WayBackIsOpen == HasRisen => wasDone

WaitsForOperator == HasRisen /\ Manual # {} => wasAsked

OthersFollow == HasRisen /\ AreAllNew(node) /\ (\A n \in Nodes : said[n] = ReportOf(n)) => Ceiling = 2

NobodyIsLeftBehind == HasRisen => \A n \in Nodes : node[n].build = 2

(* All groups have risen after the last start. *)
Goal == Report((\A n \in Holders : logged[n] = 2) /\ \E n \in Nodes : node[n].run = Starts)
=============================================================================
