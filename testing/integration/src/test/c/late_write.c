/* A holder that is paused, with the C client. LateWrite.java describes the arguments and the output. */
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
#include <zookeeper/zookeeper.h>

enum { TIMEOUT_MILLIS = 6000, PATH_BYTES = 256 };

static int checked_write(zhandle_t *client, const char *resource, const char *path, int version) {
    zoo_op_t parts[2];
    zoo_op_result_t results[2];
    zoo_check_op_init(&parts[0], path, version);
    zoo_set_op_init(&parts[1], resource, "holder", 6, -1, NULL);
    return zoo_multi(client, 2, parts, results);
}

static void report(zhandle_t *client, const char *resource, const char *own) {
    printf("codes %d", checked_write(client, resource, own, 0));
    const char *fence = getenv("SYNOD_FENCE_PATH");
    if (fence != NULL) {
        printf(" %d", checked_write(client, resource, fence, atoi(getenv("SYNOD_FENCE_VERSION"))));
    }
    puts("");
    fflush(stdout);
}

int main(int count, char **arguments) {
    if (count != 3) {
        return 2;
    }
    char prefix[PATH_BYTES], own[PATH_BYTES];
    snprintf(prefix, PATH_BYTES, "%s/lock/%d-", arguments[2], (int)getpid());
    zhandle_t *client = zookeeper_init(arguments[1], NULL, TIMEOUT_MILLIS, NULL, NULL, 0);
    if (zoo_create(client, prefix, "", 0, &ZOO_OPEN_ACL_UNSAFE, ZOO_EPHEMERAL_SEQUENTIAL, own, PATH_BYTES) != ZOK) {
        return 1;
    }
    report(client, arguments[2], own);
    getchar();
    report(zookeeper_init(arguments[1], NULL, TIMEOUT_MILLIS, NULL, NULL, 0), arguments[2], own);
    return 0;
}
