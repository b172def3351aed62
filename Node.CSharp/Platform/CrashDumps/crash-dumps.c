// Records a crash with two child processes: createdump implements DOTNET_DbgEnableMiniDump, and a second
// instance of this program turns addresses into method names. The native runtime itself writes only full
// dumps, and does not find createdump through a link or the PATH.
#define _GNU_SOURCE
#include "crash-dumps.h"

#include <errno.h>
#include <execinfo.h>
#include <libgen.h>
#include <poll.h>
#include <signal.h>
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
enum { WALKED_STACK_BYTES = 64 * 1024 };

// Enough for a stack of 8 MiB.
enum { FRAMES_MAX = 512 * 1024 };

struct frame {
    uintptr_t caller, return_address;
};

// The linker defines these at the program's base address, and around its managed code.
extern char __ehdr_start[], __start___managedcode[], __stop___managedcode[];

static void *addresses[FRAMES_MAX];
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
    add_switch("--crashreport", number("DOTNET_EnableCrashReport") == 1);
    add_switch("--crashreportonly", number("DOTNET_EnableCrashReportOnly") == 1);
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

// The runtime prints the stack itself before it aborts.
static bool needs_trace(struct crash crash)
{
    return crash.is_overflow || crash.signal_number != SIGABRT;
}

static bool has_managed_frame(int count)
{
    for (int i = 0; i < count; i++) {
        if (addresses[i] >= (void *)__start___managedcode && addresses[i] < (void *)__stop___managedcode) {
            return true;
        }
    }

    return false;
}

// backtrace() continues from the signal's registers, but stops in the runtime's own code, which has only
// frame pointers. These move the registers past that code.
static int walk_stack(struct crash crash)
{
    mcontext_t *registers = crash.registers;
    while (true) {
        int count = backtrace(addresses, FRAMES_MAX);
        uintptr_t next = registers->FRAME_POINTER;
        bool is_on_stack = next >= (uintptr_t)registers->STACK_POINTER && next < crash.stack_end;
        if (has_managed_frame(count) || !is_on_stack) {
            return count;
        }

        struct frame frame = *(struct frame *)next;
        registers->INSTRUCTION_POINTER = frame.return_address;
        registers->FRAME_POINTER = frame.caller;
        registers->STACK_POINTER = next + sizeof frame;
    }
}

// The child walks the stack, because a corrupt one can make the walk crash or hang.
static void execute_reporter(struct crash crash)
{
    // The system's own core dump still needs the original registers.
    mcontext_t original = *crash.registers;
    size_t count = needs_trace(crash) ? walk_stack(crash) : 0;
    *crash.registers = original;

    close(STDIN_FILENO);
    if (memfd_create("stack", 0) == STDIN_FILENO
        && pwrite(STDIN_FILENO, addresses, count * sizeof *addresses, 0) >= 0) {
        execl("/proc/self/exe", "kvnode", REPORTER_ARGUMENT, process_text, base_text, NULL);
    }
}

static void execute_createdump(struct crash crash)
{
    snprintf(signal_text, sizeof signal_text, "%d", crash.signal_number);
    execv(dump_command[0], dump_command);
}

void enable_default_action(int signal_number)
{
    sigset_t signals;
    sigemptyset(&signals);
    sigaddset(&signals, signal_number);
    signal(signal_number, SIG_DFL);
    sigprocmask(SIG_UNBLOCK, &signals, NULL);
}

static bool run_child(void (*execute)(struct crash), struct crash crash, unsigned seconds_max)
{
    // Unlike fork, vfork takes none of the heap's locks, which the crashed thread may hold.
    pid_t child = vfork();
    if (child == 0) {
        // The timer is the child's, because createdump suspends this process.
        enable_default_action(SIGALRM);
        alarm(seconds_max);
        execute(crash);
        _exit(EXIT_FAILURE);
    }

    int status = 0;
    if (child > 0) {
        TEMP_FAILURE_RETRY(waitpid(child, &status, 0));
    }

    return child > 0 && status == 0;
}

static void write_dump(struct crash crash)
{
    // createdump needs minutes to walk a full stack. An unreadable page ends its walk.
    void *barrier = (void *)((crash.registers->STACK_POINTER + WALKED_STACK_BYTES) & -getpagesize());
    bool has_barrier = crash.is_overflow && mprotect(barrier, 1, PROT_NONE) == 0;

    // Under Yama, a child needs this permission to trace its parent.
    prctl(PR_SET_PTRACER, (unsigned long)getpid(), 0, 0, 0);
    if (!run_child(execute_createdump, crash, DUMP_SECONDS_MAX)) {
        print("kvnode: cannot write a crash dump: createdump failed or timed out\n");
    }

    if (has_barrier) {
        mprotect(barrier, 1, PROT_READ | PROT_WRITE);
    }
}

void prepare_for_crash(void)
{
    // The first call loads libgcc.
    backtrace(addresses, 1);

    if (number("DOTNET_DbgEnableMiniDump") != 0 && !build_dump_command()) {
        perror("kvnode: crash dumps are disabled: cannot run createdump in kvnode's folder");
    }
}

void record_crash(struct crash crash)
{
    snprintf(process_text, sizeof process_text, "%d", getpid());
    snprintf(thread_text, sizeof thread_text, "%d", (int)syscall(SYS_gettid));
    snprintf(base_text, sizeof base_text, "%p", (void *)__ehdr_start);

    bool needs_dump = dump_command_length > 0;
    if (needs_dump) {
        write_dump(crash);
    }

    if (needs_trace(crash)) {
        char fault[40];
        snprintf(fault, sizeof fault, "Fatal error. Signal %d.\n", crash.signal_number);
        print(crash.is_overflow ? "Stack overflow.\n" : fault);
    }

    if ((needs_trace(crash) || needs_dump) && !run_child(execute_reporter, crash, REPORT_SECONDS_MAX)) {
        print("kvnode: cannot find the method names for this crash\n");
    }
}

// The linker puts this in place of PalCreateDumpInitialize, so that the runtime writes no second dump.
bool __wrap__Z23PalCreateDumpInitializev(void)
{
    return true;
}
