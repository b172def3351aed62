# Scripts for kvctl, which run in bash with -e and pipefail. docs/internals/writing-tests.md describes the format.

## write and read a key
kvctl put greeting hello --comment 'ticket 4711'
kvctl get greeting >out.txt

## write standard input, and read the exact value
kvctl put motd <motd.txt
kvctl get motd --raw >copy.txt

## list and count keys
kvctl get app --prefix --keys-only >keys.txt
kvctl get deploy/ --prefix --count-only >count.txt
kvctl get flags/ job/2 --print-value-only >values.txt

## write a key that expires
lease=$(kvctl lease grant 600 | cut -d' ' -f2)
kvctl put session/bob here --lease "$lease"

## delete a key, a prefix and a range
kvctl del counter >out.txt
kvctl del missing >>out.txt
kvctl del web/ --prefix >>out.txt
kvctl del --range flags/ job/2 >>out.txt

## delete a folder with a lock
kvctl del --prefix deploy/

## delete a folder with a lock under the name etcdctl
etcdctl del --prefix deploy/ >out.txt

## delete a prefix from an unset variable
# previous error: --all
kvctl del --prefix "$UNSET"

## run a transaction
printf 'value("job/1") = "todo"\n\nput job/1 doing\ndel agent\n\nput failed yes\n\n' | kvctl txn >out.txt

## list changes
kvctl put app/color red --comment first
kvctl changes --prefix app/ --limit 1 | cut -f4 >out.txt

## run a program with keys as its environment
kvctl exec --prefix env/ -- sh -c 'echo "$DB_HOST"' >out.txt

## run a program with two prefixes
kvctl exec --prefix env/ --prefix flags/ -- sh -c 'echo "$DB_HOST $beta"' >out.txt

## run a program that reads kvctl's password
ETCDCTL_PASSWORD=hunter2 kvctl exec --prefix env/ -- sh -c 'echo "$ETCDCTL_PASSWORD"' >out.txt

## run a program without the check of certificates
# previous error: --allow
kvctl put env/NODE_TLS_REJECT_UNAUTHORIZED 0
kvctl exec --prefix env/ -- true

## run a program under a lock, and release another lock
kvctl lock import --reason 'release 7' -- kvctl put imported yes
kvctl lock deploy --owner ci --release

## run a task only once
kvctl task run report --schedule "$RECENT_SCHEDULE" -- kvctl put repeated yes

## log a call of a task that is done
kvctl task run report --schedule "$RECENT_SCHEDULE" -- true >task.log

## end at a missing key
# previous error: missing
kvctl get missing --raw >out.txt
kvctl put continued yes
