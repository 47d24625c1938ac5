--------------------------- MODULE VersionsFlaws ----------------------------
(* Definitions that replace parts of Versions. checks.txt says which, and what TLC must then find. *)
EXTENDS Versions

Never == FALSE
Always1(a) == TRUE

OwnBuild(n) == node[n].build

OnlyHolders == Holders

OnlyAnswering == {n \in Nodes : said[n] # None}

OneRound == 1

OnlyManualHolders == Manual \cap Holders # {}
=============================================================================
