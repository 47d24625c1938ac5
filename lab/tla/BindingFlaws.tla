---------------------------- MODULE BindingFlaws ----------------------------
(* Definitions that replace parts of Binding. checks.txt says which, and what TLC must then find. *)
EXTENDS Binding

AnySet(own, s) == TRUE

SameGroup(own, s) == own.directory.group = directory[s].group

OwnIdOnly(n, s) == {Id(node[n])}

AnyNode(n, s) == {Id(node[m]) : m \in Nodes}
=============================================================================
