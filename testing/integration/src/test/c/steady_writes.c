/*
 * Creates sequential znodes until a watch reports /stop, with the C client. Arguments: the connect string, and the parent.
 *
 * Prints the path of each acknowledged znode. Ends with code 1 if its session or its ephemeral znode is lost.
 */
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
#include <zookeeper/zookeeper.h>

enum { TIMEOUT_MILLIS = 60000, INTERVAL_MICROS = 50000, PATH_BYTES = 256 };

static atomic_int stopped;

static void expect(int expected, int code) {
    if (code != expected) {
        fprintf(stderr, "%s\n", zerror(code));
        exit(1);
    }
}

static void on_event(zhandle_t *zh, int type, int state, const char *path, void *context) {
    (void)zh;
    (void)state;
    (void)path;
    (void)context;
    if (type == ZOO_CREATED_EVENT) {
        stopped = 1;
    }
}

int main(int count, char **arguments) {
    if (count != 3) {
        return 2;
    }
    char alive[PATH_BYTES], prefix[PATH_BYTES], created[PATH_BYTES];
    snprintf(alive, PATH_BYTES, "%s-alive", arguments[2]);
    snprintf(prefix, PATH_BYTES, "%s/n", arguments[2]);
    zhandle_t *client = zookeeper_init(arguments[1], on_event, TIMEOUT_MILLIS, NULL, NULL, 0);
    expect(ZOK, zoo_create(client, alive, "", 0, &ZOO_OPEN_ACL_UNSAFE, ZOO_EPHEMERAL, NULL, 0));
    expect(ZNONODE, zoo_exists(client, "/stop", 1, NULL));
    while (!stopped) {
        int code = zoo_create(client, prefix, "", 0, &ZOO_OPEN_ACL_UNSAFE, ZOO_SEQUENCE, created, PATH_BYTES);
        if (code != ZCONNECTIONLOSS && code != ZOPERATIONTIMEOUT) {
            expect(ZOK, code);
            puts(created);
            fflush(stdout);
        }
        usleep(INTERVAL_MICROS);
    }
    expect(ZOK, zoo_exists(client, alive, 0, NULL));
    zookeeper_close(client);
    return 0;
}
