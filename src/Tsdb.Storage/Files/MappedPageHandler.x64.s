/*
 * void handler(int signal, siginfo_t *info, void *context): the SIGBUS handler of MappedPageGuard for Linux on x64.
 *
 * If the faulting address is in a registered mapping, it counts the page as lost and maps a zero page over it. The faulting instruction then runs again.
 * Any other signal goes to the previous handler. All registers may be clobbered, because the kernel restores them.
 *
 * Table header: +0 entry count, +8 page size, +16 previous handler, +24 address of the total of lost pages.
 * Entries, 32 bytes each from +64: +0 start address, +8 end address, +16 lost pages.
 */
    .intel_syntax noprefix
    endbr64
    mov r8, [rip + table]
    cmp dword ptr [rsi + 8], 0          /* si_code <= 0: sent by a process, not a fault */
    jle previous
    mov rax, [rsi + 16]                 /* si_addr */
    mov rcx, [r8]
    lea r9, [r8 + 64]
next:
    sub rcx, 1
    jb previous
    mov r10, [r9]
    cmp rax, r10
    jb skip
    cmp rax, [r9 + 8]
    jae skip
    cmp r10, [r9]                       /* the entry may have been reused in the meantime */
    je found
skip:
    add r9, 32
    jmp next
found:
    lock inc qword ptr [r9 + 16]        /* count before any thread can read the zeros */
    mov r10, [r8 + 24]
    lock inc qword ptr [r10]
    mov rbx, rdi                        /* save the arguments and the table */
    mov r12, rsi
    mov r13, rdx
    mov r14, r8
    mov rsi, [r8 + 8]                   /* length: one page */
    mov rdi, rsi
    neg rdi
    and rdi, rax                        /* address: the faulting page */
    mov edx, 1                          /* PROT_READ */
    mov r10d, 0x32                      /* MAP_PRIVATE | MAP_FIXED | MAP_ANONYMOUS */
    mov r8, -1
    xor r9d, r9d
    mov eax, 9                          /* mmap */
    syscall
    cmp rax, -4095
    jae failed
    ret
failed:
    mov rdi, rbx
    mov rsi, r12
    mov rdx, r13
    mov r8, r14
previous:
    jmp [r8 + 16]
table:
    .quad 0
