using System.Runtime.InteropServices;

namespace Tsdb.Storage.Files;

/// <summary>The signal handler of <see cref="MappedPageGuard"/> as machine code, which ends with the address of its table. Linux only.</summary>
/// <remarks>
/// A signal can interrupt a thread anywhere, also where the runtime must not be entered; so nothing managed can handle it. Both versions do the same:
/// <code>
///  handler(signal, info, context):
///      if info.code &lt;= 0: go on to the previous handler          ; sent by a program
///      for each (start, end) in table:
///          if start &lt;= info.address &lt; end, and start is still the same:   ; an entry may be given to another mapping meanwhile
///              entry.lostPages += 1, *table.lostPages += 1           ; before anybody can read the zeros
///              mmap(page of info.address, one page, PROT_READ, MAP_PRIVATE | MAP_FIXED | MAP_ANONYMOUS, -1, 0)
///              return, unless that failed                            ; the instruction is carried out again, and reads zeros
///      go on to the previous handler, as if it had been called
/// </code>
/// A handler may use every register, as the system restores all of them.
/// </remarks>
internal static class MappedPageHandler
{
    /// <summary>The code for the current architecture; empty if it is unsupported.</summary>
    public static ReadOnlySpan<byte> Code => RuntimeInformation.ProcessArchitecture switch
    {
        Architecture.X64 => X64,
        Architecture.Arm64 => MemoryMarshal.AsBytes(Arm64),
        _ => [],
    };

    private static ReadOnlySpan<byte> X64 =>
    [
        0xF3, 0x0F, 0x1E, 0xFA,                    // endbr64
        0x4C, 0x8B, 0x05, 0x8F, 0x00, 0x00, 0x00,  // mov r8, [table]
        0x83, 0x7E, 0x08, 0x00,                    // cmp dword [rsi+8], 0
        0x0F, 0x8E, 0x81, 0x00, 0x00, 0x00,        // jle previous
        0x48, 0x8B, 0x46, 0x10,                    // mov rax, [rsi+16]
        0x49, 0x8B, 0x08,                          // mov rcx, [r8]
        0x4D, 0x8D, 0x48, 0x40,                    // lea r9, [r8+64]
        // next:
        0x48, 0x83, 0xE9, 0x01,                    // sub rcx, 1
        0x72, 0x70,                                // jb previous
        0x4D, 0x8B, 0x11,                          // mov r10, [r9]
        0x4C, 0x39, 0xD0,                          // cmp rax, r10
        0x72, 0x0B,                                // jb skip
        0x49, 0x3B, 0x41, 0x08,                    // cmp rax, [r9+8]
        0x73, 0x05,                                // jae skip
        0x4D, 0x3B, 0x11,                          // cmp r10, [r9]
        0x74, 0x06,                                // je found
        // skip:
        0x49, 0x83, 0xC1, 0x20,                    // add r9, 32
        0xEB, 0xE1,                                // jmp next
        // found:
        0xF0, 0x49, 0xFF, 0x41, 0x10,              // lock inc [r9+16]
        0x4D, 0x8B, 0x50, 0x18,                    // mov r10, [r8+24]
        0xF0, 0x49, 0xFF, 0x02,                    // lock inc [r10]
        0x48, 0x89, 0xFB,                          // mov rbx, rdi
        0x49, 0x89, 0xF4,                          // mov r12, rsi
        0x49, 0x89, 0xD5,                          // mov r13, rdx
        0x4D, 0x89, 0xC6,                          // mov r14, r8
        0x49, 0x8B, 0x70, 0x08,                    // mov rsi, [r8+8]
        0x48, 0x89, 0xF7,                          // mov rdi, rsi
        0x48, 0xF7, 0xDF,                          // neg rdi
        0x48, 0x21, 0xC7,                          // and rdi, rax
        0xBA, 0x01, 0x00, 0x00, 0x00,              // mov edx, 1
        0x41, 0xBA, 0x32, 0x00, 0x00, 0x00,        // mov r10d, 50
        0x49, 0xC7, 0xC0, 0xFF, 0xFF, 0xFF, 0xFF,  // mov r8, -1
        0x45, 0x31, 0xC9,                          // xor r9d, r9d
        0xB8, 0x09, 0x00, 0x00, 0x00,              // mov eax, 9
        0x0F, 0x05,                                // syscall
        0x48, 0x3D, 0x01, 0xF0, 0xFF, 0xFF,        // cmp rax, -4095
        0x73, 0x01,                                // jae failed
        0xC3,                                      // ret
        // failed:
        0x48, 0x89, 0xDF,                          // mov rdi, rbx
        0x4C, 0x89, 0xE6,                          // mov rsi, r12
        0x4C, 0x89, 0xEA,                          // mov rdx, r13
        0x4D, 0x89, 0xF0,                          // mov r8, r14
        // previous:
        0x41, 0xFF, 0x60, 0x10,                    // jmp [r8+16]
        0, 0, 0, 0, 0, 0, 0, 0,                    // table
    ];

