/*
 * Reads more than a limit allows, with the C client. Arguments: the connect string, and a znode.
 *
 * Says "done: held" if all answers came, in one session. Ends with code 1 otherwise.
 */
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <zookeeper/zookeeper.h>

enum { READS = 60, PATIENCE_SECONDS = 60, TIMEOUT_MILLIS = 6000 };

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t changed = PTHREAD_COND_INITIALIZER;
static int connected;
static int answered;

static void fail(const char *what, int code) {
    fprintf(stderr, "%s: %s\n", what, zerror(code));
    exit(1);
}

static void grow(int *counter) {
    pthread_mutex_lock(&lock);
    (*counter)++;
    pthread_cond_broadcast(&changed);
    pthread_mutex_unlock(&lock);
}

static void await(const int *counter, int least, const char *what) {
    struct timespec until;
    clock_gettime(CLOCK_REALTIME, &until);
    until.tv_sec += PATIENCE_SECONDS;
    pthread_mutex_lock(&lock);
    while (*counter < least) {
        if (pthread_cond_timedwait(&changed, &lock, &until) != 0) {
            fail(what, ZOPERATIONTIMEOUT);
        }
    }
    pthread_mutex_unlock(&lock);
}

static void on_event(zhandle_t *zh, int type, int state, const char *path, void *context) {
    (void)zh;
    (void)path;
    (void)context;
    if (type == ZOO_SESSION_EVENT && state == ZOO_CONNECTED_STATE) {
        grow(&connected);
    }
}

static void on_data(int code, const char *value, int length, const struct Stat *stat, const void *context) {
    (void)stat;
    (void)context;
    if (code != ZOK || length != 4 || memcmp(value, "data", 4) != 0) {
        fail("a read", code);
    }
    grow(&answered);
}

int main(int count, char **arguments) {
    if (count != 3) {
        return 2;
    }
    zhandle_t *client = zookeeper_init(arguments[1], on_event, TIMEOUT_MILLIS, NULL, NULL, 0);
    await(&connected, 1, "a connection");
    zoo_add_auth(client, "digest", "c:secret", 8, NULL, NULL);
    long long session = zoo_client_id(client)->client_id;
    for (int i = 0; i < READS; i++) {
        int code = zoo_aget(client, arguments[2], 0, on_data, NULL);
        if (code != ZOK) {
            fail("a request", code);
        }
    }
    await(&answered, READS, "the answers");
    if (connected != 1 || zoo_client_id(client)->client_id != session) {
        fail("the session", ZSESSIONEXPIRED);
    }
    printf("done: held\n");
    fflush(stdout);
    zookeeper_close(client);
    return 0;
}
