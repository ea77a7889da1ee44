/*
 * Gives a server slow disks and other routes, whichever product it is. The benchmark compiles this file and names the library in
 * LD_PRELOAD. Each call reads its file in the folder BENCH_MACHINE again, so the benchmark can change a running server.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <limits.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

static FILE *open_file(const char *name, const char *mode) {
    const char *folder = getenv("BENCH_MACHINE");
    char path[PATH_MAX];
    if (folder == NULL || snprintf(path, sizeof path, "%s/%s", folder, name) >= (int) sizeof path) return NULL;
    return fopen(path, mode);
}

/* Tells the benchmark that the server makes this call through the library. Otherwise a row would measure nothing. */
static void leave_mark(const char *name) {
    FILE *file = open_file(name, "we");
    if (file != NULL) fclose(file);
}

/* The file "disk" has the minimum and maximum delay, and the end of a stall since 1970, all in milliseconds. */
static void delay_disk(void) {
    FILE *file = open_file("disk", "re");
    if (file == NULL) return;
    long long minimum, maximum, stall_end;
    int count = fscanf(file, "%lld %lld %lld", &minimum, &maximum, &stall_end);
    fclose(file);
    if (count != 3) return;
    leave_mark("delayed");
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    /* The nanoseconds of the clock serve as random bits, which differ between the servers. */
    long long millis = minimum + now.tv_nsec % 999983 % (maximum - minimum + 1);
    long long stall = stall_end - (now.tv_sec * 1000LL + now.tv_nsec / 1000000);
    if (stall > 0) millis += stall;
    struct timespec rest = {millis / 1000, millis % 1000 * 1000000};
    while (nanosleep(&rest, &rest) != 0 && errno == EINTR) {}
}

int fsync(int descriptor) {
    delay_disk();
    return ((int (*)(int)) dlsym(RTLD_NEXT, "fsync"))(descriptor);
}

int fdatasync(int descriptor) {
    delay_disk();
    return ((int (*)(int)) dlsym(RTLD_NEXT, "fdatasync"))(descriptor);
}

static int is_internet(const struct sockaddr *address, socklen_t length) {
    return (address->sa_family == AF_INET || address->sa_family == AF_INET6) && length <= sizeof(struct sockaddr_storage);
}

/* Each line of the file "routes" has the port of another server, and the port of the relay in front of it. */
int connect(int descriptor, const struct sockaddr *address, socklen_t length) {
    struct sockaddr_storage copy;
    FILE *file = is_internet(address, length) ? open_file("routes", "re") : NULL;
    if (file != NULL) {
        memcpy(&copy, address, length);
        address = (struct sockaddr *) &copy;
        /* Both families have the port at the same place. */
        in_port_t *port = &((struct sockaddr_in *) &copy)->sin_port;
        int wanted, relay;
        while (fscanf(file, "%d %d", &wanted, &relay) == 2) {
            if (*port == htons(wanted)) {
                *port = htons(relay);
                break;
            }
        }
        fclose(file);
    }
    return ((int (*)(int, const struct sockaddr *, socklen_t)) dlsym(RTLD_NEXT, "connect"))(descriptor, address, length);
}

/* 127.0.0.99 stands for an address that the machine has lost. So the benchmark needs no address outside the machine. */
int bind(int descriptor, const struct sockaddr *address, socklen_t length) {
    static const unsigned char lost[] = {127, 0, 0, 99};
    if (is_internet(address, length)) {
        const void *host = address->sa_family == AF_INET
                ? (const void *) &((const struct sockaddr_in *) address)->sin_addr
                : (const void *) &((const struct sockaddr_in6 *) address)->sin6_addr.s6_addr[12];
        if (memcmp(host, lost, sizeof lost) == 0) {
            leave_mark("refused");
            errno = EADDRNOTAVAIL;
            return -1;
        }
    }
    return ((int (*)(int, const struct sockaddr *, socklen_t)) dlsym(RTLD_NEXT, "bind"))(descriptor, address, length);
}
