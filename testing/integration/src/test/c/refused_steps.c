/*
 * Runs steps with the C client. Arguments: the connect string, a user, and for each step an operation, a path and a length.
 *
 * Says "done: CODE" after each step. Ends with code 1 if the connection is lost.
 */
#include <semaphore.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <zookeeper/zookeeper.h>

enum { TIMEOUT_MILLIS = 60000, MAX_BYTES = 2 << 20 };

static sem_t connected;
static char bytes[MAX_BYTES];

static void on_event(zhandle_t *zh, int type, int state, const char *path, void *context) {
    (void)zh;
    (void)path;
    (void)context;
    if (type == ZOO_SESSION_EVENT && state == ZOO_CONNECTED_STATE) {
        sem_post(&connected);
    } else if (type == ZOO_SESSION_EVENT) {
        exit(1);
    }
}

static int run(zhandle_t *client, const char *operation, const char *path, int length) {
    struct Stat stat;
    if (strcmp(operation, "create") == 0) {
        return zoo_create(client, path, bytes, length, &ZOO_OPEN_ACL_UNSAFE, 0, NULL, 0);
    }
    if (strcmp(operation, "multi") == 0) {
        zoo_op_t part;
        zoo_op_result_t result;
        zoo_create_op_init(&part, path, bytes, length, &ZOO_OPEN_ACL_UNSAFE, 0, NULL, 0);
        return zoo_multi(client, 1, &part, &result);
    }
    if (strcmp(operation, "watch") == 0) {
        memset(bytes, 0, MAX_BYTES);
        memset(stpcpy(bytes, path), 'x', length);
        int code = zoo_exists(client, bytes, 1, &stat);
        return code == ZNONODE ? ZOK : code;
    }
    if (strcmp(operation, "list") == 0) {
        struct String_vector names;
        return zoo_get_children(client, path, 0, &names);
    }
    if (strcmp(operation, "get") == 0) {
        int room = MAX_BYTES;
        return zoo_get(client, path, 0, bytes, &room, &stat);
    }
    return zoo_delete(client, path, -1);
}

int main(int count, char **arguments) {
    sem_init(&connected, 0, 0);
    zhandle_t *client = zookeeper_init(arguments[1], on_event, TIMEOUT_MILLIS, NULL, NULL, 0);
    sem_wait(&connected);
    int login = snprintf(bytes, MAX_BYTES, "%s:secret", arguments[2]);
    zoo_add_auth(client, "digest", bytes, login, NULL, NULL);
    for (int at = 3; at + 2 < count; at += 3) {
        printf("done: %d\n", run(client, arguments[at], arguments[at + 1], atoi(arguments[at + 2])));
        fflush(stdout);
    }
    return 0;
}
