# Follows two sites through the page about mirrors. East is machine 1, and west is machine 2.
source machines.sh
# After the switch, the two sites have each other's role.
swap='s/east/@/g; s/west/east/g; s/@/west/g'
east="--admin 127.0.0.1:${ADMIN}1 --auth-file east.auth"
west="--admin 127.0.0.1:${ADMIN}2 --auth-file west.auth"

write() {
    synod set --server 127.0.0.1:$CLIENT$1 /app/config $2
}

is_fenced() {
    synod mirror status $west | grep FENCED
}

install_package 1
install_package 2
step 1 token s/admin.auth/east.auth/
step 2 token s/admin.auth/west.auth/
step_on '1 2' start
await health 1 ready
await health 2 ready
step 1 mirror-token
step 2 mirror-login
step 2 mirror-token "$swap"
step 1 mirror-login "$swap"

synod create --server 127.0.0.1:${CLIENT}1 --parents /app/config one
step 2 mirror-add
write 1 two
expect 2 /app/config two
if write 2 refused 2> refusal.txt; then exit 1; fi
grep 'mirrored or fenced' refusal.txt
step 2 mirror-status

# A delayed mirror stops before a mistake.
step 2 mirror-delay
write 1 good
write 1 mistake
has_mistake() { [ "$(synod mirror log east --path /app/config $west | grep -c /app/config)" -ge 2 ]; }
await has_mistake
step 2 mirror-log | tee changes.txt
step 2 mirror-stop "s/[0-9a-f]{8}:0x[0-9a-f]+/$(grep -oE '[0-9a-f]+:0x[0-9a-f]+' changes.txt | tail -n 1)/"
has_good_value() { [ "$(synod get --server 127.0.0.1:${CLIENT}2 /app/config)" = good ]; }
await has_good_value
step 2 mirror-export
test -s app.json
step 2 mirror-start
expect 2 /app/config mistake

step 2 mirror-switch
write 2 three
expect 1 /app/config three

# West answers a write that east never receives, and is lost.
synod mirror stop west io $east
write 2 lost
synod mirror log --path /app $west | grep /app/config
kill -9 $(cat m2/synod/lock)
synod mirror start west $east
step 1 mirror-promote "$swap" | tee plan.txt
$(tail -n 1 plan.txt)
expect 1 /app/config three
write 1 four

# The page says that the first command fails for a source with a branch.
step 2 start
await is_fenced
step 2 mirror-return "$swap; /mirror add/s/.*/if &; then exit 1; fi/"
grep /app/config branch-east-*.jsonl
expect 2 /app/config four

step 2 mirror-remove
step 1 mirror-forget