    private static ReadOnlySpan<uint> Arm64 =>
    [
        0xD503245F, // bti c
        0x580006C4, // ldr x4, table
        0xB9400823, // ldr w3, [x1, #8]
        0x7100007F, // cmp w3, #0
        0x5400062D, // b.le previous
        0xF9400823, // ldr x3, [x1, #16]
        0xF9400085, // ldr x5, [x4]
        0x91010086, // add x6, x4, #64
        // next:
        0xB40005A5, // cbz x5, previous
        0xD10004A5, // sub x5, x5, #1
        0xC8DFFCC7, // ldar x7, [x6]
        0x910020C9, // add x9, x6, #8
        0xC8DFFD2A, // ldar x10, [x9]
        0xC8DFFCCB, // ldar x11, [x6]
        0xEB07007F, // cmp x3, x7
        0x540000A3, // b.cc skip
        0xEB0A007F, // cmp x3, x10
        0x54000062, // b.cs skip
        0xEB0B00FF, // cmp x7, x11
        0x54000060, // b.eq found
        // skip:
        0x910080C6, // add x6, x6, #32
        0x17FFFFF3, // b next
        // found:
        0x910040C7, // add x7, x6, #16
        // count:
        0xC85F7CE9, // ldxr x9, [x7]
        0x91000529, // add x9, x9, #1
        0xC80AFCE9, // stlxr w10, x9, [x7]
        0x35FFFFAA, // cbnz w10, count
        0xF9400C87, // ldr x7, [x4, #24]
        // countall:
        0xC85F7CE9, // ldxr x9, [x7]
        0x91000529, // add x9, x9, #1
        0xC80AFCE9, // stlxr w10, x9, [x7]
        0x35FFFFAA, // cbnz w10, countall
        0xD5033BBF, // dmb ish
        0xAA0003EC, // mov x12, x0
        0xAA0103ED, // mov x13, x1
        0xAA0203EE, // mov x14, x2
        0xAA0403EF, // mov x15, x4
        0xF9400481, // ldr x1, [x4, #8]
        0xCB0103E0, // neg x0, x1
        0x8A030000, // and x0, x0, x3
        0xD2800022, // mov x2, #1
        0xD2800643, // mov x3, #50
        0x92800004, // mov x4, #-1
        0xD2800005, // mov x5, #0
        0xD2801BC8, // mov x8, #222
        0xD4000001, // svc #0
        0xB13FFC1F, // cmn x0, #4095
        0x54000042, // b.cs failed
        0xD65F03C0, // ret
        // failed:
        0xAA0C03E0, // mov x0, x12
        0xAA0D03E1, // mov x1, x13
        0xAA0E03E2, // mov x2, x14
        0xAA0F03E4, // mov x4, x15
        // previous:
        0xF9400890, // ldr x16, [x4, #16]
        0xD61F0200, // br x16
        0, 0,       // table
    ];
}
