# Inspects, recovers or restores the volume of $POD. A repetition never changes a group that has run since.
set -eu

recover() {
  peers=
  for ordinal in 0 1 2 3 4 5 6 7 8; do
    peers=$peers$RELEASE-$ordinal=$RELEASE-$ordinal.$DOMAIN:7000,
  done
  # The name of the member does not lead to this pod.
  peers=${peers%%"$POD="*}$POD=127.0.0.1:7000,${peers#*"$POD.$DOMAIN:7000,"}
  consenso recover --data=/data/node --id="$POD" --peers="$peers" --author=helm --no-advice "$@"
}

case $ACTION in
  inspect)
    recover
    ;;
  recover)
    report=$(recover) || { echo "$report"; exit 1; }
    case $report in
      *"last entry: $LAST_ENTRY of"*) recover --yes ;;
      *) printf '%s\n' "$report" "refused: the last entry is not $LAST_ENTRY. Nothing has changed."; exit 1 ;;
    esac
    ;;
  restore)
    if [ -n "${ARCHIVE:-}" ]; then
      [ "$UNTIL" != latest ] || UNTIL=
      exec consenso restore "$ARCHIVE" ${UNTIL:+"--until=$UNTIL"} ${HISTORY:+"--history=$HISTORY"} --data=/data/node --id="$POD"
    fi
    set -- /backups/[0-9]*Z.backup
    echo "backups: $*"
    file=/backups/$BACKUP
    if [ "$BACKUP" = latest ]; then
      shift $(($# - 1))
      file=$1
    fi
    # This refuses a volume that has data of the group.
    consenso restore "$file" --data=/data/node --id="$POD"
    ;;
esac
