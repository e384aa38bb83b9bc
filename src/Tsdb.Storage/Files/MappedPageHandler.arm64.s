/*
 * void handler(int signal, siginfo_t *info, void *context): the SIGBUS handler of MappedPageGuard for Linux on arm64.
 *
 * If the faulting address is in a registered mapping, it counts the page as lost and maps a zero page over it. The faulting instruction then runs again.
 * Any other signal goes to the previous handler. All registers may be clobbered, because the kernel restores them.
 *
 * Table header: +0 entry count, +8 page size, +16 previous handler, +24 address of the total of lost pages.
 * Entries, 32 bytes each from +64: +0 start address, +8 end address, +16 lost pages.
 */
    bti c
    ldr x4, table
    ldr w3, [x1, #8]
    cmp w3, #0                          /* si_code <= 0: sent by a process, not a fault */
    b.le previous
    ldr x3, [x1, #16]                   /* si_addr */
    ldr x5, [x4]
    add x6, x4, #64
next:
    cbz x5, previous
    sub x5, x5, #1
    ldar x7, [x6]
    add x9, x6, #8
    ldar x10, [x9]
    ldar x11, [x6]
    cmp x3, x7
    b.cc skip
    cmp x3, x10
    b.cs skip
    cmp x7, x11                         /* the entry may have been reused in the meantime */
    b.eq found
skip:
    add x6, x6, #32
    b next
found:
    add x7, x6, #16
count:
    ldxr x9, [x7]
    add x9, x9, #1
    stlxr w10, x9, [x7]
    cbnz w10, count
    ldr x7, [x4, #24]
count_total:
    ldxr x9, [x7]
    add x9, x9, #1
    stlxr w10, x9, [x7]
    cbnz w10, count_total
    dmb ish                             /* count before any thread can read the zeros */
    mov x12, x0                         /* save the arguments and the table */
    mov x13, x1
    mov x14, x2
    mov x15, x4
    ldr x1, [x4, #8]                    /* length: one page */
    neg x0, x1
    and x0, x0, x3                      /* address: the faulting page */
    mov x2, #1                          /* PROT_READ */
    mov x3, #0x32                       /* MAP_PRIVATE | MAP_FIXED | MAP_ANONYMOUS */
    mov x4, #-1
    mov x5, #0
    mov x8, #222                        /* mmap */
    svc #0
    cmn x0, #4095
    b.cs failed
    ret
failed:
    mov x0, x12
    mov x1, x13
    mov x2, x14
    mov x4, x15
previous:
    ldr x16, [x4, #16]
    br x16
table:
    .quad 0
