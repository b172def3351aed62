// Records a crash with child processes: createdump implements DOTNET_DbgEnableMiniDump, and a second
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

static bool has_managed_frame(int count)
{
    for (int i = 0; i < count; i++) {
        if (addresses[i] >= (void *)__start___managedcode && addresses[i] < (void *)__stop___managedcode) {
            return true;
        }
    }

    return false;
}

// After a call to an invalid address, the walk must start at the caller.
static void undo_call(mcontext_t *registers)
{
#ifdef __aarch64__
    registers->INSTRUCTION_POINTER = registers->regs[30];
#else
    registers->INSTRUCTION_POINTER = *(uintptr_t *)registers->STACK_POINTER;
    registers->STACK_POINTER += sizeof(uintptr_t);
#endif
}

// backtrace() continues from the signal's registers, but stops in the runtime's own code, which has only
// frame pointers. These move the registers past that code.
static int walk_stack(struct crash crash)
{
    mcontext_t *registers = crash.registers;
    if (crash.signal_number == SIGSEGV && crash.fault_address == (uintptr_t)registers->INSTRUCTION_POINTER) {
        undo_call(registers);
    }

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

static void wait_for(pid_t child, const char *failure)
{
    int status = 0;
    if (child > 0) {
        TEMP_FAILURE_RETRY(waitpid(child, &status, 0));
    }

    if (child < 0 || status != 0) {
        print(failure);
    }
}

static void run_reporter(struct crash crash, const char *output)
{
    pid_t child = fork_with_timeout(REPORT_SECONDS_MAX);
    if (child == 0) {
        // The child walks the stack, because a corrupt one can make the walk crash or hang.
        size_t count = walk_stack(crash);
        close(STDIN_FILENO);
        if (memfd_create("stack", 0) == STDIN_FILENO
            && pwrite(STDIN_FILENO, addresses, count * sizeof *addresses, 0) >= 0) {
            execl("/proc/self/exe", "kvnode", REPORTER_ARGUMENT, output, process_text, base_text, NULL);
        }

        _exit(EXIT_FAILURE);
    }

    wait_for(child, "kvnode: cannot find the method names for this crash\n");
}

static void run_createdump(void)
{
    // Under Yama, a child needs this permission to trace its parent.
    prctl(PR_SET_PTRACER, (unsigned long)getpid(), 0, 0, 0);
    pid_t child = fork_with_timeout(DUMP_SECONDS_MAX);
    if (child == 0) {
        execv(dump_command[0], dump_command);
        _exit(EXIT_FAILURE);
    }

    wait_for(child, "kvnode: cannot write a crash dump: createdump failed or timed out\n");
}

void set_walk_barrier(struct crash crash, int access)
{
    uintptr_t page = (crash.registers->STACK_POINTER + WALKED_STACK_BYTES) & -getpagesize();

    // The thread's own variables are at the end of its stack.
    if (page + WALKED_STACK_BYTES < crash.stack_end) {
        mprotect((void *)page, 1, access);
    }
}

void prepare_for_crash(void)
{
    // The first call loads libgcc.
    void *address;
    backtrace(&address, 1);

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

    // The runtime prints the stack itself before it aborts.
    if (crash.is_overflow || crash.signal_number != SIGABRT) {
        char fault[40];
        snprintf(fault, sizeof fault, "Fatal error. Signal %d.\n", crash.signal_number);
        print(crash.is_overflow ? "Stack overflow.\n" : fault);
        run_reporter(crash, "log");
    }

    if (dump_command_length > 0) {
        set_walk_barrier(crash, PROT_NONE);
        run_createdump();
        set_walk_barrier(crash, PROT_READ | PROT_WRITE);
        run_reporter(crash, "json");
    }
}

// The linker puts this in place of PalCreateDumpInitialize, so that the runtime writes no second dump.
bool __wrap__Z23PalCreateDumpInitializev(void)
{
    return true;
}
