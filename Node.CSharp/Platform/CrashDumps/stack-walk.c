// Finds the return addresses of a crashed thread.
#define _GNU_SOURCE
#include "crash-dumps.h"

#include <execinfo.h>
#include <setjmp.h>
#include <signal.h>
#include <string.h>

// Enough for a stack of 8 MiB.
enum { FRAMES_MAX = 512 * 1024 };

struct frame {
    uintptr_t caller, return_address;
};

// The linker defines these around the program's managed code.
extern char __start___managedcode[], __stop___managedcode[];

// The return address in the runtime's routine that turns a fault into an exception.
extern char RhpThrowHwEx2[];

static void *addresses[FRAMES_MAX];
static sigjmp_buf end_of_walk;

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

static void end_walk(int signal_number)
{
    siglongjmp(end_of_walk, signal_number);
}

// Fills the addresses from an index on, and returns their total. Keeps the inner ones if backtrace() crashes.
static int find_frames(int first)
{
    memset(addresses + first, 0, (FRAMES_MAX - first) * sizeof *addresses);
    enable_default_action(SIGSEGV);
    signal(SIGSEGV, end_walk);
    if (sigsetjmp(end_of_walk, true) == 0) {
        backtrace(addresses + first, FRAMES_MAX - first);
    }

    signal(SIGSEGV, SIG_DFL);
    int count = first;
    while (count < FRAMES_MAX && addresses[count] != NULL) {
        count++;
    }

    return count;
}

// backtrace() continues from the signal's registers, but stops in the runtime's own code, which has only
// frame pointers. These move the registers past that code.
static int find_managed_frames(struct crash crash)
{
    mcontext_t *registers = crash.registers;
    if (crash.signal_number == SIGSEGV && crash.fault_address == (uintptr_t)registers->INSTRUCTION_POINTER) {
        undo_call(registers);
    }

    while (true) {
        int count = find_frames(0);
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

struct iovec walk_stack(struct crash crash)
{
    int count = find_managed_frames(crash);
    for (int i = 0; i < count; i++) {
        // That routine has no valid unwind data, so the walk restarts at the fault.
        if (addresses[i] == RhpThrowHwEx2) {
            *crash.registers = *crash.handled_fault;
            count = find_frames(i);
            break;
        }
    }

    return (struct iovec){ addresses, count * sizeof *addresses };
}
