image:
  repository: localhost/ledger

application:
  cluster: default
  group: ledger
  args: [node]
  # The remote client uses the port of the members.
  clientPort: 7000
