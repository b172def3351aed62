#include <stdbool.h>
#include <stdint.h>
#include <sys/uio.h>
#include <ucontext.h>

// CrashReporter.Argument in C#.
#define REPORTER_ARGUMENT "--report-crash"

#ifdef __aarch64__
#define INSTRUCTION_POINTER pc
#define STACK_POINTER sp
#define FRAME_POINTER regs[29]
#define DWARF_FRAME_POINTER 29
#else
#define INSTRUCTION_POINTER gregs[REG_RIP]
#define STACK_POINTER gregs[REG_RSP]
#define FRAME_POINTER gregs[REG_RBP]
#define DWARF_FRAME_POINTER 6
#endif

struct crash {
    int signal_number;
    bool is_overflow, is_timeout;
    mcontext_t *registers;
    uintptr_t fault_address, stack_end;

    // The registers of the thread's last fault that became an exception.
    const mcontext_t *handled_fault;
};

// Before the runtime aborts, it describes the cause in this buffer. Long exceptions are garbled or missing.
char *__real_RhGetCrashInfoBuffer(int *size);

// Call these at startup, because the heap may be corrupt after a crash.
void prepare_dumps(void);
void prepare_stack_walk(void);

// Prints the stack, and writes a dump if dumps are enabled. Call this on the thread that crashed.
void record_crash(struct crash crash);

// Returns the addresses, innermost first. This changes the registers, so call it in a child process.
struct iovec walk_stack(struct crash crash);

// createdump needs minutes to walk a deep stack, but stops at an unreadable page, so this makes one. The rest
// of that stack is added to the dump afterwards.
void hide_outer_stack(struct crash crash);

// Unblocks the signal on this thread, and removes its handler.
void enable_default_action(int signal_number);
