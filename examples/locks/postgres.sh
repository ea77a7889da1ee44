#!/bin/sh
# Writes to a PostgreSQL table, unless a later holder of the lock has written before. psql reads PGHOST, PGUSER and so on.
#   synod lock jobs/report -- examples/locks/postgres.sh keys.txt TEXT
set -eu
: "${2:?usage: postgres.sh KEYS TEXT}" "${VERIFIER:?set VERIFIER to the jar of lock-verifier}"

token=$(java -jar "$VERIFIER" "$1" jobs/report "$SYNOD_SEQUENCER")

# The row of the token stays locked until the commit. So no other holder can write between the check and the write.
result=$(psql --no-psqlrc --quiet --tuples-only --no-align -v ON_ERROR_STOP=1 -v token="$token" -v text="$2" <<'SQL'
SET client_min_messages = warning;
CREATE TABLE IF NOT EXISTS fences (name text PRIMARY KEY, token text COLLATE "C" NOT NULL);
CREATE TABLE IF NOT EXISTS report (line text NOT NULL);
WITH accepted AS (
    INSERT INTO fences VALUES ('jobs/report', :'token')
    ON CONFLICT (name) DO UPDATE SET token = excluded.token WHERE fences.token <= excluded.token
    RETURNING token)
INSERT INTO report SELECT :'text' FROM accepted RETURNING 'written';
SQL
)
[ -n "$result" ] || { echo "refused: a later holder has written" >&2; exit 1; }
echo "$result"
