// Implements DOTNET_DbgEnableMiniDump for the native build: a fatal signal writes one dump. The native
// runtime misses most fatal signals, such as the SIGABRT of systemd's watchdog, writes only full dumps, and
// does not find createdump through a link or the PATH.
//
// This is C because a signal handler cannot run managed code, and must work while the runtime hangs.
#define _GNU_SOURCE
#include <errno.h>
#include <libgen.h>
#include <pthread.h>
#include <signal.h>
#include <spawn.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

enum { NORMAL = 1, WITH_HEAP, TRIAGE, FULL };
enum { SIGNAL_STACK_BYTES = 64 * 1024 };

struct thread_start {
    void *(*function)(void *);
    void *argument;
    char signal_stack[SIGNAL_STACK_BYTES];
};

static const int fatal_signals[] = { SIGABRT, SIGBUS, SIGFPE, SIGILL, SIGSEGV, SIGTRAP, 0 };

// The command is built at startup, because the heap may be corrupt after a crash.
static char *command[24];
static int command_length;
static char process_text[16], thread_text[16], signal_text[16];

// After a stack overflow, the handler needs a stack of its own.
static bool has_signal_stacks;

static long number(const char *variable)
{
    const char *value = getenv(variable);
    return value == NULL ? 0 : strtol(value, NULL, 10);
}

static void add(char *argument)
{
    command[command_length++] = argument;
}

static void add_option(char *option, char *value)
{
    if (value != NULL && *value != '\0') {
        add(option);
        add(value);
    }
}

static void add_switch(char *option, bool is_on)
{
    if (is_on) {
        add(option);
    }
}

static bool build_command(long type)
{
    char *program = realpath("/proc/self/exe", NULL);
    char *tool = NULL;
    bool is_found = program != NULL
        && asprintf(&tool, "%s/createdump", dirname(program)) > 0
        && access(tool, X_OK) == 0;
    free(program);
    if (!is_found) {
        return false;
    }

    add(tool);
    add_switch("--normal", type == NORMAL);
    add_switch("--withheap", type == WITH_HEAP);
    add_switch("--triage", type == TRIAGE);
    add_switch("--full", type == FULL);
    add_option("--name", getenv("DOTNET_DbgMiniDumpName"));
    add_option("--logtofile", getenv("DOTNET_CreateDumpLogToFile"));
    add_switch("--diag", number("DOTNET_CreateDumpDiagnostics") == 1);
    add_switch("--verbose", number("DOTNET_CreateDumpVerboseDiagnostics") == 1);
    add_switch("--crashreport", number("DOTNET_EnableCrashReport") == 1);
    add_switch("--crashreportonly", number("DOTNET_EnableCrashReportOnly") == 1);
    add("--signal");
    add(signal_text);
    add("--crashthread");
    add(thread_text);
    add(process_text);
    return true;
}

static void write_dump(int signal_number)
{
    snprintf(process_text, sizeof process_text, "%d", getpid());
    snprintf(thread_text, sizeof thread_text, "%d", (int)syscall(SYS_gettid));
    snprintf(signal_text, sizeof signal_text, "%d", signal_number);

    // Under Yama, a child needs this permission to trace its parent.
    prctl(PR_SET_PTRACER, (unsigned long)getpid(), 0, 0, 0);

    // Unlike fork, posix_spawn takes none of the heap's locks, which the crashed thread may hold.
    pid_t child;
    if (posix_spawn(&child, command[0], NULL, NULL, command, environ) != 0) {
        static const char failure[] = "kvnode: cannot write a crash dump: createdump did not start\n";
        TEMP_FAILURE_RETRY(write(STDERR_FILENO, failure, sizeof failure - 1));
        return;
    }

    TEMP_FAILURE_RETRY(waitpid(child, NULL, 0));
}

static void dump_and_exit(int signal_number)
{
    // Only the first crash is dumped. Later ones wait on their own threads until the process ends.
    static atomic_flag is_dumping = ATOMIC_FLAG_INIT;
    sigset_t blocked;
    sigfillset(&blocked);
    sigprocmask(SIG_SETMASK, &blocked, NULL);
    while (atomic_flag_test_and_set(&is_dumping)) {
        pause();
    }

    write_dump(signal_number);

    signal(signal_number, SIG_DFL);
    sigdelset(&blocked, signal_number);
    sigprocmask(SIG_SETMASK, &blocked, NULL);
    raise(signal_number);

    // A container's first process survives its own signals.
    _exit(128 + signal_number);
}

// This must run before the runtime installs its own handlers. They turn faults in managed code into
// exceptions, and pass on the others.
__attribute__((constructor)) static void install_handlers(void)
{
    if (number("DOTNET_DbgEnableMiniDump") == 0) {
        return;
    }

    long type = number("DOTNET_DbgMiniDumpType");
    if (!build_command(type)) {
        perror("kvnode: crash dumps are disabled: cannot run createdump in kvnode's folder");
        return;
    }

    // A small dump holds only each thread's current stack, which must therefore be the one that crashed.
    has_signal_stacks = type != NORMAL && type != TRIAGE;
    if (has_signal_stacks) {
        static char stack[SIGNAL_STACK_BYTES];
        sigaltstack(&(stack_t){ .ss_sp = stack, .ss_size = sizeof stack }, NULL);
    }

    struct sigaction action = { .sa_handler = dump_and_exit, .sa_flags = SA_ONSTACK };
    for (const int *fatal = fatal_signals; *fatal != 0; fatal++) {
        sigaction(*fatal, &action, NULL);
    }
}

static void *run_with_signal_stack(void *allocated)
{
    struct thread_start *start = allocated;
    sigaltstack(&(stack_t){ .ss_sp = start->signal_stack, .ss_size = SIGNAL_STACK_BYTES }, NULL);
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
    if (!has_signal_stacks) {
        return __real_pthread_create(thread, attributes, function, argument);
    }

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

// The linker puts this in place of PalCreateDumpInitialize, so that the runtime writes no second dump.
bool __wrap__Z23PalCreateDumpInitializev(void)
{
    return true;
}
