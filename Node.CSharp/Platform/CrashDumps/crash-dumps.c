// Records a crash with child processes: createdump implements DOTNET_DbgEnableMiniDump, and a second
// instance of this program turns addresses into method names. The native runtime itself writes only full
// dumps, and does not find createdump through a link or the PATH.
#define _GNU_SOURCE
#include "crash-dumps.h"

#include <errno.h>
#include <libgen.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

enum { NORMAL = 1, WITH_HEAP, TRIAGE, FULL };
enum { DUMP_SECONDS_MAX = 1800, REPORT_SECONDS_MAX = 30 };
enum { WALKED_STACK_BYTES = 64 * 1024, HIDDEN_STACKS_MAX = 1024 };

struct range {
    uintptr_t start, end;
};

// The linker defines this at the program's base address.
extern char __ehdr_start[];

static struct range hidden_stacks[HIDDEN_STACKS_MAX];
static atomic_int hidden_stack_count;
static _Thread_local char unhandled_exception[256];
static bool writes_dump, writes_report;
static char *dump_command[24];
static int dump_command_length;
static char process_text[16], thread_text[16], signal_text[16], base_text[24];

static long number(const char *variable)
{
    const char *value = getenv(variable);
    return value == NULL ? 0 : strtol(value, NULL, 10);
}

static void add(char *argument)
{
    dump_command[dump_command_length++] = argument;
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

static bool build_dump_command(void)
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

    writes_dump = number("DOTNET_EnableCrashReportOnly") != 1;
    writes_report = number("DOTNET_EnableCrashReport") == 1 || !writes_dump;

    long type = number("DOTNET_DbgMiniDumpType");
    add(tool);
    add_switch("--normal", type == NORMAL);
    add_switch("--withheap", type == WITH_HEAP);
    add_switch("--triage", type == TRIAGE);
    add_switch("--full", type == FULL);
    add_option("--name", getenv("DOTNET_DbgMiniDumpName"));
    add_option("--logtofile", getenv("DOTNET_CreateDumpLogToFile"));
    add_switch("--diag", number("DOTNET_CreateDumpDiagnostics") == 1);
    add_switch("--verbose", number("DOTNET_CreateDumpVerboseDiagnostics") == 1);
    add_switch("--crashreport", writes_report);
    add_switch("--crashreportonly", !writes_dump);
    add("--signal");
    add(signal_text);
    add("--crashthread");
    add(thread_text);
    add(process_text);
    return true;
}

// Drops the message if nothing reads the log, because the process must still exit.
static void print(const char *message)
{
    if (poll(&(struct pollfd){ .fd = STDERR_FILENO, .events = POLLOUT }, 1, 0) > 0) {
        TEMP_FAILURE_RETRY(write(STDERR_FILENO, message, strlen(message)));
    }
}

void enable_default_action(int signal_number)
{
    sigset_t signals;
    sigemptyset(&signals);
    sigaddset(&signals, signal_number);
    signal(signal_number, SIG_DFL);
    sigprocmask(SIG_UNBLOCK, &signals, NULL);
}

static pid_t fork_with_timeout(unsigned seconds)
{
    // fork() takes the heap's locks, which the crashed thread may hold. createdump cannot walk vfork().
    pid_t child = (pid_t)syscall(SYS_clone, SIGCHLD, NULL, NULL, NULL, NULL);
    if (child == 0) {
        // The timer is the child's, because createdump suspends this process.
        enable_default_action(SIGALRM);
        alarm(seconds);
    }

    return child;
}

static bool wait_for(pid_t child, const char *failure)
{
    int status = 0;
    if (child > 0) {
        TEMP_FAILURE_RETRY(waitpid(child, &status, 0));
    }

    if (child < 0 || status != 0) {
        print(failure);
        return false;
    }

    return true;
}

void record_exception(const char *text)
{
    snprintf(unhandled_exception, sizeof unhandled_exception, "%s", text);
}

static bool cause_contains(const char *text)
{
    int size;
    const char *cause = __real_RhGetCrashInfoBuffer(&size);
    return memmem(cause, size, text, strlen(text)) != NULL;
}

static bool has_runtime_aborted(void)
{
    return cause_contains("\"reason\"");
}

// Reason 1 is an unhandled exception. Recording it, or even the reason, fails only if there is no memory.
static bool is_out_of_memory(struct crash crash)
{
    return *unhandled_exception == '\0'
        ? cause_contains("\"reason\":\"1\"") || (crash.is_timeout && !has_runtime_aborted())
        : strstr(unhandled_exception, "OutOfMemoryException") != NULL;
}

