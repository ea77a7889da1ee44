#!/bin/bash
# Entry point of Bitnami's image. Its charts call it with /run.sh, which does all the work here.
exec "$@"
