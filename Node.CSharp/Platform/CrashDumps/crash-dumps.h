#include <stdbool.h>
#include <stdint.h>
#include <ucontext.h>

// CrashReporter.Argument in C#.
#define REPORTER_ARGUMENT "--report-crash"

#ifdef __aarch64__
#define INSTRUCTION_POINTER pc
#define STACK_POINTER sp
#define FRAME_POINTER regs[29]
#else
#define INSTRUCTION_POINTER gregs[REG_RIP]
#define STACK_POINTER gregs[REG_RSP]
#define FRAME_POINTER gregs[REG_RBP]
#endif

struct crash {
    int signal_number;
    bool is_overflow;
    mcontext_t *registers;
    uintptr_t stack_end;
};

// Call this at startup, because the heap may be corrupt after a crash.
void prepare_for_crash(void);

// Writes a dump if dumps are enabled, and prints the stack. Call this on the thread that crashed.
void record_crash(struct crash crash);

// Unblocks the signal on this thread, and removes its handler.
void enable_default_action(int signal_number);
