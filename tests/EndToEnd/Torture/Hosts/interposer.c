// Modifies the system calls of a node for a torture test: makes syncs slow, hang or fail, reads of values slow or wrong, and the
// wall clock wrong. It is loaded with LD_PRELOAD, and controlled through a shared file (Interposer.cs).
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

// The layout must match Interposer.cs. Times are in nanoseconds.
struct orders {
    _Atomic int64_t clock_offset;
    _Atomic int64_t disk_delay;
    _Atomic int64_t syncs_to_fail;
    _Atomic int64_t syncs_delayed;
    _Atomic int64_t syncs_failed;
    _Atomic int64_t wrong_times;
    _Atomic int64_t misread_percent;
    _Atomic int64_t misreads;
    _Atomic int64_t reads_delayed;
    _Atomic int64_t syncs_hang;
    _Atomic int64_t syncs_hung;
};

static struct orders *orders;
static char own_path[4096];

__attribute__((constructor)) static void open_orders(void)
{
    Dl_info self;
    if (dladdr((void *)open_orders, &self))
        strncpy(own_path, self.dli_fname, sizeof own_path - 1);
    const char *path = getenv("TORTURE_ORDERS");
    int file = path ? open(path, O_RDWR | O_CLOEXEC) : -1;
    if (file < 0)
        return;
    void *shared = mmap(NULL, sizeof *orders, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    close(file);
    if (shared != MAP_FAILED)
        orders = shared;
}

static void wait_for_disk(_Atomic int64_t *count)
{
    int64_t delay = orders->disk_delay;
    if (delay > 0) {
        struct timespec time = { delay / 1000000000, delay % 1000000000 };
        nanosleep(&time, NULL);
        (*count)++;
    }
}

static int sync_file(const char *name, int file)
{
    if (orders) {
        if (orders->syncs_hang)
            orders->syncs_hung++;
        while (orders->syncs_hang)
            usleep(10000);
        wait_for_disk(&orders->syncs_delayed);
        if (orders->syncs_to_fail > 0) {
            orders->syncs_to_fail--;
            orders->syncs_failed++;
            errno = EIO;
            return -1;
        }
    }
    int (*real)(int) = (int (*)(int))dlsym(RTLD_NEXT, name);
    return real(file);
}

int fsync(int file) { return sync_file("fsync", file); }

int fdatasync(int file) { return sync_file("fdatasync", file); }

// True for a file with values while the disk has a fault.
static int has_read_fault(int file)
{
    if (!orders || (orders->disk_delay == 0 && orders->misread_percent == 0))
        return 0;
    char link[32], path[4096] = "";
    snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    return readlink(link, path, sizeof path - 1) > 0 && strstr(path, ".values");
}

// Half of the misreads flip a bit, and the others fail.
static ssize_t misread(unsigned char *bytes, ssize_t count)
{
    if (count <= 0 || random() % 100 >= orders->misread_percent)
        return count;
    if (orders->misreads++ % 2) {
        errno = EIO;
        return -1;
    }
    bytes[random() % count] ^= 1 << random() % 8;
    return count;
}

ssize_t pread64(int file, void *bytes, size_t size, off64_t offset)
{
    static ssize_t (*real)(int, void *, size_t, off64_t);
    if (!real)
        real = (ssize_t (*)(int, void *, size_t, off64_t))dlsym(RTLD_NEXT, "pread64");
    if (!has_read_fault(file))
        return real(file, bytes, size, offset);
    wait_for_disk(&orders->reads_delayed);
    return misread(bytes, real(file, bytes, size, offset));
}

// The node uses this for values that are in the page cache. On a slow disk, none is.
ssize_t preadv2(int file, const struct iovec *parts, int count, off_t offset, int flags)
{
    static ssize_t (*real)(int, const struct iovec *, int, off_t, int);
    if (!real)
        real = (ssize_t (*)(int, const struct iovec *, int, off_t, int))dlsym(RTLD_NEXT, "preadv2");
    if (count != 1 || !has_read_fault(file))
        return real(file, parts, count, offset, flags);
    if (orders->disk_delay > 0) {
        errno = EAGAIN;
        return -1;
    }
    return misread(parts->iov_base, real(file, parts, count, offset, flags));
}

int clock_gettime(clockid_t clock, struct timespec *time)
{
    static int (*real)(clockid_t, struct timespec *);
    if (!real)
        real = (int (*)(clockid_t, struct timespec *))dlsym(RTLD_NEXT, "clock_gettime");
    int result = real(clock, time);
    if (clock == CLOCK_REALTIME && result == 0 && orders && orders->clock_offset != 0) {
        int64_t now = time->tv_sec * 1000000000 + time->tv_nsec + orders->clock_offset;
        time->tv_sec = now / 1000000000;
        time->tv_nsec = now % 1000000000;
        orders->wrong_times++;
    }
    return result;
}

// .NET loads the C library by name to find its functions, which would bypass the ones above. Return this library instead, which
// forwards to the real one.
void *dlopen(const char *file, int flags)
{
    static void *(*real)(const char *, int);
    if (!real)
        real = (void *(*)(const char *, int))dlsym(RTLD_NEXT, "dlopen");
    return real(file && own_path[0] && strcmp(file, "libc.so.6") == 0 ? own_path : file, flags);
}
