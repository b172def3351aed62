// Catches the crashes that the native runtime misses: stack overflows, faults in native code, and the
// SIGABRT of systemd's watchdog.
//
// This is C because a signal handler cannot run managed code, and must work while the runtime hangs.
#define _GNU_SOURCE
#include "crash-dumps.h"

#include <errno.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

// After a stack overflow, the handler needs a stack of its own.
enum { SIGNAL_STACK_BYTES = 64 * 1024 };

// A fault this close to the stack's limit is a stack overflow.
enum { OVERFLOW_DISTANCE_MAX = 32 * 1024 };

// From an unhandled exception until the abort. Flushing the log must fit into this time.
enum { ABORT_SECONDS_MAX = 10 };

struct thread_start {
    void *(*function)(void *);
    void *argument;
    char signal_stack[SIGNAL_STACK_BYTES];
};

static const int fatal_signals[] = { SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV, SIGTRAP, 0 };

static struct sigaction runtime_actions[NSIG];
static _Thread_local bool is_unhandled;
static _Thread_local mcontext_t handled_fault;
static _Thread_local uintptr_t stack_limit, stack_end;

// A crash of the reporter must not start another one.
static bool is_reporter;

static void record_and_exit(struct crash crash)
{
    static atomic_bool has_crashed, has_overflowed;
    bool is_first = !atomic_exchange(&has_crashed, true);

    // Other threads may be deep in the same recursion. Each one calls the next here.
    if (crash.is_overflow || has_overflowed) {
        has_overflowed = true;
        kill(getpid(), SIGABRT);
    }

    if (!is_first) {
        hide_outer_stack(crash);
        while (true) {
            pause();
        }
    }

    if (!is_reporter) {
        record_crash(crash);
    }

    enable_default_action(crash.signal_number);
    raise(crash.signal_number);

    // A container's first process survives its own signals.
    _exit(128 + crash.signal_number);
}

static bool is_near_limit(uintptr_t address)
{
    return stack_limit != 0 && labs((intptr_t)(address - stack_limit)) < OVERFLOW_DISTANCE_MAX;
}

static void on_fatal_signal(int signal_number, siginfo_t *cause, void *context)
{
    struct crash crash = {
        .signal_number = signal_number,
        .is_timeout = cause->si_code == SI_TIMER,
        .registers = &((ucontext_t *)context)->uc_mcontext,
        .fault_address = (uintptr_t)cause->si_addr,
        .stack_end = stack_end,
        .handled_fault = &handled_fault,
    };

    // The runtime must not see an overflow: it would throw on the full stack, which destroys the trace. There
    // is no fault address if another signal's frame did not fit.
    if (signal_number == SIGSEGV
        && (is_near_limit(crash.fault_address) || is_near_limit(crash.registers->STACK_POINTER))) {
        // The portable build also ends with this signal.
        crash.signal_number = SIGABRT;
        crash.is_overflow = true;
        record_and_exit(crash);
    }

    mcontext_t original = *crash.registers;
    runtime_actions[signal_number].sa_sigaction(signal_number, cause, context);
    if (is_unhandled) {
        record_and_exit(crash);
    }

    handled_fault = original;
}

static void note_unhandled(int signal_number, siginfo_t *cause, void *context)
{
    (void)signal_number, (void)cause, (void)context;
    is_unhandled = true;
}

static void install(void (*handler)(int, siginfo_t *, void *))
{
    for (const int *fatal = fatal_signals; *fatal != 0; fatal++) {
        // Other signals stay on the thread's own stack, so that small dumps contain all of it.
        int flags = SA_SIGINFO | (*fatal == SIGSEGV ? SA_ONSTACK : 0);
        struct sigaction action = { .sa_sigaction = handler, .sa_flags = flags };
        sigfillset(&action.sa_mask);
        sigaction(*fatal, &action, &runtime_actions[*fatal]);
    }
}

bool __real__Z35InitializeHardwareExceptionHandlingv(void);

// The linker puts this in place of InitializeHardwareExceptionHandling. The runtime's handlers turn faults in
// managed code into exceptions, and pass the others to the handler that they replaced.
bool __wrap__Z35InitializeHardwareExceptionHandlingv(void)
{
    install(note_unhandled);
    bool is_initialized = __real__Z35InitializeHardwareExceptionHandlingv();
    install(on_fatal_signal);
    return is_initialized;
}

// The linker puts this in place of RhGetCrashInfoBuffer, which is the runtime's first step toward an abort.
// If memory runs out in a later step, the runtime waits forever, so a timer aborts this thread instead.
char *__wrap_RhGetCrashInfoBuffer(int *size)
{
    struct sigevent event = { .sigev_notify = SIGEV_THREAD_ID, .sigev_signo = SIGABRT };
    event._sigev_un._tid = (pid_t)syscall(SYS_gettid);
    timer_t timer;
    if (timer_create(CLOCK_MONOTONIC, &event, &timer) != 0) {
        abort();
    }

    timer_settime(timer, 0, &(struct itimerspec){ .it_value.tv_sec = ABORT_SECONDS_MAX }, NULL);
    return __real_RhGetCrashInfoBuffer(size);
}

static void prepare_thread(char *signal_stack)
{
    sigaltstack(&(stack_t){ .ss_sp = signal_stack, .ss_size = SIGNAL_STACK_BYTES }, NULL);

    pthread_attr_t attributes;
    if (pthread_getattr_np(pthread_self(), &attributes) == 0) {
        void *limit;
        size_t size;
        pthread_attr_getstack(&attributes, &limit, &size);
        pthread_attr_destroy(&attributes);
        stack_limit = (uintptr_t)limit;
        stack_end = stack_limit + size;
    }
}

__attribute__((constructor)) static void prepare_main_thread(int argument_count, char **arguments)
{
    static char signal_stack[SIGNAL_STACK_BYTES];
    prepare_thread(signal_stack);

    is_reporter = argument_count > 1 && strcmp(arguments[1], REPORTER_ARGUMENT) == 0;
    if (!is_reporter) {
        prepare_dumps();
        prepare_stack_walk();
    }
}

static void *run_with_signal_stack(void *allocated)
{
    struct thread_start *start = allocated;
    prepare_thread(start->signal_stack);
    void *result = start->function(start->argument);
    sigaltstack(&(stack_t){ .ss_flags = SS_DISABLE }, NULL);
    free(start);
    return result;
}

int __real_pthread_create(pthread_t *, const pthread_attr_t *, void *(*)(void *), void *);

// The linker puts this in place of pthread_create.
int __wrap_pthread_create(
    pthread_t *thread, const pthread_attr_t *attributes, void *(*function)(void *), void *argument)
{
    struct thread_start *start = malloc(sizeof *start);
    if (start == NULL) {
        return EAGAIN;
    }

    start->function = function;
    start->argument = argument;
    int error = __real_pthread_create(thread, attributes, run_with_signal_stack, start);
    if (error != 0) {
        free(start);
    }

    return error;
}