// Returns the address, HResult and type. Where the native runtime creates no exception, the values are those
// of the portable runtime.
static char *describe_exception(struct crash crash)
{
    if (crash.is_overflow) {
        return "0x0 0x800703e9 System.StackOverflowException";
    }

    if (*unhandled_exception != '\0') {
        return unhandled_exception;
    }

    if (is_out_of_memory(crash)) {
        return "0x0 0x8007000e System.OutOfMemoryException";
    }

    if (!has_runtime_aborted()) {
        return "";
    }

    return cause_contains("Access Violation")
        ? "0x0 0x80004003 System.AccessViolationException"
        : "0x0 0x80131506 System.ExecutionEngineException";
}

// CrashReporter.ReadInput describes the format.
static bool prepare_input(struct crash crash, const char *output)
{
    char *exception = describe_exception(crash);
    struct iovec parts[] = {
        { exception, strlen(exception) + 1 },
        strcmp(output, "dump") == 0
            ? (struct iovec){ hidden_stacks, hidden_stack_count * sizeof *hidden_stacks }
            : walk_stack(crash),
    };
    close(STDIN_FILENO);
    return memfd_create("crash", 0) == STDIN_FILENO && pwritev(STDIN_FILENO, parts, 2, 0) >= 0;
}

static void run_reporter(struct crash crash, const char *output)
{
    pid_t child = fork_with_timeout(REPORT_SECONDS_MAX);
    if (child == 0) {
        // The child walks the stack, because a corrupt one can make the walk crash or hang.
        if (prepare_input(crash, output)) {
            execl("/proc/self/exe", "kvnode", REPORTER_ARGUMENT, output, process_text, base_text, NULL);
        }

        _exit(EXIT_FAILURE);
    }

    char failure[64];
    snprintf(failure, sizeof failure, "kvnode: the crash %s is incomplete\n", output);
    wait_for(child, failure);
}

static bool run_createdump(void)
{
    // Under Yama, a child needs this permission to trace its parent.
    prctl(PR_SET_PTRACER, (unsigned long)getpid(), 0, 0, 0);
    pid_t child = fork_with_timeout(DUMP_SECONDS_MAX);
    if (child == 0) {
        execv(dump_command[0], dump_command);
        _exit(EXIT_FAILURE);
    }

    return wait_for(child, "kvnode: cannot write a crash dump: createdump failed or timed out\n");
}

void hide_outer_stack(struct crash crash)
{
    // The holder never waits, and all its signals are blocked.
    static atomic_flag is_locked = ATOMIC_FLAG_INIT;
    while (atomic_flag_test_and_set(&is_locked)) {
        sched_yield();
    }

    // The thread's own variables are at the end of its stack.
    uintptr_t page = (crash.registers->STACK_POINTER + WALKED_STACK_BYTES) & -getpagesize();
    if (page + WALKED_STACK_BYTES < crash.stack_end && hidden_stack_count < HIDDEN_STACKS_MAX) {
        hidden_stacks[hidden_stack_count] = (struct range){ page, crash.stack_end };
        hidden_stack_count++;
        mprotect((void *)page, 1, PROT_NONE);
    }

    atomic_flag_clear(&is_locked);
}

static void write_dump(struct crash crash)
{
    hide_outer_stack(crash);
    bool is_written = run_createdump();
    for (int i = 0; i < hidden_stack_count; i++) {
        mprotect((void *)hidden_stacks[i].start, 1, PROT_READ | PROT_WRITE);
    }

    // createdump writes the report first, so it may exist without a dump.
    if (writes_report) {
        run_reporter(crash, "report");
    }

    if (writes_dump && is_written && hidden_stack_count > 0) {
        run_reporter(crash, "dump");
    }
}

void prepare_dumps(void)
{
    if (number("DOTNET_DbgEnableMiniDump") != 0 && !build_dump_command()) {
        perror("kvnode: crash dumps are disabled: cannot run createdump in kvnode's folder");
    }
}

void record_crash(struct crash crash)
{
    snprintf(process_text, sizeof process_text, "%d", getpid());
    snprintf(thread_text, sizeof thread_text, "%d", (int)syscall(SYS_gettid));
    snprintf(signal_text, sizeof signal_text, "%d", crash.signal_number);
    snprintf(base_text, sizeof base_text, "%p", (void *)__ehdr_start);

    // The runtime prints the stack itself before it aborts, but that needs memory.
    bool is_abort = crash.signal_number == SIGABRT && !crash.is_overflow && !crash.is_timeout;
    if (!is_abort || !has_runtime_aborted() || is_out_of_memory(crash)) {
        char fault[40];
        snprintf(fault, sizeof fault, "Fatal error. Signal %d.\n", crash.signal_number);
        print(crash.is_overflow ? "Stack overflow.\n" : is_out_of_memory(crash) ? "Out of memory.\n" : fault);
        run_reporter(crash, "log");
    }

    if (dump_command_length > 0) {
        write_dump(crash);
    }
}

// The linker puts this in place of PalCreateDumpInitialize, so that the runtime writes no second dump.
bool __wrap__Z23PalCreateDumpInitializev(void)
{
    return true;
}
