// Adds $CLOCK_ERROR seconds to the time of day. It is loaded with LD_PRELOAD.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdlib.h>
#include <time.h>

static int (*system_clock)(clockid_t, struct timespec *);
static long error_seconds;

int clock_gettime(clockid_t clock, struct timespec *time)
{
    if (!system_clock) {
        error_seconds = atol(getenv("CLOCK_ERROR"));
        system_clock = dlsym(RTLD_NEXT, "clock_gettime");
    }
    int result = system_clock(clock, time);
    if (result == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE))
        time->tv_sec += error_seconds;
    return result;
}
