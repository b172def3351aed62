// Finds the return addresses of a crashed thread.
#define _GNU_SOURCE
#include "crash-dumps.h"

#include <dlfcn.h>
#include <setjmp.h>
#include <signal.h>
#include <stddef.h>
#include <unwind.h>

// Enough for a stack of 8 MiB.
enum { FRAMES_MAX = 512 * 1024 };

struct frame {
    uintptr_t caller, return_address;
};

// The linker defines these around the program's managed code.
extern char __start___managedcode[], __stop___managedcode[];

// The return address in the runtime's routine that turns a fault into an exception.
extern char RhpThrowHwEx2[];

// Unlike backtrace(), libgcc's own functions also return the registers of a frame.
static typeof(_Unwind_Backtrace) *unwind;
static typeof(_Unwind_GetIP) *get_address;
static typeof(_Unwind_GetGR) *get_register;

static void *addresses[FRAMES_MAX];
static int count;
static uintptr_t last_frame_pointer;
static sigjmp_buf end_of_walk;

void prepare_stack_walk(void)
{
    void *library = dlopen("libgcc_s.so.1", RTLD_NOW);
    if (library != NULL) {
        unwind = dlsym(library, "_Unwind_Backtrace");
        get_address = dlsym(library, "_Unwind_GetIP");
        get_register = dlsym(library, "_Unwind_GetGR");
    }
}

static bool has_managed_frame(void)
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

static _Unwind_Reason_Code add_frame(struct _Unwind_Context *frame, void *unused)
{
    (void)unused;
    void *address = (void *)get_address(frame);
    if (address == NULL || count == FRAMES_MAX) {
        return _URC_END_OF_STACK;
    }

    addresses[count++] = address;
    last_frame_pointer = get_register(frame, DWARF_FRAME_POINTER);
    return _URC_NO_REASON;
}

// Fills the addresses from an index on. Keeps the inner ones if libgcc crashes.
static void find_frames(int first)
{
    count = first;
    enable_default_action(SIGSEGV);
    signal(SIGSEGV, end_walk);
    if (sigsetjmp(end_of_walk, true) == 0 && unwind != NULL) {
        unwind(add_frame, NULL);
    }

    signal(SIGSEGV, SIG_DFL);
}

// libgcc continues from the signal's registers, but stops in the runtime's own code, which has only frame
// pointers. These move the registers past that code.
static void find_managed_frames(struct crash crash)
{
    mcontext_t *registers = crash.registers;
    if (crash.signal_number == SIGSEGV && crash.fault_address == (uintptr_t)registers->INSTRUCTION_POINTER) {
        undo_call(registers);
    }

    while (true) {
        find_frames(0);
        uintptr_t next = last_frame_pointer;
        bool is_on_stack = next >= (uintptr_t)registers->STACK_POINTER && next < crash.stack_end;
        if (has_managed_frame() || !is_on_stack) {
            return;
        }

        struct frame frame = *(struct frame *)next;
        registers->INSTRUCTION_POINTER = frame.return_address;
        registers->FRAME_POINTER = frame.caller;
        registers->STACK_POINTER = next + sizeof frame;
    }
}

struct iovec walk_stack(struct crash crash)
{
    find_managed_frames(crash);
    for (int i = 0; i < count; i++) {
        // That routine has no valid unwind data, so the walk restarts at the fault.
        if (addresses[i] == RhpThrowHwEx2) {
            *crash.registers = *crash.handled_fault;
            find_frames(i);
            break;
        }
    }

    return (struct iovec){ addresses, count * sizeof *addresses };
}
