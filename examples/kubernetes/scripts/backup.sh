# Takes a backup, and then deletes all but the newest $KEEP. If the backup fails, the old ones stay.
set -eu
cd /backups
rm -f ./*.partial
consenso backup "/backups/$(date -u +%Y%m%dT%H%M%SZ).backup"
set -- [0-9]*Z.backup
while [ $# -gt "$KEEP" ]; do
  rm "$1"
  shift
done
echo "backups: $*"
